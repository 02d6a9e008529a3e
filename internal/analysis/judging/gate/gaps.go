package gate

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/record"
)

// This file describes the cells and gaps that have nothing to be compared with, for [judge.Excuse].

var measuredOnce = judge.Uncompared{PlannedOnce: true}

// excuse is [judge.Excuse] for a result of some runs. `paired` says whether the gate's sides took turns.
func excuse(
	facts judge.Uncompared, paired bool, m comparison.RunMetric, part comparison.Part, runs ...*comparison.ComparedRun,
) (_ judge.Obstacle, excused bool) {
	for _, r := range runs {
		for _, w := range r.VoidingOf(m, part) {
			if !paired || r.InComparison(w).Severity == record.SeverityInvalid {
				facts.Invalid = append(facts.Invalid, w)
			}
		}
	}
	return judge.Excuse(facts)
}

// hasPairedSides reports whether some side shares blocks with its baseline.
func hasPairedSides(t difference.ThresholdTest) bool {
	return slices.ContainsFunc(t.Of, func(d *difference.Differences) bool {
		return slices.ContainsFunc(d.Sides, func(s *difference.Side) bool { return s.Blocks > 0 })
	})
}

// uncomparedResult accounts for a cell that has nothing to be compared with.
func uncomparedResult(c difference.Compared, m comparison.RunMetric, why judge.Uncompared) judge.Selected {
	s := judge.Selected{Name: c.Of.Workload.Name + ", " + c.Where()}
	s.Obstacle, s.Excused = excuse(why, c.Of.Sides[c.Side].Blocks > 0, m, c.Row.Part(), c.Runs()...)
	return s
}

// plannedOnce reports whether both sides of a cell ran, but a plan did not repeat one of them.
func plannedOnce(c difference.Compared) bool {
	baseline, candidate := c.RunsOf(0), c.RunsOf(c.Side)
	once := func(r *comparison.ComparedRun) bool { return r.Once }
	return len(baseline) > 0 && len(candidate) > 0 && (everyRun(baseline, once) || everyRun(candidate, once))
}

// everyRun reports whether there are runs, and all of them match.
func everyRun(runs []*comparison.ComparedRun, matches func(*comparison.ComparedRun) bool) bool {
	return len(runs) > 0 && !slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return !matches(r) })
}

// expectedGap accounts for a gap if a healthy job has it too.
func expectedGap(t difference.ThresholdTest, d *difference.Differences, gap difference.Gap) (_ judge.Selected, expected bool) {
	c := difference.Compared{Of: d, Row: gap.Row, Side: gap.SideIndex}
	m, _ := comparison.FindMetric(gap.Metric)
	switch {
	case plannedOnce(c):
		return uncomparedResult(c, m, measuredOnce), true
	case len(c.RowsOf(c.Side)) == 0 && unsupported(t, c):
		return uncomparedResult(c, m, judge.Uncompared{Unsupported: true}), true
	case onlyCopied(c):
		return uncomparedResult(c, m, judge.Uncompared{Copied: true}), true
	}
	return judge.Selected{}, false
}

// onlyCopied reports whether a cell is empty because its side has only the baseline's own runs of the setup.
func onlyCopied(c difference.Compared) bool {
	baseline := c.RunsOf(0)
	if !everyRun(baseline, func(r *comparison.ComparedRun) bool { return r.Copied }) {
		return false
	}
	i := c.Of.Index
	return !slices.ContainsFunc(i.Rows, func(row []int32) bool { return row[0] == i.Places[baseline[0]].Series && row[c.Side] >= 0 })
}

// unsupported reports whether a cell is empty because its side is another store than the baseline, and
// shares no connections or does not support the phase or the workload.
func unsupported(t difference.ThresholdTest, c difference.Compared) bool {
	side := c.Of.Sides[c.Side]
	baseline := c.RunsOf(0)
	stores := storesOf(t, side.Name)
	if len(stores) != 1 || !everyRun(baseline, func(r *comparison.ComparedRun) bool { return r.Store != stores[0] }) {
		return false
	}
	if everyRun(baseline, (*comparison.ComparedRun).SharesConnections) &&
		everyRun(side.RunList, func(r *comparison.ComparedRun) bool { return !r.SharesConnections() }) {
		return true
	}
	omitsPhase := func(r *comparison.ComparedRun) bool {
		return slices.ContainsFunc(r.OmittedPhases(), func(w record.Warning) bool { return w.Phase == c.Row.Phase })
	}
	return everyRun(side.RunList, omitsPhase) || everyRun(baseline, func(r *comparison.ComparedRun) bool { return slices.Contains(r.SkippedOn, stores[0]) })
}

// storesOf returns the stores that a side has in any workload.
func storesOf(t difference.ThresholdTest, side string) (stores []string) {
	for _, d := range t.Of {
		i := slices.IndexFunc(d.Sides, func(s *difference.Side) bool { return s.Name == side })
		if i < 0 {
			continue
		}
		for _, r := range d.Sides[i].RunList {
			if !slices.Contains(stores, r.Store) {
				stores = append(stores, r.Store)
			}
		}
	}
	return stores
}
