package historygate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file collects the evidence about one line of a history.

// locate places a shift relative to the threshold.
func (t lineTest) locate(s *history.Shift, level float64) judge.Position {
	// The interval allows for rounded values, but a count of zero is exact.
	if gate.CountsRareEvents(t.line.Measure) && !slices.ContainsFunc(t.line.Averages[s.From:s.Until], func(v float64) bool { return v > 0 }) {
		return judge.Within
	}
	low, high := s.Step.Interval(level)
	if t.threshold.Points {
		low, high = s.Step.AbsoluteInterval(level)
	}
	return t.threshold.Limit().Locate(low, high, s.Step.P <= level)
}

// change returns the distance of the newest level from the reference, in the threshold's unit.
func (t lineTest) change(s history.Standing) float64 {
	if t.threshold.Points {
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

func (g *historyGate) evidence(t lineTest, level float64) (e judge.Evidence, s lineStanding) {
	if t.dormant {
		return g.dormantEvidence(t)
	}
	l, start := t.line, t.line.Series.LastBreak()
	points, accepted := l.sinceAcceptance(l.Known(len(l.Averages) - 1))
	if accepted > 0 {
		start = max(start, points[0])
	}
	e = g.newestEvidence(t, start)
	s.points = points
	if accepted == 0 && len(points) < stats.FewestForChanges {
		scope := ""
		if start > 0 {
			scope = " under the current conditions" + format.If(l.baseline != nil, ", and with this baseline")
		}
		e.TooFew = fmt.Sprintf("too few results%s: %d of %d needed", scope, len(points), stats.FewestForChanges)
		e.Unlike = g.unlike(l, s.Standing)
		g.carry(t, &e, &s)
		return e, s
	}
	s.Standing = l.Stand(points, accepted, t.threshold.Limit())
	e.Position = s.Position
	e.EstimateBeyond = t.threshold.Limit().ExceededBy(t.change(s.Standing))
	e.Unlike = g.unlike(l, s.Standing)
	if s.Alarm != history.NoAlarm {
		e.ClearLoss = true
		e.Confounder = comparison.GeneratorLimitOf(comparison.RunsOf(slices.Concat(l.rows[s.Newest.First:]...)), l.Measure, comparison.Part(l.Part))
		return e, s
	}
	carried := g.carry(t, &e, &s)
	if carried {
		return e, s
	}
	if s.Fixed > 0 && s.Fixed >= len(l.Averages)-history.MaxCompared {
		g.notes = append(g.notes, fmt.Sprintf("the regression of %s was fixed on %s", g.resultOf(l), g.Date(l.Series.Points[s.Fixed].Time)))
	}
	e.Confounder = judge.Obstacle{Reason: g.acrossBreaks(t, points, level), Remedy: remedyForConfounded}
	s.acceptable = e.Confounder.Reason != ""
	g.doubt(t, &e, &s)
	return e, s
}

// unlike returns the unaccepted guarantees that changed since the reference of a worse level, or within the newest results.
// A guarantee that is unknown throughout a series has not changed.
func (g *historyGate) unlike(l *MeasuredLine, s history.Standing) (differing []string) {
	points := l.Series.Points
	first := max(0, len(points)-stats.FewestForChanges)
	if s.Significant && s.Position != judge.Within {
		first = min(first, s.Reference.Last)
	}
	if s.Accepted {
		first = max(first, s.Reference.First)
	}
	for _, aspect := range gate.Aspects {
		before, matters := gate.Aspect(FirstRunAt(points[first]), aspect)
		if after, _ := gate.Aspect(FirstRunAt(points[len(points)-1]), aspect); matters && before != after {
			differing = append(differing, aspect)
		}
	}
	unaccepted := g.criteria.Unaccepted(differing)
	if len(unaccepted) < len(differing) {
		g.notes = append(g.notes, "not like for like: you accepted that the results differ in "+strings.Join(g.criteria.Accept, " and "))
	}
	g.Unaccepted = append(g.Unaccepted, unaccepted...)
	return unaccepted
}

func (g *historyGate) newestEvidence(t lineTest, start int) judge.Evidence {
	l, last := t.line, len(t.line.Averages)-1
	e := judge.Evidence{Implied: t.threshold.Implied, OverTime: true, AtCeiling: comparison.CeilingOf(l.Measure, l.rows[last]).Reached}
	lacksRows := func(point int) bool {
		return difference.CountWithoutRow(RunsAt(l.Series.Points[point]), l.rows[point]) > 0
	}
	if math.IsNaN(l.Values[last]) || lacksRows(last) && !lacksRows(start) {
		e.Missing = cmp.Or(difference.WhyUnstated(l.Measure, l.rows[last]), "the newest result has no value, or too few samples for it")
	}
	e.Uncounted = slices.ContainsFunc(l.rows[start:], l.Measure.IsUncounted) || l.Measure.IsUncounted(l.newestBaselineRows())
	if gate.CountsRareEvents(l.Measure) && last > start {
		e.Pooled = t.pool(start)
	}
	for _, row := range slices.Concat(l.rows[last], l.newestBaselineRows()) {
		r := g.newest[row.ID]
		for _, w := range r.VoidingOf(l.Measure, comparison.Part(l.Part)) {
			// Pairing helps only a ratio, because the levels were not measured together.
			if l.baseline != nil && r.InComparison(w).Severity != record.SeverityInvalid {
				e.SharedLoad = append(e.SharedLoad, w)
			} else {
				e.Invalid = append(e.Invalid, w)
			}
		}
	}
	return e
}

func (l *MeasuredLine) newestBaselineRows() []*comparison.Row {
	if l.baseline == nil {
		return nil
	}
	return l.baseline.rows[len(l.baseline.rows)-1]
}

// pool compares the mean of the newest point with that of the points before it. Bad points must not
// become their own baseline, so it does the same for the points since each earlier time, if the
// excess over that time recurs in the newest level.
func (t lineTest) pool(start int) []judge.Pooled {
	m := t.line.Measure
	var sums []gate.WeightedSum
	for _, rows := range t.line.rows[start:] {
		sums = append(sums, gate.SumOf(m, rows))
	}
	last := len(sums) - 1
	before := func(at int) gate.WeightedSum { return gate.Combined(sums[max(0, at-history.MaxCompared):at]) }
	pooled := []judge.Pooled{gate.PoolErrors(t.threshold, m, before(last), sums[last])}
	for at := history.FewestInLevel; at < last; at++ {
		baseline, recurrences := before(at), 0
		for _, point := range sums[len(sums)-history.FewestInLevel:] {
			if gate.PoolErrors(t.threshold, m, baseline, point).Excessive() {
				recurrences++
			}
		}
		if recurrences > 1 && baseline.Weight > 0 {
			pooled = append(pooled, gate.PoolErrors(t.threshold, m, baseline, gate.Combined(sums[at:])))
		}
	}
	excess := func(p judge.Pooled) float64 { return p.Candidate - p.Baseline }
	slices.SortStableFunc(pooled, func(a, b judge.Pooled) int { return cmp.Compare(excess(b), excess(a)) })
	return pooled
}

// acrossBreak handles a line that got worse when the conditions changed. That is not the store's
// regression, unless its version changed too or its baseline was spared, which leaves the question open.
func (g *historyGate) acrossBreak(t lineTest, start int, level float64) string {
	l := t.line
	i, shifted := l.Find(start)
	if !shifted || l.Shifts[i].Undone > 0 || t.locate(l.Shifts[i], level) != judge.Beyond {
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
