package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
)

// This file tells the results that have nothing to be compared with from those that are missing: see
// [gate.Selected.Excused].

var (
	withoutCounterpart = gate.Obstacle{
		Reason: "the baseline has no result under the same conditions",
		Remedy: "measure both sides under the same conditions, or narrow the selection",
	}
	measuredOnce = gate.Obstacle{
		Reason: "the plan has only one run for each side",
		Remedy: "start a new experiment with an explicit number of repeats, or narrow the selection",
	}
	vanished = gate.Obstacle{
		Reason: "a newer experiment under the same conditions has no usable result",
		Remedy: "measure it again, or narrow the selection",
	}
)

// excuse returns why a result of some runs was not compared, and whether that spares the gate. An invalid
// measurement does not.
func excuse(why gate.Obstacle, m Metric, part Part, runs ...*Run) (_ gate.Obstacle, excused bool) {
	for _, r := range runs {
		for _, w := range r.voidingOf(m, part) {
			if r.inComparison(w).Severity == record.SeverityInvalid {
				return gate.Disturbed(w), false
			}
		}
	}
	return why, true
}

// uncompared accounts for a cell that has nothing to be compared with.
func (c Compared) uncompared(m Metric, why gate.Obstacle) gate.Selected {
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
	case len(c.rowsOf(c.Side)) == 0 && t.unsupported(c):
		why := gate.Obstacle{Reason: d.Sides[c.Side].Name + " cannot run the same benchmark", Remedy: "narrow the selection"}
		return c.uncompared(m, why), true
	}
	return gate.Selected{}, false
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
