package chart

import (
	"math"
	"slices"
)

// span is the range of some values and of their intervals.
type span struct {
	low, high float64 // the smallest and largest value
	min, max  float64 // the same, including intervals
	above     float64 // the smallest positive value
	floor     float64 // the same, including intervals
	empty     bool
}

var nothing = span{low: math.Inf(1), high: math.Inf(-1), min: math.Inf(1), max: math.Inf(-1), above: math.Inf(1), floor: math.Inf(1), empty: true}

func (s span) and(more span) span {
	return span{
		min(s.low, more.low), max(s.high, more.high), min(s.min, more.min), max(s.max, more.max),
		min(s.above, more.above), min(s.floor, more.floor), s.empty && more.empty,
	}
}

// with extends the span to include a value and its interval.
func (s span) with(low, value, high float64) span {
	s.empty = false
	s.low, s.high = min(s.low, value), max(s.high, value)
	if value > 0 {
		s.above = min(s.above, value)
	}
	return s.reaching(low).reaching(value).reaching(high)
}

// reaching extends the span's interval range to include x, and leaves its value range
// unchanged.
func (s span) reaching(x float64) span {
	s.min, s.max = min(s.min, x), max(s.max, x)
	if x > 0 {
		s.floor = min(s.floor, x)
	}
	return s
}

// Intervals are clipped at these distances from the values, so that one wide interval cannot
// squash the data.
const (
	beyond    = 1.5 // linear axis: a multiple of the largest absolute value
	beyondLog = 10  // logarithmic axis: this factor above the largest value and below the smallest
)

// within returns the axis range that the span needs.
func (s span) within(log bool) (low, high float64) {
	switch {
	case s.empty:
		return 0, 0
	case log && s.high > 0:
		return max(s.floor, s.above/beyondLog), min(s.max, s.high*beyondLog)
	}
	reach := beyond * max(math.Abs(s.low), math.Abs(s.high))
	return max(s.min, -reach), min(s.max, reach)
}

func (es Estimates) span() span {
	s := nothing
	for _, e := range slices.Concat(es...) {
		switch {
		case e.N == 0, endless(e):
		case e.Known():
			s = s.with(e.Low, e.Value, e.High)
		default:
			s = s.with(e.Value, e.Value, e.Value)
		}
	}
	return s
}
