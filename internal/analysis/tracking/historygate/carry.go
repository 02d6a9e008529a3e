package historygate

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file keeps a history gate from forgetting a regression when the conditions change.

const remedyForConfounded = "compare both versions in one experiment, or accept the level"

// carry adds an alarm from before a change of the conditions to the evidence, and reports whether
// there is one.
func (g *historyGate) carry(t lineTest, e *judge.Evidence, s *lineStanding) bool {
	l := t.line
	carried := l.Carry(l.lastAccepted(), l.sinceAcceptance, t.threshold.Limit())
	if carried == nil {
		return false
	}
	cause := "when the baseline was added"
	if events := l.Series.CausesIn(carried.At, carried.At); len(events) > 0 && events[0].Breaks() {
		cause = history.CauseOf(events[:1])
	}
	date := g.Date(l.Series.Points[carried.At].Time)
	before := g.DescribeCarried(l.Line, carried)
	e.Position = judge.Beyond
	s.acceptable = true
	s.ToAccept = min(len(s.points), max(carried.ToAccept, history.FewestInLevel))
	s.description = fmt.Sprintf("%s, and has stayed beyond the threshold after %s, %s", before, date, cause)
	if carried.Unchanged {
		e.Confounder = comparison.GeneratorLimitOf(comparison.RunsOf(l.rows[len(l.rows)-1]), l.Measure, comparison.Part(l.Part))
	} else {
		e.Confounder = judge.Obstacle{Reason: fmt.Sprintf("it %s, and no fix has been measured since %s, %s", before, date, cause), Remedy: remedyForConfounded}
	}
	return true
}

// dormantTests returns the tests of the lines that the gate no longer covers, but that were failing
// when it last did.
func (g *historyGate) dormantTests() (tests []lineTest) {
	for _, s := range slices.Concat(g.current, g.otherMachines) {
		elsewhere := slices.Contains(g.otherMachines, s)
		for _, l := range g.lines[s] {
			if l.Fixed || !elsewhere && l.gated() {
				continue
			}
			for _, threshold := range g.criteria.Thresholds {
				t := lineTest{line: l, threshold: threshold, dormant: true}
				if threshold.Metric != l.Metric.Name || !threshold.Covers(comparison.Part(l.Part)) {
					continue
				}
				if e, _ := g.dormantEvidence(t); e.Position == judge.Beyond {
					tests = append(tests, t)
				}
			}
		}
	}
	return tests
}

// dormantEvidence has the position Beyond if the last results of a line left an alarm open.
func (g *historyGate) dormantEvidence(t lineTest) (e judge.Evidence, s lineStanding) {
	l := t.line
	last := len(l.Averages) - 1
	for last > 0 && math.IsNaN(l.Values[last]) {
		last--
	}
	points, accepted := l.sinceAcceptance(l.Known(last))
	s.points = points
	if accepted > 0 || len(points) >= stats.FewestForChanges {
		s.Standing = l.Stand(points, accepted, t.threshold.Limit())
	}
	if s.Alarm == history.NoAlarm {
		g.carry(t, &e, &s)
	} else {
		e.Position = judge.Beyond
		s.acceptable = true
		e.Confounder = judge.Obstacle{
			Reason: fmt.Sprintf("it %s; the newest job cannot show a fix", g.DescribeStanding(l.Line, s.Standing, points)),
			Remedy: "measure the result again under its earlier conditions, or accept the level",
		}
	}
	return e, s
}

// acrossBreaks returns why a line's jump at a change of the conditions may be the store's regression,
// or "". The points are those with the newest conditions.
func (g *historyGate) acrossBreaks(t lineTest, points []int, level float64) string {
	l := t.line
	for _, at := range slices.Backward(l.Series.Breaks) {
		if at <= l.lastAccepted() {
			break
		}
		if len(points) > 0 && points[0] < at { // the conditions returned, so the results are compared directly
			continue
		}
		if reason := g.acrossBreak(t, at, level); reason != "" {
			return reason
		}
		points = l.Known(at - 1)
	}
	return ""
}

// worsenedItself reports whether a shift of the ratio to the baseline is also in the line's own values.
func (t lineTest) worsenedItself(s *history.Shift) bool {
	level := func(from, until int) history.Level {
		known := moreslices.Filter(t.line.Averages[from:until], func(v float64) bool { return !math.IsNaN(v) })
		return history.Level{Value: stats.Summarize(known).Value}
	}
	own := history.Standing{Reference: level(s.From, s.At), Newest: level(s.At, s.Until)}
	return t.line.baseline != nil && t.threshold.Limit().ExceededBy(t.change(own))
}

// doubt keeps a line from passing while the list of changes has a lasting regression of it. That
// happens if the level before the change was too short to become the reference.
func (g *historyGate) doubt(t lineTest, e *judge.Evidence, s *lineStanding) {
	l := t.line
	shift := l.Unreversed(l.lastAccepted(), t.threshold.Limit())
	if shift == nil && e.Position == judge.Within {
		g.noteReturns(t)
	}
	if shift == nil || e.EstimateBeyond {
		return
	}
	e.Position = judge.Across
	e.EstimateBeyond = true
	s.Significant = true
	s.acceptable = true
	s.description = g.DescribeUnreversed(shift)
}

// noteReturns explains the listed changes for the worse that pass because they undo an improvement.
func (g *historyGate) noteReturns(t lineTest) {
	l := t.line
	for _, s := range l.Shifts {
		if s.Change != nil && !s.Worse && s.Undone > l.lastAccepted() && s.Undone-s.At < stats.FewestForChanges {
			date := g.Date(l.Series.Points[s.Undone].Time)
			g.notes = append(g.notes, fmt.Sprintf("the change of %s only ended an improvement that was too short to be a reference", date))
		}
	}
}
