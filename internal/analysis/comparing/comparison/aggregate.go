package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Aggregate groups runs into workloads and series.
func Aggregate(m Measured) (*Comparison, error) {
	m.Runs = alignPublished(m.Runs)
	m.alignMixes()
	runs := make([]*ComparedRun, len(m.Runs))
	at := make(map[int64]*ComparedRun, len(runs))
	environments := withoutBootNoise(m.Environments)
	decoder := NewDecoder()
	machines := machineNumbers(environments)
	configured := configurations{}
	unknownHost := &history.Host{}
	hosts := make(map[int64]*history.Host, len(environments))
	for id, e := range environments {
		hosts[id] = history.HostOf(e)
	}
	beds := m.testbeds(machines)
	servers := DefineServerMetrics(m.Metrics, m.Servers)
	for i := range m.Runs {
		r := &m.Runs[i]
		run, err := decoder.Run(r, m.Verified[r.ID])
		if err != nil {
			return nil, err
		}
		run.Machine = machines[r.Environment]
		run.Offered = m.Offered[r.ID]
		run.Costs = m.Costs[r.ID]
		run.shown = m.ShownAs
		run.controller = run.Machine
		run.Unsettled = m.Unsettled[r.ID]
		run.groups = m.Groups[r.ID]
		run.Servers = servers
		run.PhaseValues = m.Values[r.ID]
		run.nodeCPU = m.NodeCPU[r.ID]
		run.impliedOptions = m.impliedOptions[r.ID]
		run.Violations = m.Violations[r.ID]
		run.Renamings = m.Renamings[r.ID]
		run.leaderChanges = m.leaderChanges[r.ID]
		run.evidence = m.evidence[r.ID]
		if run.evidence == nil {
			run.evidence = run.PhaseValues
		}
		run.Host = cmp.Or(hosts[r.Environment], unknownHost)
		run.cores = usableCores(m.Environments[r.Environment])
		beds.assign(run)
		run.noteDesign(m.Designs[r.ID])
		if coverage, ok := m.Sampled[r.ID]; ok {
			run.noteSample(coverage)
		}
		if r.Fsync > 0 || r.Origin != nil { // an import can name a filesystem without its fsync time
			run.Filesystem = m.Environments[r.Environment].Filesystem
		}
		run.mount = run.recordedMount()
		configured.assign(run)
		runs[i] = run
		at[r.ID] = run
	}
	if !m.Gated && !m.Unaggregated && m.Required == nil { // the disks of CI jobs may be mounted anywhere
		separateDisks(runs)
	}
	m.markCeilings(runs)
	m.assignInvocations(runs)
	for _, a := range m.Acceptances {
		if run := at[a.Run]; run != nil && a.WithdrawnAt.IsZero() {
			run.Acceptances = append(run.Acceptances, a)
		}
	}
	for _, f := range m.Faults {
		if run := at[f.RunID]; run != nil {
			run.Faults = append(run.Faults, f)
		}
	}
	for _, f := range m.Failures {
		if run := at[f.RunID]; run != nil {
			run.noteTimeout(f)
		}
	}
	// Group the runs rather than the rows, because there are far fewer runs.
	workloads := m.workloads(runs)
	for i, g := range workloads {
		for _, run := range g.Rows {
			run.GroupIndex = i
		}
	}
	rows := make([][]*Row, len(workloads))
	used := make([]Usage, len(workloads))
	ops := usages{}
	all := make([]Row, 0, len(m.Summaries)) // one allocation for all rows
	counts := make([]int, len(workloads))
	m.notePhases(at)
	m.markInvalid(at)
	var run *ComparedRun
	for i := range m.Summaries {
		s := &m.Summaries[i]
		if run == nil || run.ID != s.RunID {
			run = at[s.RunID]
		}
		if run == nil || s.Warmup || !m.compares(run) {
			continue
		}
		s = run.NoteGroup(s)
		used[run.GroupIndex] |= ops.of(s.Op) // includes unselected operations, because operations affect each other
		run.measured = true
		run.noteThroughput(s)
		run.noteMethods(s)
		all = append(all, Row{run, s})
		if m.Keep == nil || m.Keep(&all[len(all)-1]) {
			counts[run.GroupIndex]++
		} else {
			all = all[:len(all)-1]
		}
	}
	for i := range all {
		own := &rows[all[i].GroupIndex]
		if *own == nil {
			*own = make([]*Row, 0, counts[all[i].GroupIndex])
		}
		*own = append(*own, &all[i])
	}
	notePeers(runs, &selectedResults{Rows: all, ops: ops, usedBefore: m.UsedBefore})
	for i, g := range workloads {
		NarrowGuarantees(g.Rows, used[i])
	}
	lost := slices.Concat(WarnMemoryKills(runs), m.warnLostNodes(runs))
	c := &Comparison{Selected: len(runs), LeftOut: strings.Join(CaveatMessages(lost), "; "), SelectedRuns: runs, Definitions: m.Definitions}
	c.Required = m.Required
	if m.Gated {
		c.GateInput = &m
	}
	c.From, c.Until = span(runs)
	loads, counted := m.loadsOf(rows)
	var intervals repeats
	var compared []*ComparedRun
	for i, g := range workloads {
		left := slices.Concat(WarnMemoryKills(g.Rows), m.incomplete(g.Rows), m.warnLostNodes(g.Rows))
		if len(rows[i]) == 0 {
			if !slices.ContainsFunc(g.Rows, m.compares) {
				c.NoteExcluded(fmt.Sprintf("%s@%d", g.Rows[0].Workload, g.Rows[0].WorkloadVersion), CaveatMessages(left))
			}
			continue
		}
		load := loads[i]
		load.SelectedRuns = g.Rows
		distrustViolators(g.Rows)
		load.named = m.Requested.Named
		load.UserOrder = m.UserOrder
		if load.united == "" && load.mixesExperiments() {
			load.Experiments = newMixture(&m, load)
		}
		load.LeftOut = CaveatMessages(left)
		load.computed = RankCaveats(unsettled(load), warnClimbing(load), warnCold(load), load.computed, left)
		intervals = intervals.and(counted[i])
		if n := len(c.Workloads); n > 0 && c.Workloads[n-1].Name == load.Name && c.Workloads[n-1].Version == load.Version {
			c.Workloads[n-1].namesake, load.namesake = true, true
		}
		c.Workloads = append(c.Workloads, load)
		compared = append(compared, load.Runs...)
	}
	if m.Unaggregated {
		return c, nil
	}
	c.Compared, c.Interval = len(compared), intervals.name()
	shown := compared
	if len(compared) == 0 {
		c.Absent, c.Caveats = nil, lost // [Comparison.WhyEmpty] explains this for all workloads
		shown = runs                    // the runs' warnings explain why there is nothing to compare
	}
	c.Setups, c.Machines = setups(shown), machineNotes(shown, m.Environments)
	c.addCaveats(shown, m.CorruptCaveats())
	if len(c.Workloads) == 1 {
		c.Guarantees, c.Verified = c.Workloads[0].Guarantees, c.Workloads[0].Verified
	} else {
		c.Guarantees, c.Verified = DescribeGuarantees(compared), verified(compared)
	}
	return c, nil
}

// workloads groups runs by workload.
func (m Measured) workloads(runs []*ComparedRun) []selection.Group[*ComparedRun] {
	if !m.Alike {
		return selection.GroupBy(runs, "workload", "workload-version", WorkloadHashKey)
	}
	loads := map[string]string{} // by SHA-256 of the definition
	for _, run := range runs {
		load, known := loads[run.WorkloadSHA256]
		if !known {
			load = run.WorkloadSHA256
			if d := m.Definitions[run.WorkloadSHA256]; d != nil {
				load = d.WithoutFaults()
			}
			loads[run.WorkloadSHA256] = load
		}
		run.load = load
	}
	return selection.GroupBy(runs, loadKey)
}

// mergeFaultVariants merges workloads that differ only in their faults.
func (w *Workload) mergeFaultVariants(several []selection.Group[*ComparedRun]) {
	var names, refs []string
	for _, g := range several {
		names, refs = append(names, g.Values[0]), append(refs, g.Values[0]+"@"+g.Values[1])
	}
	w.Name, w.SHA256, w.Question, w.united = strings.Join(names, ", "), "", "", strings.Join(refs, ", ")
	// Some parameters, such as a fault's duration, exist in only some of the merged
	// workloads. Such a parameter splits series only if it varies within one workload.
	w.Keys = slices.DeleteFunc(w.Keys, func(key string) bool {
		varies := func(g selection.Group[*ComparedRun]) bool { return selection.Varies(g.Rows, key) }
		if key == "workload-version" { // each workload numbers its own versions
			return !slices.ContainsFunc(selection.GroupBy(w.Runs, "workload"), varies)
		}
		return strings.HasPrefix(key, selection.ParamPrefix) && slices.Contains(selection.ValuesOf(w.Runs, key), "") && !slices.ContainsFunc(several, varies)
	})
}

// NoteExcluded records why a workload is not compared, if any of its runs were excluded.
func (c *Comparison) NoteExcluded(workload string, left []string) {
	if len(left) > 0 {
		c.NoteSkipped(warning.WorkloadNotCompared.New(
			warning.String("workload", workload), warning.String("sides", ""), warning.String("reason", strings.Join(left, "; "))))
	}
}

// loadsOf aggregates each workload that has rows. Workloads share no runs, so they are
// aggregated concurrently.
func (m Measured) loadsOf(rows [][]*Row) ([]*Workload, []repeats) {
	loads := make([]*Workload, len(rows))
	counted := make([]repeats, len(rows))
	failures := indexFailures(m.Failures)
	var computing sync.WaitGroup
	for i := range rows {
		if len(rows[i]) > 0 {
			computing.Go(func() { loads[i], counted[i] = m.loadOf(rows[i], failures) })
		}
	}
	computing.Wait()
	return loads, counted
}

// loadOf aggregates the rows of one workload.
func (m Measured) loadOf(rows []*Row, failures failureIndex) (*Workload, repeats) {
	runs := RunsOf(rows)
	ownRows := rows
	watchStart := commonWatchStart(runs)
	rows = alignWatchDelays(rows, watchStart)
	w := &Workload{
		Name: runs[0].Workload, Version: runs[0].WorkloadVersion, SHA256: runs[0].WorkloadSHA256, Compared: len(runs), Runs: runs, Rows: rows,
		Phases: phases(rows), Requested: m.Metrics, OwnRows: ownRows, WatchStart: watchStart, Names: storename.Of(runs),
	}
	w.From, w.Until = span(runs)
	w.Parts = partsOf(rows, w.Phases)
	w.Faults = faultsOf(runs, w.Phases)
	w.Answers = withKnownThroughput(m.answers(w), w.Rows)
	if w.Answers.Chart == "" {
		w.Answers.Chart = defaultChart(len(w.Faults) > 0, len(m.Required.of(runs)) > 0)
	}
	if m.Unaggregated {
		for _, run := range runs {
			run.ComparedIn = w
		}
		return w, repeats{}
	}
	w.leadWith(m.Required)
	w.Keys, w.Guarantees, w.Verified = SeriesKeysOf(runs), DescribeGuarantees(runs), verified(runs)
	if d := m.Definitions[w.SHA256]; d != nil {
		w.Question = d.Summary
		w.Definition = d
		w.Details.Definition = d
	}
	w.Bound = m.bound(w)
	w.Pipelining = m.pipelining(w)
	if several := selection.GroupBy(OnePerConfiguration(runs), "workload", "workload-version"); len(several) > 1 {
		w.mergeFaultVariants(several)
	}
	series := selection.GroupBy(runs, w.Keys...)
	slices.SortStableFunc(series, func(a, b selection.Group[*ComparedRun]) int { return w.Order(w.Keys, a.Values, b.Values) })
	for i, g := range series {
		name := selection.Name(w.Keys, g.Values)
		for _, run := range g.Rows {
			run.GroupIndex = i
			run.ComparedIn = w
			run.Series = name
		}
		w.Series = append(w.Series, &Series{Name: name, Label: Label(w.Names, w.Keys, g.Values), Store: g.Values[0], Values: g.Values, Runs: len(g.Rows)})
	}
	counts := make([]int, len(w.Series))
	for _, r := range rows {
		counts[r.GroupIndex]++
	}
	for i, s := range w.Series {
		s.Rows = make([]*Row, 0, counts[i])
	}
	for _, r := range rows {
		s := w.Series[r.GroupIndex]
		s.Rows = append(s.Rows, r)
	}
	for _, s := range w.Series {
		s.summarize(w.Phases, m.Latency)
	}
	if w.Mixed() {
		w.totals = Totals(rows)
		totals := make([][]*Row, len(w.Series))
		for _, r := range w.totals {
			totals[r.GroupIndex] = append(totals[r.GroupIndex], r)
		}
		for i, s := range w.Series {
			s.All = new(operation(Part{}, totals[i], false))
		}
	}
	for _, s := range w.Series {
		s.Faults = w.faultImpacts(s.Rows)
	}
	distinct := OnePerConfiguration(runs)
	counted := repeatsOf(w)
	pooled := warnPooledExperiments(w)
	w.Interval = counted.name()
	w.computed = slices.Concat(
		counted.warnings(w),
		warnNoRateFound(w),
		ceilingWarnings(w),
		warnUnrecovered(w),
		timeoutOutages(w),
		warnOfNoFailover(w),
		failed(w, failures),
		unequal(w.Names, distinct),
		mixedTransports(w.Names, distinct),
		mixedTLS(w.Names, distinct),
		unequalPremises(w),
		unequalEffects(w.Names, distinct),
		unlikeWork(w),
		pooled,
		drift(w),
		m.warnShortPhases(w),
		reusedClusters(w),
		stoppedEarly(w),
		sparseTails(w),
		runs[0].Servers.Caveats(),
	)
	return w, counted
}

// phases returns the phase names in order of first appearance.
func phases(rows []*Row) []string {
	var names []string
	seen := map[string]bool{}
	for _, r := range rows {
		if !seen[r.Phase] {
			seen[r.Phase] = true
			names = append(names, r.Phase)
		}
	}
	return names
}

// span returns the earliest and latest start times of the runs.
func span(runs []*ComparedRun) (first, last time.Time) {
	for i, r := range runs {
		if i == 0 || r.StartedAt.Before(first) {
			first = r.StartedAt
		}
		if i == 0 || r.StartedAt.After(last) {
			last = r.StartedAt
		}
	}
	return first, last
}

// stoppedEarly notes that some runs of a workload come from a sequential experiment.
func stoppedEarly(w *Workload) []Caveat {
	blocks := map[*PlannedSide]int{}
	for _, r := range w.Runs {
		if r.Planned != nil {
			blocks[r.Planned] = max(blocks[r.Planned], r.Repeat+1)
		}
	}
	if len(blocks) == 0 {
		return nil
	}
	maxBlocks := 0
	for side := range blocks {
		maxBlocks = max(maxBlocks, side.Test.Max)
	}
	repeatRange := finding.CountRange(slices.Collect(maps.Values(blocks)))
	return NewCaveat(warning.StoppedEarly.New(warning.String("repeats", repeatRange), warning.Int("most", maxBlocks)))
}
