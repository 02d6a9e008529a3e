package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file lists the results that a gate was asked about, for [judge.Tally.Unaccounted].

// Unreadable is the obstacle for selected results that could not be read.
var Unreadable = judge.Obstacle{
	Reason: "the archive could not be read",
	Remedy: "check the archive with `benchctl archive verify`, or narrow the selection",
}

// SelfCompared returns the compared results if the baseline's archive has all their runs too.
func (g *Gate) SelfCompared() (all []judge.Selected) {
	for _, t := range g.Tests {
		if t.Threshold.Implied {
			continue
		}
		for _, c := range t.Cells {
			if !everyRun(c.RunsOf(c.Side), func(r *comparison.ComparedRun) bool { return r.InBaseline }) {
				return nil
			}
			s := judge.Selected{Name: c.Of.Workload.Name + ", " + c.Where()}
			s.Obstacle, s.Excused = judge.Excuse(judge.Uncompared{NothingNew: true})
			all = append(all, s)
		}
	}
	return all
}

// runPart identifies what a run contributes to a row of a table.
type runPart struct {
	run  int64
	part comparison.Part
}

// SelectedOf returns the results of a workload that a threshold names. `current` holds the runs that
// no newer experiment has superseded.
func (g *Gate) SelectedOf(w *comparison.Workload, current map[int64]*comparison.ComparedRun, unpaired func() *UnpairedResults) (all []judge.Selected) {
	conditions := conditionsOf(w.Runs)
	ends := difference.EndsOfExperiments(w.Runs)
	paired := slices.ContainsFunc(g.Tests, hasPairedSides)
	listed := map[judge.Selected]bool{}
	for _, m := range w.Metrics() {
		tests := moreslices.Filter(g.Tests, func(t difference.ThresholdTest) bool {
			return !t.Threshold.Implied && t.Threshold.Metric == m.Name && (t.Ref == "" || t.Ref == w.Ref())
		})
		if len(tests) == 0 {
			continue
		}
		decided := decidedBy(tests)
		for part, rows := range resultsOf(w, m) {
			if !slices.ContainsFunc(tests, func(t difference.ThresholdTest) bool { return t.Threshold.Covers(part) }) {
				continue
			}
			described := map[judge.Selected]judge.Uncompared{}
			for _, r := range rows {
				if r.Copied { // a gap accounts for it, unless it is compared or is of an earlier build
					continue
				}
				s := judge.Selected{
					Conditions: fmt.Sprint(w.SHA256, conditions[r.Configured()], m.Name, part),
					Time:       ends[r.ComparedRun],
					Judged:     decided[runPart{r.ID, part}],
				}
				if run := current[r.ID]; run != nil && !s.Judged {
					if _, known := described[s]; !known {
						described[s] = unpaired().describe(run, part)
					}
					s.Obstacle, s.Excused = excuse(described[s], paired, m, part, run)
				} else {
					s.Obstacle, s.Excused = judge.Excuse(judge.Uncompared{Vanished: true})
				}
				if !listed[s] {
					listed[s] = true
					s.Name = fmt.Sprintf("%s of %s [%s] in experiment %d",
						cmp.Or(part.Label(), part.Phase), w.Name, r.Label(w.Names, w.Keys), r.Experiment%runchoice.BaselineOffset)
					all = append(all, s)
				}
			}
		}
	}
	return all
}

// resultsOf returns the rows that have a value of a metric, by their part.
func resultsOf(w *comparison.Workload, m comparison.RunMetric) map[comparison.Part][]*comparison.Row {
	parts, all := difference.NewCaseIndex(w, []*difference.Side{{RunList: w.Runs}}, nil).CasesOf(m)
	found := map[comparison.Part][]*comparison.Row{}
	for _, part := range parts {
		for _, side := range difference.SidesIn(all, 0, part, m.Phase) {
			if _, some := m.Each(side.Rows, func(int, float64) {}); some {
				found[part.Key()] = side.Rows
			}
		}
	}
	return found
}

// decidedBy returns the results that some tests have judged, or reported as missing on another side.
func decidedBy(tests []difference.ThresholdTest) map[runPart]bool {
	decided := map[runPart]bool{}
	add := func(row *difference.Cells, sides ...int) {
		for _, side := range sides {
			for _, r := range row.Samples[side].Rows {
				decided[runPart{r.ID, row.Part()}] = true
			}
		}
	}
	for _, t := range tests {
		for _, c := range t.Cells {
			add(c.Row, 0, c.Side)
		}
		for _, compared := range t.Of {
			for _, d := range append([]*difference.Differences{compared}, compared.Absent...) {
				for _, gap := range d.Gaps {
					if gap.Metric == t.Threshold.Metric && t.Covers(d) && t.Threshold.Covers(gap.Row.Part()) {
						add(gap.Row, 0, gap.SideIndex)
					}
				}
			}
		}
	}
	return decided
}

// conditionsOf numbers the combinations of settings, by the run that stands for a configuration.
func conditionsOf(runs []*comparison.ComparedRun) map[*comparison.ComparedRun]int {
	distinct := comparison.OnePerConfiguration(runs)
	keys := moreslices.Filter(selection.KeysOf(distinct), runchoice.IsSetting)
	numbers := map[*comparison.ComparedRun]int{}
	for i, g := range selection.GroupBy(distinct, keys...) {
		for _, r := range g.Rows {
			numbers[r.Configured()] = i
		}
	}
	return numbers
}

// NewestJob returns the runs of the newest experiment, or of the newest session of an import. If that
// experiment continues another, the runs of that one are included.
func NewestJob(selected []*comparison.ComparedRun) map[*comparison.ComparedRun]bool {
	runs := moreslices.Filter(selected, func(r *comparison.ComparedRun) bool {
		return !r.Cancelled && !r.Skipped() && (r.ComparedIn != nil || !r.Usable())
	})
	ends := difference.EndsOfExperiments(runs)
	slices.SortStableFunc(runs, func(a, b *comparison.ComparedRun) int {
		return cmp.Or(ends[b].Compare(ends[a]), cmp.Compare(b.Experiment, a.Experiment))
	})
	job := map[*comparison.ComparedRun]bool{}
	for i, r := range runs {
		if i > 0 {
			later := runs[i-1]
			together := ends[r].Equal(ends[later]) && (r.Experiment == later.Experiment || r.Origin != nil)
			if !together && (later.Invocation == nil || !later.Invocation.Continues) {
				break
			}
		}
		job[r] = true
	}
	return job
}
