package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
)

// This file describes the cells and gaps that have nothing to be compared with, for [gate.Excuse].

var measuredOnce = gate.Uncompared{PlannedOnce: true}

// excuse is [gate.Excuse] for a result of some runs.
func excuse(facts gate.Uncompared, m Metric, part Part, runs ...*Run) (_ gate.Obstacle, excused bool) {
	for _, r := range runs {
		for _, w := range r.voidingOf(m, part) {
			if r.inComparison(w).Severity == record.SeverityInvalid {
				facts.Invalid = append(facts.Invalid, w)
			}
		}
	}
	return gate.Excuse(facts)
}

// uncompared accounts for a cell that has nothing to be compared with.
func (c Compared) uncompared(m Metric, why gate.Uncompared) gate.Selected {
	s := gate.Selected{Name: c.Of.Workload.Name + ", " + c.where()}
	s.Obstacle, s.Excused = excuse(why, m, c.Row.part(), c.runs()...)
	return s
}

// plannedOnce reports whether both sides of a cell ran, but a plan did not repeat one of them.
func (c Compared) plannedOnce() bool {
	baseline, candidate := c.runsOf(0), c.runsOf(c.Side)
	once := func(r *Run) bool { return r.once }
	return len(baseline) > 0 && len(candidate) > 0 && (everyRun(baseline, once) || everyRun(candidate, once))
}

// everyRun reports whether there are runs, and all of them match.
func everyRun(runs []*Run, matches func(*Run) bool) bool {
	return len(runs) > 0 && !slices.ContainsFunc(runs, func(r *Run) bool { return !matches(r) })
}

// expectedGap accounts for d.Gaps[i] if a healthy job has that gap too.
func (t thresholdTest) expectedGap(d *Differences, i int) (_ gate.Selected, expected bool) {
	if i >= len(d.gapCells) { // the caller built the gap
		return gate.Selected{}, false
	}
	gap := d.gapCells[i]
	c := Compared{Of: d, Row: gap.row, Side: gap.side}
	m, _ := FindMetric(gap.metric)
	switch {
	case c.plannedOnce():
		return c.uncompared(m, measuredOnce), true
	case len(c.RowsOf(c.Side)) == 0 && t.unsupported(c):
		return c.uncompared(m, gate.Uncompared{Unsupported: true}), true
	case c.onlyCopied():
		return c.uncompared(m, gate.Uncompared{Copied: true}), true
	}
	return gate.Selected{}, false
}

// onlyCopied reports whether a cell is empty because its side has only the baseline's own runs of the setup.
func (c Compared) onlyCopied() bool {
	baseline := c.runsOf(0)
	if !everyRun(baseline, func(r *Run) bool { return r.copied }) {
		return false
	}
	x := c.Of.index
	return !slices.ContainsFunc(x.rows, func(row []int32) bool { return row[0] == x.places[baseline[0]].series && row[c.Side] >= 0 })
}

// unsupported reports whether a cell is empty because its side is another store than the baseline, and
// shares no connections or does not support the phase or the workload.
func (t thresholdTest) unsupported(c Compared) bool {
	side := c.Of.Sides[c.Side]
	baseline := c.runsOf(0)
	stores := t.storesOf(side.Name)
	if len(stores) != 1 || !everyRun(baseline, func(r *Run) bool { return r.Store != stores[0] }) {
		return false
	}
	if everyRun(baseline, (*Run).sharesConnections) && everyRun(side.runs, func(r *Run) bool { return !r.sharesConnections() }) {
		return true
	}
	omitsPhase := func(r *Run) bool {
		return slices.ContainsFunc(r.omittedPhases(), func(w record.Warning) bool { return w.Phase == c.Row.Phase })
	}
	return everyRun(side.runs, omitsPhase) || everyRun(baseline, func(r *Run) bool { return slices.Contains(r.skippedOn, stores[0]) })
}

// storesOf returns the stores that a side has in any workload.
func (t thresholdTest) storesOf(side string) (stores []string) {
	for _, d := range t.of {
		i := slices.IndexFunc(d.Sides, func(s *Side) bool { return s.Name == side })
		if i < 0 {
			continue
		}
		for _, r := range d.Sides[i].runs {
			if !slices.Contains(stores, r.Store) {
				stores = append(stores, r.Store)
			}
		}
	}
	return stores
}
