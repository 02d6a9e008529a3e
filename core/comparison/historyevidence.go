package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/internal/gate"
	"github.com/benchctl/benchctl/core/internal/history"
	"github.com/benchctl/benchctl/core/stats"
)

// This file collects the evidence about one line of a history.

// locate places a shift relative to the threshold.
func (t lineTest) locate(s *history.Shift, level float64) gate.Position {
	// The interval allows for rounded values, but a count of zero is exact.
	if t.line.Metric.countsRareEvents() && !slices.ContainsFunc(t.line.Values[s.From:s.Until], func(v float64) bool { return v > 0 }) {
		return gate.Within
	}
	low, high := s.Step.Interval(level)
	if t.threshold.points {
		low, high = s.Step.AbsoluteInterval(level)
	}
	return t.threshold.limit().Locate(low, high, s.Step.P <= level)
}

// change returns the size of a shift in the threshold's unit.
func (t lineTest) change(s *history.Shift) float64 {
	if t.threshold.points {
		return s.After - s.Before
	}
	return (s.After - s.Before) / s.Before
}

// towards reports whether a shift has the direction that the threshold limits.
func (t lineTest) towards(s *history.Shift) bool {
	return s.After < s.Before == math.Signbit(t.threshold.share)
}

// evidence collects what is known about a line, and returns the shift to name with it.
func (g *historyGate) evidence(t lineTest, level float64) (e gate.Evidence, shift *history.Shift) {
	l, n, start := t.line, len(t.line.Values), t.line.Series.lastBreak()
	e = g.newestEvidence(t, start)
	if known := l.analysis.Segments.Known(start, n); known >= stats.FewestForChanges {
		e.Position, shift = t.locateLevel(start, level)
	} else {
		e.TooFew = fmt.Sprintf("too few results%s: %d of %d needed", nameIf(start > 0, " since the machine or workload changed"), known, stats.FewestForChanges)
	}
	significant := shift
	if shift != nil && (shift.Step.P > level || !t.towards(shift)) {
		significant = nil
	}
	e.Unlike = g.unlike(l, significant)
	if e.Position == gate.Beyond {
		e.Confounder = generatorLimitOf(runsOf(slices.Concat(l.rows[shift.At:]...)), l.Metric, l.Part)
	}
	if e.Position == gate.Unknown || e.Position == gate.Beyond {
		return e, shift
	}
	e.Confounder = gate.Obstacle{Reason: g.acrossBreak(t, start, level), Remedy: "compare both versions in one experiment, or select the results since the change"}
	if recent := l.analysis.Departure(level, 0); recent != nil && t.towards(recent) {
		position := t.locate(recent, level)
		if position == gate.Beyond && n-recent.At > 1 {
			e.Unsettled = fmt.Sprintf("the newest %d results are beyond the threshold, but a level needs %d", n-recent.At, history.FewestInLevel)
		}
		if position != gate.Within {
			e.Position, shift = gate.Across, recent
		}
	}
	e.EstimateBeyond = shift != nil && t.threshold.limit().ExceededBy(t.change(shift))
	if !e.EstimateBeyond && t.leftFirstLevel(start) {
		e.Position, e.EstimateBeyond, shift = gate.Across, true, nil
		g.notes = append(g.notes, fmt.Sprintf("%s is beyond %s relative to its first results, though not by its last step", g.resultOf(l), t.threshold))
	}
	return e, shift
}

// leftFirstLevel reports whether all results of the newest level are beyond the threshold, relative
// to the median of the first results. Worse results in between would hide that from a test of the
// last step.
func (t lineTest) leftFirstLevel(start int) bool {
	values := slices.DeleteFunc(slices.Clone(t.line.Values[start:]), math.IsNaN)
	newest := len(values) - history.FewestInLevel
	first := stats.Summarize(values[:min(newest, stats.FewestForChanges)]).Value
	return !slices.ContainsFunc(values[newest:], func(value float64) bool {
		return !t.threshold.limit().ExceededBy(t.change(&history.Shift{Before: first, After: value}))
	})
}

// locateLevel compares the newest level with the one before it. Shifts that are smaller than both
// the threshold and the default margin do not begin a level, so that they cannot hide a regression.
func (t lineTest) locateLevel(start int, level float64) (gate.Position, *history.Shift) {
	l, n := t.line, len(t.line.Values)
	position, from := gate.Within, start
	var shift *history.Shift
	for _, s := range slices.Backward(l.analysis.Shifts) {
		if s.At > start && s.Exceeds(min(stats.DefaultMargin, math.Abs(t.threshold.share))) {
			shift, from = l.analysis.Between(s.From, s.At, n), s.At
			shift.Change, position = s.Change, t.locate(shift, level)
			break
		}
	}
	// The search may have missed a step in a noisy line, so the newest results are tested as well.
	at := n - history.FewestInLevel
	if position != gate.Beyond && l.analysis.Segments.Known(from, at) >= history.FewestInLevel && l.analysis.Segments.Known(at, n) == history.FewestInLevel {
		newest := l.analysis.Between(from, at, n)
		if late := t.locate(newest, level); late == gate.Beyond || late == gate.Across && position == gate.Within {
			position, shift = late, newest
		}
	}
	if position == gate.Within {
		shift = nil
	}
	return position, shift
}

// unlike returns the unaccepted guarantees that changed at a shift, or within the newest results.
// A guarantee that is unknown throughout a series has not changed.
func (g *historyGate) unlike(l *HistoryLine, shift *history.Shift) (differing []string) {
	points := l.Series.Points
	first := max(0, len(points)-stats.FewestForChanges)
	if shift != nil {
		first = min(first, shift.At-1)
	}
	for _, aspect := range aspects {
		before, matters := points[first].setup.aspect(aspect)
		if after, _ := points[len(points)-1].setup.aspect(aspect); matters && before != after {
			differing = append(differing, aspect)
		}
	}
	unaccepted := g.criteria.unaccepted(differing)
	if len(unaccepted) < len(differing) {
		g.notes = append(g.notes, "not like for like: you accepted that the results differ in "+strings.Join(g.criteria.Accept, " and "))
	}
	g.Unaccepted = append(g.Unaccepted, unaccepted...)
	return unaccepted
}

// newestEvidence collects what is known about the newest point of a line.
func (g *historyGate) newestEvidence(t lineTest, start int) gate.Evidence {
	l, last := t.line, len(t.line.Values)-1
	e := gate.Evidence{Implied: t.threshold.implied, OverTime: true, AtCeiling: ceilingOf(l.Metric, l.rows[last]).reached}
	lacksRows := func(point int) bool { return countWithoutRow(l.Series.Points[point].Runs, l.rows[point]) > 0 }
	if math.IsNaN(l.Values[last]) || lacksRows(last) && !lacksRows(start) {
		e.Missing = "the newest result has no value, or too few samples for it"
	}
	if l.Metric.countsRareEvents() && last > start {
		e.Pooled = t.pool(start)
	}
	for _, row := range l.rows[last] { // pairing does not help, because the levels were not measured together
		e.Invalid = append(e.Invalid, g.newest[row.ID].voidingOf(l.Metric, l.Part)...)
	}
	return e
}

// pool compares the mean of the newest point with that of the points before it. Bad points must not
// become their own baseline, so it does the same for the points since each earlier time, if the
// excess over that time recurs in the newest level.
func (t lineTest) pool(start int) []gate.Pooled {
	m := t.line.Metric
	var sums []weightedSum
	for _, rows := range t.line.rows[start:] {
		sums = append(sums, m.sum(rows))
	}
	last := len(sums) - 1
	before := func(at int) weightedSum { return combined(sums[max(0, at-history.MostCompared):at]) }
	pooled := []gate.Pooled{t.threshold.pool(m, before(last), sums[last])}
	for at := history.FewestInLevel; at < last; at++ {
		baseline, recurrences := before(at), 0
		for _, point := range sums[len(sums)-history.FewestInLevel:] {
			if t.threshold.pool(m, baseline, point).Excessive() {
				recurrences++
			}
		}
		if recurrences > 1 && baseline.weight > 0 {
			pooled = append(pooled, t.threshold.pool(m, baseline, combined(sums[at:])))
		}
	}
	excess := func(p gate.Pooled) float64 { return p.Candidate - p.Baseline }
	slices.SortStableFunc(pooled, func(a, b gate.Pooled) int { return cmp.Compare(excess(b), excess(a)) })
	return pooled
}

// acrossBreak handles a line that got worse when the machine or the workload last changed. That is
// not the store's regression, unless its version changed too, which leaves the question open.
func (g *historyGate) acrossBreak(t lineTest, start int, level float64) string {
	l := t.line
	i, shifted := l.analysis.Find(start)
	if !shifted || l.analysis.Shifts[i].Undone > 0 || t.locate(l.analysis.Shifts[i], level) != gate.Beyond {
		return ""
	}
	events, date := l.Series.analysis.CausesIn(start, start), g.Date(l.Series.Points[start].Time)
	if slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.EventVersion && !e.Routine }) {
		return fmt.Sprintf("the level is beyond the threshold since %s, %s, and these causes cannot be told apart", date, history.CauseOf(events))
	}
	g.notes = append(g.notes, fmt.Sprintf("the gate covers only the results since %s, %s", date, history.CauseOf(events[:1])))
	return ""
}
