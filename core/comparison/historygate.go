package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/internal/gate"
	"github.com/benchctl/benchctl/core/internal/history"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
)

// historyGate collects the evidence about the newest level of each line that has a threshold.
type historyGate struct {
	*History
	criteria Criteria
	current  []*HistorySeries // the series that are still measured
	// settled is the latest time after which some series has a whole level of results.
	settled time.Time
	newest  map[int64]*Run // the newest runs, with the warnings computed for them
	notes   []string
}

func newHistoryGate(h *History, k Criteria) *historyGate {
	g := &historyGate{History: h, criteria: k, newest: map[int64]*Run{}}
	for _, s := range h.Series {
		if n := len(s.Points); n >= history.FewestInLevel && s.Points[n-history.FewestInLevel].Time.After(g.settled) {
			g.settled = s.Points[n-history.FewestInLevel].Time
		}
	}
	var retired []string
	for _, s := range h.Series {
		if g.retired(s) {
			retired = append(retired, g.nameOf(s))
		} else {
			g.current = append(g.current, s)
		}
	}
	if len(retired) > 0 {
		g.notes = append(g.notes, "not gated, because they are no longer measured: "+joinFew(retired, "; "))
	}
	return g
}

func (g *historyGate) nameOf(s *HistorySeries) string { return s.Workload + " [" + s.Name + "]" }

// retired reports whether a series has paused for twice as long as it recently did, while another
// series went on.
func (g *historyGate) retired(s *HistorySeries) bool {
	last, pause := s.Points[len(s.Points)-1].Time, time.Duration(0)
	for i := max(1, len(s.Points)-stats.FewestForChanges); i < len(s.Points); i++ {
		pause = max(pause, s.Points[i].Time.Sub(s.Points[i-1].Time))
	}
	return last.Before(g.settled) && g.Until.Sub(last) > 2*pause
}

// newestRuns returns the runs of the newest point of each current series, and the runs without a
// result that no later point makes up for.
func (g *historyGate) newestRuns() map[int64]bool {
	ids := map[int64]bool{}
	for _, s := range g.current {
		for _, r := range s.Points[len(s.Points)-1].Runs {
			ids[r.ID] = true
		}
	}
	for _, r := range g.selected {
		if r.workload == nil && g.outstanding(r) {
			ids[r.ID] = true
		}
	}
	return ids
}

// outstanding reports whether a run without a result belongs to the newest attempt at its series.
func (g *historyGate) outstanding(r *Run) bool {
	matched := false
	for _, s := range g.current {
		last := s.Points[len(s.Points)-1]
		if r.Workload != s.Workload || r.Store != s.Store || !s.admits(r) {
			continue
		}
		matched = true
		if !r.StartedAt.Before(last.Time) || r.Experiment == last.setup.Experiment {
			return true
		}
	}
	return !matched && !r.StartedAt.Before(g.settled)
}

// admits reports whether a run without a result may have been meant for the series. Such a run may
// not know its version.
func (s *HistorySeries) admits(r *Run) bool {
	last := s.Points[len(s.Points)-1].setup
	differs := func(key string) bool { return r.Value(key) != last.Value(key) }
	return !slices.ContainsFunc(s.analysis.Keys, differs) && !slices.ContainsFunc(s.analysis.Concurrent, func(key string) bool {
		return (key == selection.LabelPrefix+selection.SetupLabel || strings.HasPrefix(key, selection.OptionPrefix)) && differs(key)
	})
}

// lineTest is a threshold on one line.
type lineTest struct {
	line      *HistoryLine
	threshold Threshold
}

// tests returns the tests of all thresholds, and the thresholds that name no line.
func (g *historyGate) tests() (tests []lineTest, idle []Threshold) {
	named := map[Threshold]bool{}
	for _, s := range g.current {
		for _, l := range s.Lines {
			if !slices.ContainsFunc(l.rows[s.lastBreak():], func(rows []*Row) bool { return len(rows) > 0 }) {
				continue // only an earlier version of the workload has this part
			}
			implied := l.Metric.Name == errorRate && slices.ContainsFunc(l.rows[max(0, len(l.rows)-history.FewestInLevel):], anyFailed)
			for _, t := range g.criteria.Thresholds {
				if t.metric == l.Metric.Name && t.covers(l.Part) {
					tests, named[t] = append(tests, lineTest{l, t}), true
					implied = implied && math.Signbit(t.share)
				}
			}
			if implied {
				tests = append(tests, lineTest{l, defaultErrorRate})
			}
		}
	}
	return tests, slices.DeleteFunc(slices.Clone(g.criteria.Thresholds), func(t Threshold) bool { return named[t] })
}

// countShared counts the tests that share the gate's error rate. New failures do not: see
// [thresholdTest.shares].
func countShared(tests []lineTest) (n int) {
	for _, t := range tests {
		rows := t.line.rows[t.line.Series.lastBreak():]
		if !t.threshold.implied || slices.ContainsFunc(rows[:min(len(rows), history.FewestInLevel)], anyFailed) {
			n++
		}
	}
	return n
}

// lastBreak returns the first point on the current machine and workload version.
func (s *HistorySeries) lastBreak() int {
	if len(s.analysis.Breaks) == 0 {
		return 0
	}
	return s.analysis.Breaks[len(s.analysis.Breaks)-1]
}

func anyFailed(rows []*Row) bool { return countFailures(rows).failed > 0 }

// verdict judges the history. `newest` compares the runs of [historyGate.newestRuns].
func (g *historyGate) verdict(newest *Comparison, corrupt []corruptRun) *FinalVerdict {
	h := g.History
	h.Attempts = g.attempts(newest, corrupt)
	v := &FinalVerdict{Obstacles: h.Attempts.Obstacles()}
	tests, idle := g.tests()
	level := gate.Level(countShared(tests))
	tally, unjudged := h.Attempts.tally(), map[string][]string{}
	tally.FailOnInconclusive = g.criteria.FailOnInconclusive
	var reasons []string
	for _, t := range tests {
		evidence, shift := g.evidence(t, level)
		d := gate.Judge(evidence)
		tally.Results = append(tally.Results, d)
		switch d.Status {
		case gate.NotJudged:
			reason := t.threshold.String() + ": " + d.Reason
			if unjudged[reason] == nil {
				reasons = append(reasons, reason)
			}
			unjudged[reason] = append(unjudged[reason], g.resultOf(t.line))
		case gate.Regressed:
			v.Regressions = append(v.Regressions, g.describe(t, shift, level))
		case gate.Inconclusive:
			if shift == nil {
				continue
			}
			if shift.Step.P <= level && t.towards(shift) {
				v.Suspects = append(v.Suspects, g.describe(t, shift, level))
			}
			if t.threshold.limit().FarExceededBy(t.change(shift)) {
				v.FarBeyond = append(v.FarBeyond, g.describe(t, shift, level))
			}
		}
	}
	for _, reason := range reasons {
		v.Obstacles = append(v.Obstacles, fmt.Sprintf("not judged: %s: %s", reason, joinFew(unjudged[reason], "; ")))
	}
	for _, t := range idle {
		d := gate.Judge(gate.Evidence{Missing: "no current series has this result"})
		tally.Results = append(tally.Results, d)
		v.Obstacles = append(v.Obstacles, fmt.Sprintf("not judged: %s: %s", t, d.Reason))
	}
	v.conclude(tally, finding.Verdict{Suspects: len(v.Suspects)})
	v.Summary = "No result could be judged."
	regressed, passed, inconclusive := tally.Count(gate.Regressed), tally.Count(gate.Passed), tally.Count(gate.Inconclusive)
	if judged := regressed + passed + inconclusive; judged > 0 {
		v.Summary = fmt.Sprintf("Of %s, %d regressed, %d stayed within the threshold and %d had an interval that includes it.",
			format.Count(judged, "gated result"), regressed, passed, inconclusive)
	}
	for _, d := range tally.Results {
		v.noteRemedies(d.Remedy)
	}
	v.Notes = append(v.Notes, slices.Compact(slices.Sorted(slices.Values(g.notes)))...)
	h.Unaccepted = slices.Compact(slices.Sorted(slices.Values(h.Unaccepted)))
	return v
}

// attempts counts the newest runs without a result. Unlike in a comparison, an unfinished run
// counts, because the gate would otherwise judge the night before.
func (g *historyGate) attempts(newest *Comparison, corrupt []corruptRun) Attempts {
	type slot struct {
		experiment int64
		position   int
	}
	a, ended, oldest := newest.Attempts(0), map[slot]bool{}, int64(math.MaxInt64)
	for _, r := range newest.selected {
		g.newest[r.ID], oldest = r, min(oldest, r.ID)
		if r.State == record.Complete || r.State == record.Failed {
			ended[slot{r.Experiment, r.Position}] = true
		}
	}
	for _, r := range newest.selected {
		if at := (slot{r.Experiment, r.Position}); !ended[at] && !r.cancelled {
			ended[at] = true
			a.Missing++
		}
	}
	for _, r := range corrupt {
		if r.id >= oldest-1 {
			a.Missing++
		}
	}
	return a
}

func (g *historyGate) resultOf(l *HistoryLine) string {
	return g.analysis.Subject(l.analysis) + nameIf(len(g.Series) > 1, " in ["+l.Series.Name+"]")
}

// describe states a gated shift with the gate's interval and the cause.
func (g *historyGate) describe(t lineTest, s *history.Shift, level float64) string {
	corrected := *s
	corrected.Low, corrected.High = s.Interval(level)
	cause := history.CauseOf(s.Line.Series.CausesIn(s.At, s.At))
	if s.Change != nil && s.Change.Effects[0].Typical.Line.Series == s.Line.Series {
		cause = s.Change.Cause
	}
	return fmt.Sprintf("%s %s (%s) in %s since %s; %s (%s)", g.resultOf(t.line), s.Movement(), corrected.Confidence(1-level),
		format.Count(s.Until-s.At, "result"), g.Date(s.Line.Series.Points[s.At].Time), cause, t.threshold)
}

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
