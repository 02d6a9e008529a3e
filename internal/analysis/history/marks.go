package history

import (
	"math"
	"slices"
	"sync"
	"time"
)

// Mark proposes the date of a change. It comes from a comparison with other stores, which needs fewer results than the search.
type Mark struct {
	Earlier, Run int64   // a run at the old level, and the first run that differs
	Disturbed    []int64 // runs of both levels during which all stores were unusually slow or fast
	Metric       string
	Part         Part    // without an operation, it covers each operation of a mix
	Size         float64 // as a logarithm
	Worse        bool
	Relative     bool // the store did not follow the others, and Size is its distance from them

	Shift *Shift // set by Analyze if a shift accounts for the mark
}

// addMarks turns marks into shifts, and returns those.
func (h *History) addMarks() (added []*Shift) {
	for _, series := range h.Series {
		points := map[int64]int{}
		for at := 0; len(h.Marks) > 0 && at < len(series.Points); at++ {
			for _, r := range series.Points[at].Runs {
				points[r.ID] = at
			}
		}
		for _, l := range series.Lines {
			for _, m := range h.Marks {
				if points[m.Run] > 0 && !l.Fixed && m.Metric == l.Metric.Name && m.Part.overlaps(l.Part) {
					l.addMark(m, points)
				}
			}
			added = append(added, l.confirmMarks()...)
			l.findOutliers()
		}
	}
	return added
}

func (p Part) overlaps(other Part) bool {
	agree := func(a, b string) bool { return a == b || a == "" || b == "" }
	return p.Phase == other.Phase && agree(p.Group, other.Group) && agree(p.Op, other.Op)
}

// addMark adds a shift, unless the search has found the change or an outlier explains the mark. `points` locates runs.
func (l *Line) addMark(m *Mark, points map[int64]int) {
	at := points[m.Run]
	s := &Shift{Line: l, At: at, earliest: min(points[m.Earlier]+1, at), latest: at, mark: m}
	for _, found := range l.Shifts {
		isNear := found.At > s.earliest-FewestInLevel && found.At < at+FewestInLevel
		if found.At == at || found.mark == nil && isNear && found.rose() == (m.Size > 0) {
			m.Shift = found
			return
		}
	}
	for _, point := range []int{at, s.earliest - 1} {
		outlier := l.outlierAt(point)
		if outlier != nil && 2*outlier.size() > math.Abs(m.Size) {
			l.outliers = append(l.outliers, outlier)
			return
		}
	}
	if !s.canMoveTo(at) {
		return
	}
	for _, run := range m.Disturbed {
		point, has := points[run]
		if has && !l.Relative {
			s.skipped = append(s.skipped, l.Series.Points[point].Time)
		}
	}
	i, _ := l.Find(at)
	l.Shifts = slices.Insert(l.Shifts, i, s)
	s.preferEvent()
}

// confirmMarks drops the marked shifts that the line's own levels do not bear out, and returns the others.
func (l *Line) confirmMarks() (kept []*Shift) {
	for i, s := range l.Shifts {
		if s.mark == nil {
			continue
		}
		s.measure()
		if !s.leftOthers() && (s.rose() != (s.mark.Size > 0) || 2*s.size() < math.Abs(s.mark.Size)) {
			l.Shifts = slices.Delete(l.Shifts, i, i+1)
			return l.confirmMarks() // the adjacent levels have grown
		}
		s.mark.Shift = s
		kept = append(kept, s)
	}
	return kept
}

// addDepartures adds the lines whose newest results left their level on the date of a marked change.
func (h *History) addDepartures(g *shiftGroup) {
	if !slices.ContainsFunc(h.Marks, func(m *Mark) bool { return slices.Contains(g.shifts, m.Shift) }) {
		return
	}
	for _, l := range h.lines() {
		at, found := g.pointIn(l.Series)
		if !found || l.Fixed || l.driftsAt(at) || len(l.Values)-at >= FewestInLevel {
			continue
		}
		if s := l.Departure(h.level, h.Margin); s != nil && s.At == at {
			l.Shifts = append(l.Shifts, s)
			g.add(s)
		}
	}
}

// leftOthers reports whether the shift is listed because the other stores moved without it, whatever its own size.
func (s *Shift) leftOthers() bool { return s.mark != nil && s.mark.Relative && !s.Line.Relative }

// outlierAt returns the deviation of a single result after which the line returns to its level, with nothing recorded, or nil.
func (l *Line) outlierAt(at int) *Shift {
	before, after := l.neighbour(at, -1), l.neighbour(at, 1)
	level := math.Sqrt(before * after)
	returns := 2*math.Abs(math.Log(after/before)) < math.Abs(math.Log(l.Values[at]/level))
	isRecorded := func(e Event) bool { return !e.Routine || !l.Searched && e.Kind != EventLabel }
	if !returns || slices.ContainsFunc(l.Series.eventsIn(at, at+1), isRecorded) {
		return nil
	}
	s := &Shift{Line: l, At: at}
	s.setLevels(level, l.Values[at])
	return s
}

// neighbour returns the nearest known value in a direction, or NaN.
func (l *Line) neighbour(at, direction int) float64 {
	for at += direction; at >= 0 && at < len(l.Values); at += direction {
		if !math.IsNaN(l.Values[at]) {
			return l.Values[at]
		}
	}
	return math.NaN()
}

// findOutliers adds the outliers without a mark: those of old results, and those that all stores share.
func (l *Line) findOutliers() {
	const leastSize, leastSteps = 0.2, 6
	noise := sync.OnceValue(func() *trend { return trendOf(l) })
	for at := 1; l.Searched && l.Listed() && at < len(l.Values); at++ {
		if math.IsNaN(l.Values[at]) || math.Abs(l.Values[at]/l.Values[at-1]-1) < leastSize || noise() == nil {
			continue
		}
		s := l.outlierAt(at)
		if s != nil && s.size() > leastSteps*noise().step {
			l.outliers = append(l.outliers, s)
		}
	}
}

// In returns the movement of a line's measured values between the dates of the shift. Its levels are NaN if they are unknown.
func (s *Shift) In(l *Line) *Shift {
	point := func(at int) int {
		if at >= len(s.Line.Values) {
			return len(l.Values)
		}
		i, _ := l.Series.PointAt(s.Line.Series.Points[at].Time)
		return i
	}
	oldEnd, newStart := s.sides()
	from, until := point(s.From), point(s.Until)
	if s.End == 0 && l != s.Line { // the line's other changes have other dates
		first, last := l.around(point(s.At))
		from, until = max(from, first), min(until, last)
	}
	if l == s.Line && s.isTotal() && !l.Relative {
		return s
	}
	for _, own := range l.Shifts {
		if own.Change != nil && own.Change == s.Change && !l.Relative && !s.isTotal() {
			return own
		}
	}
	moved := &Shift{Line: l, At: point(s.At)}
	moved.setLevels(l.typical(from, point(oldEnd), s.skipped), l.typical(point(newStart), until, s.skipped))
	return moved
}

// SharesDates reports whether two shifts are a part of one change, or compare the results of the same two sessions.
func (s *Shift) SharesDates(other *Shift) bool {
	apart := func(own, theirs int) time.Duration {
		return s.Line.Series.Points[own].Time.Sub(other.Line.Series.Points[theirs].Time).Abs()
	}
	return s.Change != nil && s.Change == other.Change || apart(s.From, other.From) < sessionGap && apart(s.End, other.End) < sessionGap
}

// sides returns the end of the points before the shift, and the start of those after it. A drift lends a few to each side.
func (s *Shift) sides() (oldEnd, newStart int) {
	if s.End == 0 || s.Rate == 0 {
		return s.At, max(s.At, s.End)
	}
	return max(s.At, s.From+FewestInLevel), min(s.End, s.Until-FewestInLevel)
}

// typical returns the median of the measured values in [from, until), without those of some times, or NaN.
func (l *Line) typical(from, until int, skipped []time.Time) float64 {
	var values []float64
	for at := from; at < until; at++ {
		if !math.IsNaN(l.Measured[at]) && !slices.ContainsFunc(skipped, l.Series.Points[at].Time.Equal) {
			values = append(values, l.Measured[at])
		}
	}
	if values == nil {
		return math.NaN()
	}
	return median(values)
}
