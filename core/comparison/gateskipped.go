package comparison

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/execution/importnone"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file collects the evidence about the rows that imports skipped for lack of a rate.

func (r *Run) skipped() bool { return warning.IsSkipped(r.Run) }

// selectedResults holds what the selected runs measured, whether or not a gate goes on to judge it.
type selectedResults struct {
	rows       []Row
	ops        usages          // also has the operations that the selection omits
	usedBefore map[int64]bool  // see Measured.readEarlierUse
	stores     map[string]bool // those with a result
}

// notePeers gives each skipped row the results of the selection.
func notePeers(runs []*Run, peers *selectedResults) {
	peers.stores = map[string]bool{}
	for _, r := range runs {
		if r.skipped() {
			r.peers = peers
		} else if r.measured {
			peers.stores[r.Store] = true
		}
	}
}

// isUnused reports whether a skipped row may be one that a tool prints, beside its results, for an operation that its load omits.
// Such a row states a rate of 0.
func (r *Row) isUnused() bool {
	_, hasRate := r.peers.ops[r.Op]
	statesZero := r.storedWarnings[0].Numbers[warning.UnstatedRate] == 0
	return statesZero && r.Op != "" && r.peers.stores[r.Store] && !hasRate && !r.peers.usedBefore[r.ID]
}

// skippedOp returns the operation of a skipped row.
func skippedOp(r *record.Run) string { return strings.Join(r.WarningDetails[0].Ops, "") }

// readEarlierUse finds the skipped rows whose operation has an earlier result in the same setup, selected or not. A tool does
// not merely print such an operation: it has stopped working.
func (m *Measured) readEarlierUse(ctx context.Context, from Source) error {
	type subject struct{ store, workload, op string }
	skipped := map[subject][]*record.Run{}
	for i := range m.Runs {
		if r := &m.Runs[i]; warning.IsSkipped(r) && !m.usedBefore[r.ID] {
			s := subject{r.Store, r.Workload, skippedOp(r)}
			skipped[s] = append(skipped[s], r)
		}
	}
	if len(skipped) == 0 {
		return nil
	}
	subjects := map[int64][]subject{} // by run
	err := from.Values(ctx, []string{"store", "workload", "op", "state"}, func(run int64, values []string) {
		s := subject{values[0], values[1], values[2]}
		if skipped[s] != nil && values[3] == string(record.Complete) {
			subjects[run] = append(subjects[run], s)
		}
	})
	if err != nil || len(subjects) == 0 {
		return err
	}
	results, err := from.Compared(ctx, slices.Sorted(maps.Keys(subjects))...)
	if m.usedBefore == nil {
		m.usedBefore = map[int64]bool{}
	}
	decoder := newDecoder()
	for i := range results {
		for _, s := range subjects[results[i].ID] {
			skipped[s] = slices.DeleteFunc(skipped[s], func(r *record.Run) bool {
				m.usedBefore[r.ID] = decoder.precedesInSetup(&results[i], r)
				return m.usedBefore[r.ID]
			})
		}
	}
	return err
}

// precedesInSetup reports whether a result may be older than a skipped row, and has its setup. That row may leave numbers blank.
func (d decoder) precedesInSetup(result, skipped *record.Run) bool {
	same := func(stated, other int) bool { return stated == 0 || stated == other }
	if !same(skipped.Nodes, result.Nodes) || !same(skipped.Threads, result.Threads) {
		return false
	}
	a, errA := d.run(result, "")
	b, errB := d.run(skipped, "")
	if errA != nil || errB != nil { // an unreadable setup may be the same
		return true
	}
	differs := func(key string) bool {
		isNone := func(r *Run) bool { return r.Value(key) == "" || importnone.Is(r.Value(key)) }
		return describesSetup(key) && !slices.Contains(placeKeys, key) && a.Value(key) != b.Value(key) && (!isNone(a) || !isNone(b))
	}
	return b.mayFollow(a) && !slices.ContainsFunc(selection.KeysOf([]*Run{a, b}), differs)
}

// judgeSkipped returns a decision for each skipped row that a threshold covers, and that no newer result clears.
func judgeSkipped(selected []*Run, judged []*Row, thresholds []Threshold, overTime bool) (decisions []gate.Decision) {
	const mostExclusions = 3
	var newest *newestResults
	var exclusions []string
	for _, run := range selected {
		if !run.skipped() || sideOf(run.ID) == 0 {
			continue
		}
		w := run.storedWarnings[0]
		row := &Row{run, run.noteGroup(&record.Summary{Phase: w.Phase, Op: skippedOp(run.Run)})}
		covered := len(thresholds) == 0 || slices.ContainsFunc(thresholds, func(t Threshold) bool { return t.covers(row.part()) })
		if row.Op != "" && !covered {
			continue
		}
		if row.isUnused() {
			decisions = append(decisions, gate.Judge(gate.Evidence{UnusedOp: row.part().Label()}))
			continue
		}
		if newest == nil {
			newest = indexNewest(selected, run.peers.rows, judged)
		}
		if slices.ContainsFunc(newest.like(row), func(r *Run) bool { return r.clears(run, overTime) }) {
			continue
		}
		evidence := gate.Evidence{SkippedRow: w.Message}
		exclusion := newest.exclusionOf(run)
		if exclusion != "" && len(exclusions) < mostExclusions && !slices.Contains(exclusions, exclusion) {
			exclusions = append(exclusions, exclusion)
		}
		if slices.Contains(exclusions, exclusion) {
			evidence.Exclusion = exclusion
		}
		decisions = append(decisions, gate.Judge(evidence))
	}
	return decisions
}

// clears reports whether a run is newer than a skipped row. The rows of one import are repeats in a comparison, so only a
// history takes a later one for a retry.
func (r *Run) clears(skipped *Run, overTime bool) bool {
	switch {
	case !r.mayFollow(skipped):
		return false
	case r.Experiment > skipped.Experiment:
		return true
	case overTime && warning.IsRetried(skipped.storedWarnings[0]):
		return true
	case overTime:
		return !skipped.mayFollow(r)
	}
	return r.Experiment != skipped.Experiment && history.StartsSession(skipped.StartedAt, r.StartedAt)
}

// mayFollow reports whether a run was not measured before another. A date without a time stands for its whole day.
func (r *Run) mayFollow(other *Run) bool {
	const day = 24 * time.Hour
	if calendar.IsDate(r.StartedAt) {
		return r.StartedAt.Add(day).After(other.StartedAt)
	}
	return !r.StartedAt.Before(other.StartedAt)
}

// newestResults indexes the newest results outside the baseline's archive.
type newestResults struct {
	varying []string // the keys of describesSetup in which the runs differ
	keys    []string // those that are not in a resultPlace
	setups  map[*Run]string
	bySetup map[string]map[resultPlace]*newestOfPlace
	last    *Run

	hardware map[string]bool // that of any result; "" is an unknown machine
}

var placeKeys = []string{"nodes", "threads", "machine", "filesystem"} // those of a resultPlace

// resultPlace holds the part of a result's setup that the row of a crashed run may leave blank.
type resultPlace struct {
	nodes, threads int
	hardware       string // an update of the kernel or the OS makes no other machine
	filesystem     string
	phase, op      string
}

// newestOfPlace holds the newest result of an operation in one setup.
type newestOfPlace struct {
	run     *Run
	byBuild map[string]*Run
	judged  map[string]bool // by build
}

func (r *Row) place() resultPlace {
	phase := r.Phase
	if warning.ImportedMix.IsIn(r.Run.Run) { // the same table without its total has a phase for each operation
		phase = r.Op
	}
	return resultPlace{r.Nodes, r.Threads, r.host.Hardware(), r.filesystem, phase, r.part().Label()}
}

func (r *Run) versionAndLabels() string { return fmt.Sprintln(r.StoreVersion, r.Labels) }

// describesSetup reports whether a result must share a key with a skipped row. Versions and labels may change with every
// import, and the guarantees follow from the other keys.
func describesSetup(key string) bool {
	isBuild := strings.HasSuffix(key, "-version") && !strings.Contains(key, ".") || strings.HasPrefix(key, selection.LabelPrefix)
	return runchoice.IsSetting(key) && !isBuild && !slices.Contains([]string{"durability", "held-by", "promised", selection.Origin}, key)
}

func indexNewest(selected []*Run, rows []Row, judged []*Row) *newestResults {
	n := &newestResults{setups: map[*Run]string{}, bySetup: map[string]map[resultPlace]*newestOfPlace{}, hardware: map[string]bool{}}
	distinct := onePerConfiguration(selected)
	for _, key := range selection.KeysOf(distinct) {
		if !describesSetup(key) || !selection.Varies(distinct, key) {
			continue
		}
		n.varying = append(n.varying, key)
		if !slices.Contains(placeKeys, key) {
			n.keys = append(n.keys, key)
		}
	}
	for i := range rows {
		r := &rows[i]
		if sideOf(r.ID) == 0 {
			continue
		}
		setup := n.setupOf(r.Run)
		if n.bySetup[setup] == nil {
			n.bySetup[setup] = map[resultPlace]*newestOfPlace{}
		}
		p := n.bySetup[setup][r.place()]
		if p == nil {
			p = &newestOfPlace{byBuild: map[string]*Run{}, judged: map[string]bool{}}
			n.bySetup[setup][r.place()] = p
		}
		build := r.versionAndLabels()
		p.byBuild[build] = newerOf(p.byBuild[build], r.Run)
		p.run = newerOf(p.run, r.Run)
		n.last = newerOf(n.last, r.Run)
		n.hardware[r.host.Hardware()] = true
	}
	for _, r := range judged {
		p := n.bySetup[n.setupOf(r.Run)][r.place()]
		if p != nil && sideOf(r.ID) > 0 {
			p.judged[r.versionAndLabels()] = true
		}
	}
	return n
}

func newerOf(known, r *Run) *Run {
	switch {
	case known == nil:
		return r
	case r.mayFollow(known) && known.mayFollow(r) && r.Experiment != known.Experiment:
		if r.Experiment > known.Experiment {
			return r
		}
	case r.StartedAt.After(known.StartedAt):
		return r
	}
	return known
}

func (n *newestResults) setupOf(r *Run) string {
	setup, known := n.setups[r.configured()]
	if known {
		return setup
	}
	for _, key := range n.keys {
		setup += fmt.Sprintf("%q", r.Value(key))
	}
	n.setups[r.configured()] = setup
	return setup
}

// like returns the newest results that could clear a skipped row. If the gate judges results of the row's own version and
// labels, no others count.
func (n *newestResults) like(skipped *Row) (runs []*Run) {
	places := n.bySetup[n.setupOf(skipped.Run)]
	own := skipped.place()
	if p := places[own]; p != nil {
		return []*Run{p.newestFor(skipped.Run)}
	}
	for place, p := range places {
		if own.nodes == 0 {
			place.nodes = 0
		}
		if own.threads == 0 {
			place.threads = 0
		}
		if own.filesystem == "" {
			place.filesystem = ""
		}
		if own.hardware == "" {
			place.hardware = ""
		}
		if own.op == "" {
			place.phase, place.op = own.phase, own.op
		}
		if place == own {
			runs = append(runs, p.newestFor(skipped.Run))
		}
	}
	return runs
}

func (p *newestOfPlace) newestFor(skipped *Run) *Run {
	if build := skipped.versionAndLabels(); p.judged[build] {
		return p.byBuild[build]
	}
	return p.run
}

// exclusionOf returns a selection that omits the failed runs of a run's machine or setup, unless the newest result has the same.
// Their results stay selected, because they may be the reference level.
func (n *newestResults) exclusionOf(r *Run) string {
	if n.last == nil {
		return ""
	}
	var terms []string
	differs := false
	for _, key := range n.varying {
		value := r.Value(key)
		if key == "machine" || value == "" && (!slices.Contains(n.keys, key) || selection.ValuesOfKey(key) != nil) { // no term selects these
			continue
		}
		terms = append(terms, history.QuotedWord(key)+":"+history.QuotedWord(value))
		differs = differs || value != n.last.Value(key)
	}
	isMachine := r.host.Hardware() != "" || n.hardware[""] // otherwise a crash has left it blank
	switch {
	case isMachine && r.host.Hardware() != n.last.host.Hardware():
		terms = []string{"machine:" + r.Value("machine")}
	case !differs:
		return ""
	}
	return "NOT " + escape.Shell("("+strings.Join(terms, " ")+" state:failed)")
}

func (j Judgement) skippedResults() []gate.Decision {
	if j.Gate == nil || j.Comparison == nil {
		return nil
	}
	var judged []*Row
	var thresholds []Threshold
	for _, t := range j.Gate.tests {
		if !t.threshold.implied {
			thresholds = append(thresholds, t.threshold)
		}
		for _, c := range t.cells {
			judged = append(append(judged, c.RowsOf(0)...), c.RowsOf(c.Side)...)
		}
	}
	return judgeSkipped(j.Comparison.selected, judged, thresholds, false)
}

func (g *historyGate) skippedResults() []gate.Decision {
	var judged []*Row
	for _, s := range g.current {
		for _, l := range g.lines[s] {
			judged = append(judged, l.rows[len(l.rows)-1]...)
		}
	}
	return judgeSkipped(g.selected, judged, g.criteria.Thresholds, true)
}

// noteSkippedRows names the skipped results among the decisions of a gate.
func (v *FinalVerdict) noteSkippedRows(decisions []gate.Decision) {
	var reasons []string
	for _, d := range decisions {
		if d.Rule == gate.SkippedByImport {
			reasons = append(reasons, d.Reason)
			v.noteRemedies(d.Remedy)
		}
		if note := "not judged, and taken for unused: " + d.Reason; d.Rule == gate.UnusedOperation && !slices.Contains(v.Notes, note) {
			v.Notes = append(v.Notes, note)
		}
	}
	if len(reasons) > 0 {
		v.Obstacles = append(v.Obstacles, "not judged: "+joinFew(reasons, "; "))
	}
}
