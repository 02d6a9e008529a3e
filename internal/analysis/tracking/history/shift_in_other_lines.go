package history

import (
	"math"
	"slices"
	"time"
)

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
