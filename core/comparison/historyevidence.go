package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file collects the evidence about one line of a history.

// locate places a shift relative to the threshold.
func (t lineTest) locate(s *history.Shift, level float64) gate.Position {
	// The interval allows for rounded values, but a count of zero is exact.
	if t.line.Measure.countsRareEvents() && !slices.ContainsFunc(t.line.Averages[s.From:s.Until], func(v float64) bool { return v > 0 }) {
		return gate.Within
	}
	low, high := s.Step.Interval(level)
	if t.threshold.points {
		low, high = s.Step.AbsoluteInterval(level)
	}
	return t.threshold.limit().Locate(low, high, s.Step.P <= level)
}

// change returns the distance of the newest level from the reference, in the threshold's unit.
func (t lineTest) change(s history.Standing) float64 {
	if t.threshold.points {
		return s.Newest.Value - s.Reference.Value
	}
	return (s.Newest.Value - s.Reference.Value) / s.Reference.Value
}

// lineStanding is the standing of a line after the replay of some points.
type lineStanding struct {
	history.Standing
	points      []int
	acceptable  bool   // an acceptance would settle the doubt about the line
	description string // replaces that of the Standing
}

// evidence collects what is known about a line.
func (g *historyGate) evidence(t lineTest, level float64) (e gate.Evidence, s lineStanding) {
	if t.dormant {
		return g.dormantEvidence(t)
	}
	l, start := t.line, t.line.Series.LastBreak()
	points, accepted := l.sinceAcceptance(l.Known(len(l.Averages) - 1))
	if accepted > 0 {
		start = max(start, points[0])
	}
	e, s.points = g.newestEvidence(t, start), points
	if accepted == 0 && len(points) < stats.FewestForChanges {
		scope := phrase.If(start > 0, " on this machine and workload version"+phrase.If(l.baseline != nil, ", and with this baseline"))
		e.TooFew = fmt.Sprintf("too few results%s: %d of %d needed", scope, len(points), stats.FewestForChanges)
		e.Unlike = g.unlike(l, s.Standing)
		g.carry(t, &e, &s)
		return e, s
	}
	s.Standing = l.Stand(points, accepted, t.threshold.limit())
	e.Position, e.EstimateBeyond, e.Unlike = s.Position, t.threshold.limit().ExceededBy(t.change(s.Standing)), g.unlike(l, s.Standing)
	if s.Alarm != history.NoAlarm {
		e.ClearLoss = true
		e.Confounder = generatorLimitOf(runsOf(slices.Concat(l.rows[s.Newest.First:]...)), l.Measure, Part(l.Part))
		return e, s
	}
	carried := g.carry(t, &e, &s)
	if carried {
		return e, s
	}
	if s.Fixed > 0 && s.Fixed >= len(l.Averages)-history.MostCompared {
		g.notes = append(g.notes, fmt.Sprintf("the regression of %s was fixed on %s", g.resultOf(l), g.Date(l.Series.Points[s.Fixed].Time)))
	}
	e.Confounder = gate.Obstacle{Reason: g.acrossBreaks(t, points, level), Remedy: remedyForConfounded}
	s.acceptable = e.Confounder.Reason != ""
	g.doubt(t, &e, &s)
	return e, s
}

// unlike returns the unaccepted guarantees that changed since the reference of a worse level, or within the newest results.
// A guarantee that is unknown throughout a series has not changed.
func (g *historyGate) unlike(l *MeasuredLine, s history.Standing) (differing []string) {
	points := l.Series.Points
	first := max(0, len(points)-stats.FewestForChanges)
	if s.Significant && s.Position != gate.Within {
		first = min(first, s.Reference.Last)
	}
	if s.Accepted {
		first = max(first, s.Reference.First)
	}
	for _, aspect := range aspects {
		before, matters := FirstRunAt(points[first]).aspect(aspect)
		if after, _ := FirstRunAt(points[len(points)-1]).aspect(aspect); matters && before != after {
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
	l, last := t.line, len(t.line.Averages)-1
	e := gate.Evidence{Implied: t.threshold.implied, OverTime: true, AtCeiling: ceilingOf(l.Measure, l.rows[last]).reached}
	lacksRows := func(point int) bool { return countWithoutRow(RunsAt(l.Series.Points[point]), l.rows[point]) > 0 }
	if math.IsNaN(l.Values[last]) || lacksRows(last) && !lacksRows(start) {
		e.Missing = cmp.Or(l.Measure.whyUnstated(l.rows[last]), "the newest result has no value, or too few samples for it")
	}
	e.Uncounted = slices.ContainsFunc(l.rows[start:], l.Measure.isUncounted) || l.Measure.isUncounted(l.newestBaselineRows())
	if l.Measure.countsRareEvents() && last > start {
		e.Pooled = t.pool(start)
	}
	for _, row := range slices.Concat(l.rows[last], l.newestBaselineRows()) {
		r := g.newest[row.ID]
		for _, w := range r.voidingOf(l.Measure, Part(l.Part)) {
			// Pairing helps only a ratio, because the levels were not measured together.
			if l.baseline != nil && r.inComparison(w).Severity != record.SeverityInvalid {
				e.SharedLoad = append(e.SharedLoad, w)
			} else {
				e.Invalid = append(e.Invalid, w)
			}
		}
	}
	return e
}

func (l *MeasuredLine) newestBaselineRows() []*Row {
	if l.baseline == nil {
		return nil
	}
	return l.baseline.rows[len(l.baseline.rows)-1]
}

// pool compares the mean of the newest point with that of the points before it. Bad points must not
// become their own baseline, so it does the same for the points since each earlier time, if the
// excess over that time recurs in the newest level.
func (t lineTest) pool(start int) []gate.Pooled {
	m := t.line.Measure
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

// acrossBreak handles a line that got worse when the conditions changed. That is not the store's
// regression, unless its version changed too or its baseline was spared, which leaves the question open.
func (g *historyGate) acrossBreak(t lineTest, start int, level float64) string {
	l := t.line
	i, shifted := l.Find(start)
	if !shifted || l.Shifts[i].Undone > 0 || t.locate(l.Shifts[i], level) != gate.Beyond {
		return ""
	}
	events, date := l.Series.CausesIn(start, start), g.Date(l.Series.Points[start].Time)
	if slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.EventVersion && !e.Routine }) {
		return fmt.Sprintf("the level is beyond the threshold since %s, %s, and these causes cannot be told apart", date, history.CauseOf(events))
	}
	if t.worsenedItself(l.Shifts[i]) {
		return fmt.Sprintf("the level and its ratio to the baseline are both beyond the threshold since %s, %s", date, history.CauseOf(events))
	}
	if start == l.Series.LastBreak() {
		g.notes = append(g.notes, fmt.Sprintf("the gate covers only the results since %s, %s", date, history.CauseOf(events[:1])))
	}
	return ""
}
