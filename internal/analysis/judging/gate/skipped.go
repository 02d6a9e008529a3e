package gate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// skippedOp returns the operation of a skipped row.
func skippedOp(r *record.Run) string { return strings.Join(r.WarningDetails[0].Ops, "") }

// ReadEarlierUse finds the skipped rows whose operation has an earlier result in the same setup, selected or not. A tool does
// not merely print such an operation: it has stopped working.
func ReadEarlierUse(ctx context.Context, m *comparison.Measured, from comparison.Source) error {
	type subject struct{ store, workload, op string }
	skipped := map[subject][]*record.Run{}
	for i := range m.Runs {
		if r := &m.Runs[i]; warning.IsSkipped(r) && !m.UsedBefore[r.ID] {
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
	if m.UsedBefore == nil {
		m.UsedBefore = map[int64]bool{}
	}
	decoder := comparison.NewDecoder()
	for i := range results {
		for _, s := range subjects[results[i].ID] {
			skipped[s] = slices.DeleteFunc(skipped[s], func(r *record.Run) bool {
				m.UsedBefore[r.ID] = precedesInSetup(decoder, &results[i], r)
				return m.UsedBefore[r.ID]
			})
		}
	}
	return err
}

// precedesInSetup reports whether a result may be older than a skipped row, and has its setup. That row may leave numbers blank.
func precedesInSetup(d comparison.Decoder, result, skipped *record.Run) bool {
	same := func(stated, other int) bool { return stated == 0 || stated == other }
	if !same(skipped.Nodes, result.Nodes) || !same(skipped.Threads, result.Threads) {
		return false
	}
	a, errA := d.Run(result, "")
	b, errB := d.Run(skipped, "")
	if errA != nil || errB != nil { // an unreadable setup may be the same
		return true
	}
	differs := func(key string) bool {
		isNone := func(r *comparison.ComparedRun) bool { return r.Value(key) == "" || imported.IsNone(r.Value(key)) }
		if !describesSetup(key) || slices.Contains(placeKeys, key) {
			return false
		}
		return a.Value(key) != b.Value(key) && (!isNone(a) || !isNone(b))
	}
	return b.MayFollow(a) && !slices.ContainsFunc(selection.KeysOf([]*comparison.ComparedRun{a, b}), differs)
}

// JudgeSkipped returns a decision for each skipped row that a threshold covers, and that no newer result clears.
func JudgeSkipped(selected []*comparison.ComparedRun, judged []*comparison.Row, thresholds []comparison.Threshold, overTime bool) (decisions []judge.Decision) {
	const maxExclusions = 3
	var newest *newestResults
	var exclusions []string
	for _, run := range selected {
		if !run.Skipped() || difference.ArchiveSideOf(run.ID) == 0 {
			continue
		}
		w := run.StoredWarnings[0]
		row := &comparison.Row{ComparedRun: run, Summary: run.NoteGroup(&record.Summary{Phase: w.Phase, Op: skippedOp(run.Run)})}
		covered := len(thresholds) == 0 || slices.ContainsFunc(thresholds, func(t comparison.Threshold) bool { return t.Covers(row.Part()) })
		if row.Op != "" && !covered {
			continue
		}
		if row.IsUnused() {
			decisions = append(decisions, judge.Judge(judge.Evidence{UnusedOp: row.Part().Label()}))
			continue
		}
		if newest == nil {
			newest = indexNewest(selected, run.Peers.Rows, judged)
		}
		if slices.ContainsFunc(newest.like(row), func(r *comparison.ComparedRun) bool { return clears(r, run, overTime) }) {
			continue
		}
		evidence := judge.Evidence{SkippedRow: w.Message}
		exclusion := newest.exclusionOf(run)
		if exclusion != "" && len(exclusions) < maxExclusions && !slices.Contains(exclusions, exclusion) {
			exclusions = append(exclusions, exclusion)
		}
		if slices.Contains(exclusions, exclusion) {
			evidence.Exclusion = exclusion
		}
		decisions = append(decisions, judge.Judge(evidence))
	}
	return decisions
}

// clears reports whether a run is newer than a skipped row. The rows of one import are repeats in a comparison, so only a
// history takes a later one for a retry.
func clears(r *comparison.ComparedRun, skipped *comparison.ComparedRun, overTime bool) bool {
	switch {
	case !r.MayFollow(skipped):
		return false
	case r.Experiment > skipped.Experiment:
		return true
	case overTime && warning.IsRetried(skipped.StoredWarnings[0]):
		return true
	case overTime:
		return !skipped.MayFollow(r)
	}
	return r.Experiment != skipped.Experiment && history.StartsSession(skipped.StartedAt, r.StartedAt)
}

// newestResults indexes the newest results outside the baseline's archive.
type newestResults struct {
	varying []string // the keys of describesSetup in which the runs differ
	keys    []string // those that are not in a resultPlace
	setups  map[*comparison.ComparedRun]string
	bySetup map[string]map[resultPlace]*newestOfPlace
	last    *comparison.ComparedRun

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
	run     *comparison.ComparedRun
	byBuild map[string]*comparison.ComparedRun
	judged  map[string]bool // by build
}

func place(r *comparison.Row) resultPlace {
	phase := r.Phase
	if warning.ImportedMix.IsIn(r.Run) { // the same table without its total has a phase for each operation
		phase = r.Op
	}
	return resultPlace{r.Nodes, r.Threads, r.Host.Hardware(), r.Filesystem, phase, r.Part().Label()}
}

// describesSetup reports whether a result must share a key with a skipped row. Versions and labels may change with every
// import, and the guarantees follow from the other keys.
func describesSetup(key string) bool {
	isBuild := strings.HasSuffix(key, "-version") && !strings.Contains(key, ".") || strings.HasPrefix(key, selection.LabelPrefix)
	return runchoice.IsSetting(key) && !isBuild && !slices.Contains([]string{"durability", "held-by", "promised", selection.Origin}, key)
}

func indexNewest(selected []*comparison.ComparedRun, rows []comparison.Row, judged []*comparison.Row) *newestResults {
	n := &newestResults{setups: map[*comparison.ComparedRun]string{}, bySetup: map[string]map[resultPlace]*newestOfPlace{}, hardware: map[string]bool{}}
	distinct := comparison.OnePerConfiguration(selected)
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
		if difference.ArchiveSideOf(r.ID) == 0 {
			continue
		}
		setup := n.setupOf(r.ComparedRun)
		if n.bySetup[setup] == nil {
			n.bySetup[setup] = map[resultPlace]*newestOfPlace{}
		}
		p := n.bySetup[setup][place(r)]
		if p == nil {
			p = &newestOfPlace{byBuild: map[string]*comparison.ComparedRun{}, judged: map[string]bool{}}
			n.bySetup[setup][place(r)] = p
		}
		build := r.VersionAndLabels()
		p.byBuild[build] = newerOf(p.byBuild[build], r.ComparedRun)
		p.run = newerOf(p.run, r.ComparedRun)
		n.last = newerOf(n.last, r.ComparedRun)
		n.hardware[r.Host.Hardware()] = true
	}
	for _, r := range judged {
		p := n.bySetup[n.setupOf(r.ComparedRun)][place(r)]
		if p != nil && difference.ArchiveSideOf(r.ID) > 0 {
			p.judged[r.VersionAndLabels()] = true
		}
	}
	return n
}

func newerOf(known, r *comparison.ComparedRun) *comparison.ComparedRun {
	switch {
	case known == nil:
		return r
	case r.MayFollow(known) && known.MayFollow(r) && r.Experiment != known.Experiment:
		if r.Experiment > known.Experiment {
			return r
		}
	case r.StartedAt.After(known.StartedAt):
		return r
	}
	return known
}

func (n *newestResults) setupOf(r *comparison.ComparedRun) string {
	setup, known := n.setups[r.Configured()]
	if known {
		return setup
	}
	for _, key := range n.keys {
		setup += fmt.Sprintf("%q", r.Value(key))
	}
	n.setups[r.Configured()] = setup
	return setup
}

// like returns the newest results that could clear a skipped row. If the gate judges results of the row's own version and
// labels, no others count.
func (n *newestResults) like(skipped *comparison.Row) (runs []*comparison.ComparedRun) {
	places := n.bySetup[n.setupOf(skipped.ComparedRun)]
	own := place(skipped)
	if p := places[own]; p != nil {
		return []*comparison.ComparedRun{p.newestFor(skipped.ComparedRun)}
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
			runs = append(runs, p.newestFor(skipped.ComparedRun))
		}
	}
	return runs
}

func (p *newestOfPlace) newestFor(skipped *comparison.ComparedRun) *comparison.ComparedRun {
	if build := skipped.VersionAndLabels(); p.judged[build] {
		return p.byBuild[build]
	}
	return p.run
}

// exclusionOf returns a selection that omits the failed runs of a run's machine or setup, unless the newest result has the same.
// Their results stay selected, because they may be the reference level.
func (n *newestResults) exclusionOf(r *comparison.ComparedRun) string {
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
	isMachine := r.Host.Hardware() != "" || n.hardware[""] // otherwise a crash has left it blank
	switch {
	case isMachine && r.Host.Hardware() != n.last.Host.Hardware():
		terms = []string{"machine:" + r.Value("machine")}
	case !differs:
		return ""
	}
	return "NOT " + escape.Shell("("+strings.Join(terms, " ")+" state:failed)")
}
