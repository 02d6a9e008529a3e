package history

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Shift is a change of level in one line. The level before it covers the points [From, At),
// and the level after it [At, Until).
type Shift struct {
	Line            *Line
	From, At, Until int
	Before, After   float64 // the levels, in the metric's unit
	// Effect is the relative change, with the 95 % confidence interval from Low to High. For a
	// metric that is a fraction, all three are absolute differences.
	Effect, Low, High float64
	Worse             bool
	// A drift moves from Before to After at the points from At to End, by the fraction Rate at each
	// result. End is 0 for a step.
	End      int
	Rate     float64
	Undone   int     // the point from which the line is back at the old level or beyond it, or 0
	Change   *Change // nil if the shift is below the margin
	Recovers *Shift  // the listed regression to whose earlier level this shift returns, or nil

	earliest, latest int // the points at which the new level may have begun
	Step             stats.Step
	undoer           *Shift   // the shift at Undone
	steps            []*Shift // those that a total adds up
	found            finder
	controlled       controlled  // set if only the test against controls found the shift
	skipped          []time.Time // of the results that its levels omit; see stepTest.levelsOf
}

// finder says what found a shift.
type finder int

const (
	bySearch finder = iota // only the search for change points
	byBoth
	byControls // only the test against controls
)

// FewestInLevel is the number of results that make a level.
const FewestInLevel = stats.FewestForChanges / 2

func (h *History) detect() (shifts []*Shift) {
	lines := h.lines()
	sequences := make([]stats.Sequence, len(lines))
	for i, l := range lines {
		sequences[i] = stats.Sequence{Values: l.Values, Breaks: l.Series.Breaks}
	}
	var found []stats.Segments
	found, h.level = stats.SegmentTogether(sequences)
	for i, l := range lines {
		l.Segments = found[i]
		l.findShifts(h.level)
		l.findDrifts(usualDrift)
		shifts = append(shifts, l.Shifts...)
	}
	return shifts
}

// findShifts sets the shifts at the line's change points, and tests its breaks.
func (l *Line) findShifts(level float64) {
	s, start := l.Series, 0
	for _, end := range append(slices.Clone(s.Breaks), len(l.Values)) {
		l.Searched = l.Searched || l.Segments.Known(start, end) >= stats.FewestForChanges
		start = end
	}
	if l.Fixed {
		return
	}
	for _, at := range l.Segments.Cuts {
		l.Shifts = append(l.Shifts, &Shift{Line: l, At: at, earliest: at, latest: at})
	}
	for _, shift := range l.Shifts {
		shift.measure()
		shift.earliest, shift.latest = l.Segments.Plausible(shift.From, shift.At, shift.Until)
		shift.preferEvent()
	}
	for _, at := range s.Breaks {
		l.addShift(at, level/float64(len(s.Breaks)))
	}
}

// around returns the bounds of the levels on both sides of a point, whether or not a level
// begins there.
func (l *Line) around(at int) (from, until int) {
	until = len(l.Values)
	i, is := slices.BinarySearch(l.Series.Breaks, at)
	if i > 0 {
		from = l.Series.Breaks[i-1]
	}
	if is {
		i++
	}
	if i < len(l.Series.Breaks) {
		until = l.Series.Breaks[i]
	}
	i, is = l.Find(at)
	if i > 0 {
		from = max(from, l.Shifts[i-1].At)
	}
	if is {
		i++
	}
	if i < len(l.Shifts) {
		until = min(until, l.Shifts[i].At)
	}
	return from, until
}

// Find returns the index of the first shift at or after a point, and whether it is at the point.
func (l *Line) Find(at int) (int, bool) {
	return slices.BinarySearchFunc(l.Shifts, at, func(s *Shift, at int) int { return s.At - at })
}

// addShift adds and returns a shift at a given point, if the levels on both sides differ significantly.
func (l *Line) addShift(at int, level float64) *Shift {
	from, until := l.around(at)
	i, exists := l.Find(at)
	if exists || l.Fixed || l.driftsAt(at) || min(l.Segments.Known(from, at), l.Segments.Known(at, until)) < FewestInLevel {
		return nil
	}
	shift := l.Between(from, at, until)
	if shift.Step.P > level {
		return nil
	}
	l.Shifts = slices.Insert(l.Shifts, i, shift)
	return shift
}

// Between compares the points [from, at) with [at, until). It sets no interval.
func (l *Line) Between(from, at, until int) *Shift {
	s := &Shift{Line: l, At: at, earliest: at, latest: at}
	s.compare(from, until)
	return s
}

// measure compares the levels on both sides of the shift, as far as they now extend.
func (s *Shift) measure() { s.compare(s.Line.around(s.At)) }

func (s *Shift) compare(from, until int) {
	s.From, s.Until, s.Step = from, until, s.Line.Segments.Step(from, s.At, until)
	s.setLevels(s.Step.Before, s.Step.After)
	if s.Line.Metric.Unit != metric.Fraction {
		s.Effect = s.Step.Effect()
	}
	if s.skipped != nil {
		before, after := s.Line.typical(from, s.At, s.skipped), s.Line.typical(s.At, until, s.skipped)
		if !math.IsNaN(before + after) {
			s.setLevels(before, after)
		}
	}
	if s.leftOthers() {
		s.Worse = s.fellBehind()
	}
}

func (s *Shift) setLevels(before, after float64) {
	s.Before, s.After = before, after
	s.Effect = after/before - 1
	if s.Line.Metric.Unit == metric.Fraction || before == after {
		s.Effect = s.After - s.Before
	}
	s.Worse = s.Line.Metric.Better == metric.Higher && s.After < s.Before || s.Line.Metric.Better == metric.Lower && s.After > s.Before
}

// Interval returns the confidence interval of the effect at a significance level.
func (s *Shift) Interval(level float64) (low, high float64) {
	if s.Line.Metric.Unit == metric.Fraction {
		return s.Step.AbsoluteInterval(level)
	}
	return s.Step.Interval(level)
}

// Exceeds reports whether the shift is at least as large as a margin. A fraction has its own margin.
func (s *Shift) Exceeds(margin float64) bool {
	if s.Line.Metric.Unit == metric.Fraction {
		margin = s.Line.Metric.AbsoluteMargin
	}
	return math.Abs(s.Effect) >= margin || s.leftOthers() && math.Abs(math.Expm1(s.controlled.size)) >= margin
}

// canMoveTo reports whether both levels would keep a value if the shift were at another point.
func (s *Shift) canMoveTo(at int) bool {
	from, until := s.Line.around(s.At)
	return from < at && at < until && !s.Line.driftsAt(at) && s.Line.Segments.Known(from, at) > 0 && s.Line.Segments.Known(at, until) > 0
}

// moveTo moves the shift to another point, if it can.
func (s *Shift) moveTo(at int) {
	if s.canMoveTo(at) {
		s.At = at
		s.earliest = min(s.earliest, at)
		s.latest = max(s.latest, at)
	}
}

// preferEvent moves the shift to the nearest point at which something rare happened, if the values
// allow that.
func (s *Shift) preferEvent() {
	distance := func(at int) int { return max(at-s.At, s.At-at) }
	best := -1
	for _, e := range s.Line.Series.eventsIn(s.earliest, s.latest) {
		if !e.Routine && (best < 0 || distance(e.At) < distance(best)) {
			best = e.At
		}
	}
	if best >= 0 {
		s.moveTo(best)
	}
}

// finish computes the final sizes of the line's shifts, and looks for a change in its newest
// results.
func (l *Line) finish(level, margin float64) {
	for _, s := range l.Shifts {
		s.measure()
		s.Low, s.High = s.Interval(1 - stats.Confidence)
		if s.skipped != nil || min(l.Segments.Known(s.From, s.At), l.Segments.Known(s.At, s.Until)) < FewestInLevel {
			s.Low, s.High = math.NaN(), math.NaN()
		}
	}
	if !l.Fixed && l.Searched {
		l.recent = l.Departure(level, margin)
	}
	if l.recent != nil && l.driftsAt(l.recent.At) && math.Abs(l.recent.After/l.drifts[len(l.drifts)-1].After-1) < 2*margin {
		l.recent = nil // the drift goes on
	}
	l.insertDrifts()
	for i, s := range l.Shifts {
		for _, next := range l.Shifts[i+1:] {
			nextBreak, _ := slices.BinarySearch(l.Series.Breaks, s.At+1)
			if nextBreak < len(l.Series.Breaks) && l.Series.Breaks[nextBreak] <= next.At {
				break // a shift under other conditions undoes nothing
			}
			if s.undoneBy(next, margin) {
				s.Undone = max(next.At, next.End)
				s.undoer = next
				if s.Worse && s.Exceeds(margin) && next.Recovers == nil && s.wentBack(margin) {
					next.Recovers = s
				}
				break
			}
		}
	}
}

// rangeOf returns the range of the known values, optionally without isolated outliers.
func rangeOf(values []float64, trimmed bool) (low, high float64) {
	low, high = math.Inf(1), math.Inf(-1)
	previous := math.NaN()
	for _, v := range values {
		if math.IsNaN(v) {
			continue
		}
		if !trimmed {
			previous = v
		}
		if !math.IsNaN(previous) {
			low, high = min(low, max(v, previous)), max(high, min(v, previous))
		}
		previous = v
	}
	return min(low, high), max(low, high)
}

// undoneBy reports whether a later shift returns to about the level before this one, or passes it.
func (s *Shift) undoneBy(next *Shift, margin float64) bool {
	remaining := next.After - s.Before // the part of the shift that is not undone
	if !s.rose() {
		remaining = -remaining
	}
	if s.found == byControls || next.found == byControls { // their levels can be too short for more precision
		remaining /= 2
	}
	tolerance := max(margin*math.Abs(s.Before), math.Abs(s.After-s.Before)/10)
	return !s.leftOthers() && next.rose() != s.rose() && remaining <= tolerance
}

// wentBack reports whether an undone shift was followed by a level near the earlier one, and not far beyond it.
func (s *Shift) wentBack(margin float64) bool {
	return math.Abs(s.undoer.After-s.Before) <= max(2*margin*math.Abs(s.Before), math.Abs(s.After-s.Before)/5)
}

// Departure returns the shift to the newest one to three results, if they all lie significantly
// outside the range of the level before them.
func (l *Line) Departure(level, margin float64) *Shift {
	n := len(l.Values)
	from, _ := l.around(n)
	for at := n - FewestInLevel + 1; at < n; at++ {
		if at <= from || l.Segments.Known(from, at) < FewestInLevel || l.Segments.Known(at, n) < n-at {
			continue
		}
		low, high := rangeOf(l.Values[from:at], n-at > 1)
		if slices.Min(l.Values[at:]) <= high && slices.Max(l.Values[at:]) >= low {
			continue
		}
		// An outlier must not carry an ordinary neighbour along.
		mildest := slices.Min(l.Values[at:])
		if mildest < low {
			mildest = slices.Max(l.Values[at:])
		}
		s := l.Between(from, at, n)
		allMovedHalfway := 2*math.Abs(mildest-s.Before) >= math.Abs(s.After-s.Before)
		if s.Step.P <= level && s.Exceeds(margin) && allMovedHalfway {
			s.Low, s.High = s.Interval(1 - stats.Confidence)
			return s
		}
	}
	return nil
}
