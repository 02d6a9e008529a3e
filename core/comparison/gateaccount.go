package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
)

// This file lists the results that a gate was asked about, for [gate.Tally.Unaccounted].

var unreadable = gate.Obstacle{
	Reason: "the archive could not be read",
	Remedy: "check the archive with `benchctl archive verify`, or narrow the selection",
}

// selected returns the results that the thresholds or targets must account for.
func (j Judgement) selected() (all []gate.Selected) {
	c := j.Comparison
	if c == nil {
		return nil
	}
	for _, caveat := range c.corrupt {
		all = append(all, gate.Selected{Name: caveat.Message, Obstacle: unreadable})
	}
	if j.Gate == nil {
		return all
	}
	workloads := c.unreconciled
	if workloads == nil {
		workloads = c.Workloads
	}
	current := map[int64]*Run{}
	for _, l := range c.Workloads {
		for _, r := range l.Runs {
			current[r.ID] = r
		}
	}
	unpaired := sync.OnceValue(func() *unpairedResults { return j.Gate.newUnpairedResults(c.Workloads) })
	for _, l := range workloads {
		all = append(all, j.Gate.selectedOf(l, current, unpaired)...)
	}
	return slices.Concat(j.Gate.selfCompared(), all, j.Gate.uncompared)
}

// selfCompared returns the compared results if the baseline's archive has all their runs too.
func (g *Gate) selfCompared() (all []gate.Selected) {
	for _, t := range g.tests {
		if t.threshold.implied {
			continue
		}
		for _, c := range t.cells {
			if !everyRun(c.runsOf(c.Side), func(r *Run) bool { return r.inBaseline }) {
				return nil
			}
			s := gate.Selected{Name: c.Of.Workload.Name + ", " + c.where()}
			s.Obstacle, s.Excused = gate.Excuse(gate.Uncompared{NothingNew: true})
			all = append(all, s)
		}
	}
	return all
}

// noteSuperseded counts the selected runs that a gate, which may be nil, did not need.
func (v *FinalVerdict) noteSuperseded(c *Comparison, g *Gate) {
	superseded := -c.Compared
	for _, l := range c.unreconciled {
		superseded += len(l.Runs)
	}
	if g != nil && superseded > 0 {
		v.Notes = append(v.Notes, "superseded by a newer experiment under the same conditions: "+format.Count(superseded, "run"))
	}
}

// runPart identifies what a run contributes to a row of a table.
type runPart struct {
	run  int64
	part Part
}

// selectedOf returns the results of a workload that a threshold names. `current` holds the runs that
// no newer experiment has superseded.
func (g *Gate) selectedOf(l *Workload, current map[int64]*Run, unpaired func() *unpairedResults) (all []gate.Selected) {
	conditions := conditionsOf(l.Runs)
	ends := endsOfExperiments(l.Runs)
	listed := map[gate.Selected]bool{}
	for _, m := range l.Metrics() {
		tests := slices.DeleteFunc(slices.Clone(g.tests), func(t thresholdTest) bool {
			return t.threshold.implied || t.threshold.metric != m.Name || t.ref != "" && t.ref != l.Ref()
		})
		if len(tests) == 0 {
			continue
		}
		decided := decidedBy(tests)
		for part, rows := range l.resultsOf(m) {
			if !slices.ContainsFunc(tests, func(t thresholdTest) bool { return t.threshold.covers(part) }) {
				continue
			}
			described := map[gate.Selected]gate.Uncompared{}
			for _, r := range rows {
				if r.copied { // a gap accounts for it, unless it is compared or is of an earlier build
					continue
				}
				s := gate.Selected{
					Conditions: fmt.Sprint(l.SHA256, conditions[r.configured()], m.Name, part),
					Time:       ends[r.Run],
					Judged:     decided[runPart{r.ID, part}],
				}
				if run := current[r.ID]; run != nil && !s.Judged {
					if _, known := described[s]; !known {
						described[s] = unpaired().describe(run, part)
					}
					s.Obstacle, s.Excused = excuse(described[s], m, part, run)
				} else {
					s.Obstacle, s.Excused = gate.Excuse(gate.Uncompared{Vanished: true})
				}
				if !listed[s] {
					listed[s] = true
					s.Name = fmt.Sprintf("%s of %s [%s] in experiment %d",
						cmp.Or(part.Label(), part.Phase), l.Name, r.series, r.Experiment%runchoice.BaselineOffset)
					all = append(all, s)
				}
			}
		}
	}
	return all
}

// resultsOf returns the rows that have a value of a metric, by their part.
func (l *Workload) resultsOf(m Metric) map[Part][]*Row {
	parts, all := newCaseIndex(l, []*Side{{runs: l.Runs}}, nil).casesOf(m)
	found := map[Part][]*Row{}
	for _, part := range parts {
		for _, side := range sidesIn(all, 0, part, m.phase) {
			if _, some := m.each(side.rows, func(int, float64) {}); some {
				found[part.key()] = side.rows
			}
		}
	}
	return found
}

// decidedBy returns the results that some tests have judged, or reported as missing on another side.
func decidedBy(tests []thresholdTest) map[runPart]bool {
	decided := map[runPart]bool{}
	add := func(row *Cells, sides ...int) {
		for _, side := range sides {
			if side >= len(row.samples) { // the caller built the row
				continue
			}
			for _, r := range row.samples[side].rows {
				decided[runPart{r.ID, row.part()}] = true
			}
		}
	}
	for _, t := range tests {
		for _, c := range t.cells {
			add(c.Row, 0, c.Side)
		}
		for _, compared := range t.of {
			for _, d := range append([]*Differences{compared}, compared.absent...) {
				for _, gap := range d.gapCells {
					if gap.metric == t.threshold.metric && t.covers(d) && t.threshold.covers(gap.row.part()) {
						add(gap.row, 0, gap.side)
					}
				}
			}
		}
	}
	return decided
}

// conditionsOf numbers the combinations of settings, by the run that stands for a configuration.
func conditionsOf(runs []*Run) map[*Run]int {
	distinct := onePerConfiguration(runs)
	keys := slices.DeleteFunc(selection.KeysOf(distinct), func(key string) bool { return !runchoice.IsSetting(key) })
	numbers := map[*Run]int{}
	for i, g := range selection.GroupBy(distinct, keys...) {
		for _, r := range g.Rows {
			numbers[r.configured()] = i
		}
	}
	return numbers
}

// endsOfExperiments returns for each run when the last run of its experiment started.
func endsOfExperiments(runs []*Run) map[*Run]time.Time {
	ends := make(map[*Run]time.Time, len(runs))
	ordered := inSessionOrder(runs)
	for i, r := range slices.Backward(ordered) {
		ends[r] = r.StartedAt
		if i+1 < len(ordered) && ordered[i+1].continues(r) {
			ends[r] = ends[ordered[i+1]]
		}
	}
	return ends
}

// selectedOfNewest returns the results of the newest selected experiment. The thread counts that a suite
// added to that experiment belong to it.
func (g *historyGate) selectedOfNewest() (all []gate.Selected) {
	runs := newestJob(g.selected)
	decided := g.newestRuns()
	someJudged := false
	for _, s := range slices.Concat(g.current, g.reported) {
		isBaseline := slices.ContainsFunc(s.Lines, func(l *history.Line) bool { return l.Fixed })
		for _, p := range s.Points {
			for _, r := range RunsAt(p) {
				decided[r.ID] = true
				someJudged = someJudged || runs[r] && !isBaseline
			}
		}
	}
	names := map[*Run]string{}
	for _, s := range g.Series {
		for _, r := range RunsAt(s.Newest()) {
			names[r] = g.nameOf(s)
		}
	}
	for r := range runs {
		s := gate.Selected{
			Name:    fmt.Sprintf("%s in experiment %d", cmp.Or(names[r], r.Workload+" ["+r.Store+"]"), r.Experiment),
			Judged:  decided[r.ID] && (someJudged || r.workload == nil),
			Excused: someJudged,
		}
		s.Reason = fmt.Sprintf("a new series needs %d results", stats.FewestForChanges)
		switch {
		case r.workload == nil:
			s.Reason = "a run has no result"
		case decided[r.ID]:
			s.Reason = "only the baseline was measured"
		}
		if !someJudged {
			s.Remedy = fmt.Sprintf("run the job as before, or wait for more results; "+
				"if experiment %d is not a part of the job, add `NOT experiment:%[1]d` to the selection", r.Experiment)
		}
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b gate.Selected) int {
		return cmp.Or(cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Remedy, b.Remedy))
	})
	return all
}

// newestJob returns the runs of the newest experiment, or of the newest session of an import. If that
// experiment continues another, the runs of that one are included.
func newestJob(selected []*Run) map[*Run]bool {
	runs := slices.DeleteFunc(slices.Clone(selected), func(r *Run) bool { return r.cancelled || r.skipped() || r.workload == nil && r.usable() })
	ends := endsOfExperiments(runs)
	slices.SortStableFunc(runs, func(a, b *Run) int { return cmp.Or(ends[b].Compare(ends[a]), cmp.Compare(b.Experiment, a.Experiment)) })
	job := map[*Run]bool{}
	for i, r := range runs {
		if i > 0 {
			later := runs[i-1]
			together := ends[r].Equal(ends[later]) && (r.Experiment == later.Experiment || r.Origin != nil)
			if !together && (later.invocation == nil || !later.invocation.Continues) {
				break
			}
		}
		job[r] = true
	}
	return job
}
