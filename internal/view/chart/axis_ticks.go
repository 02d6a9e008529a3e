package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
)

// scale maps values to heights.
type scale struct {
	low, high float64
	log       bool
	ticks     []float64
}

// newScale returns a scale that covers the range from `low` to `high`. It has about the
// given number of ticks, at 1, 2 or 5 times a power of ten. A linear scale always includes
// zero.
func newScale(low, high float64, log bool, ticks int) scale {
	if log {
		return logScale(low, high, ticks)
	}
	low, high = min(low, 0), max(high, 0)
	if low == high {
		high = 1
	}
	step := niceStep((high - low) / float64(max(ticks, 1)))
	s := scale{}
	for i := math.Floor(low/step + 1e-9); ; i++ {
		tick := i*step + 0 // turns -0 into 0
		s.ticks = append(s.ticks, tick)
		if tick >= high {
			s.low, s.high = s.ticks[0], tick
			return s
		}
	}
}

// trimmed ends a linear scale just above the highest value if its last tick is far above it.
func (s scale) trimmed(high float64) scale {
	const minFilled, margin, fewestTicks = 0.7, 1.1, 2
	if s.log || s.low != 0 || high <= 0 || high >= minFilled*s.high || len(s.ticks) <= fewestTicks {
		return s
	}
	s.high, s.ticks = margin*high, s.ticks[:len(s.ticks)-1]
	return s
}

// sizeScale returns a linear scale of bytes whose ticks are round in a binary unit.
func sizeScale(low, high float64, ticks int) scale {
	unit := 1.0
	for _, m := range multiplesOf[Bytes] {
		if high >= 0.75*m.size {
			unit = m.size
		}
	}
	s := newScale(low/unit, high/unit, false, ticks)
	s.low, s.high = s.low*unit, s.high*unit
	for i := range s.ticks {
		s.ticks[i] *= unit
	}
	return s
}

// fixedScale returns a scale that starts exactly at `low` and ends exactly at `high`, with
// ticks at round values.
func fixedScale(low, high float64, log bool, ticks int) scale {
	s := scale{low: low, high: high, log: log}
	s.ticks = s.round(max(ticks, 2))
	if len(s.ticks) < 2 {
		s.ticks = []float64{low, high}
	}
	return s
}

// niceStep rounds x up to 1, 2 or 5 times a power of ten.
func niceStep(x float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(x)))
	for _, m := range []float64{1, 2, 5, 10} {
		if step := m * power; step >= x*(1-1e-9) {
			return step
		}
	}
	return 10 * power
}

// logScale returns a logarithmic scale with ticks at 1, 2 and 5 times powers of ten. If
// that gives too many ticks, it uses only powers of ten, or only every nth power.
func logScale(low, high float64, ticks int) scale {
	first := math.Pow(10, math.Floor(math.Log10(low)+1e-9))
	last := math.Pow(10, math.Ceil(math.Log10(high)-1e-9))
	if last <= first {
		last = first * 10
	}
	var powers, fine []float64
	for power := first; power <= last*(1+1e-9); power *= 10 {
		powers = append(powers, power)
		for _, m := range []float64{1, 2, 5} {
			if tick := m * power; tick <= last*(1+1e-9) {
				fine = append(fine, tick)
			}
		}
	}
	for len(fine) > 2 && fine[1] <= low { // trim empty space beyond the values
		fine = fine[1:]
	}
	for len(fine) > 2 && fine[len(fine)-2] >= high {
		fine = fine[:len(fine)-1]
	}
	s := scale{log: true, ticks: fine, low: fine[0], high: fine[len(fine)-1]}
	if len(fine) <= ticks+2 {
		return s
	}
	powers = slices.DeleteFunc(powers, func(x float64) bool { return x < s.low*(1-1e-9) || x > s.high*(1+1e-9) })
	if len(powers) < 2 { // a single tick does not convey the scale, so label both ends too
		s.ticks = slices.Compact(slices.Concat([]float64{s.low}, powers, []float64{s.high}))
		return s
	}
	s.ticks = powers
	for n := 2; len(s.ticks) > ticks+2; n++ {
		s.ticks = every(n, powers)
	}
	return s
}

// round returns round values within the scale. It aims for at most n values.
func (s scale) round(n int) []float64 {
	var values []float64
	if s.log {
		values = slices.DeleteFunc(logScale(s.low, s.high, n).ticks, func(x float64) bool {
			return x < s.low*(1-1e-9) || x > s.high*(1+1e-9)
		})
		for len(values) > n {
			values = every(2, values)
		}
		if len(values) > 1 {
			return values
		}
		values = nil // a logarithmic scale this short is nearly linear
	}
	step := niceStep((s.high - s.low) / float64(n))
	for i := math.Ceil(s.low/step - 1e-9); i*step <= s.high+step*1e-9; i++ {
		values = append(values, i*step+0) // adding 0 turns -0 into 0
	}
	return values
}

// spaced returns the ticks. If any two would be less than `room` apart, it returns only
// the first and the last.
func (s scale) spaced(height, room vg.Length) []float64 {
	for i := range len(s.ticks) - 1 {
		if s.at(s.ticks[i+1], 0, height)-s.at(s.ticks[i], 0, height) < room {
			return []float64{s.ticks[0], s.ticks[len(s.ticks)-1]}
		}
	}
	return s.ticks
}

// at maps a value to a coordinate between bottom and top, clamping it to that range.
func (s scale) at(v float64, bottom, top vg.Length) vg.Length {
	return bottom + vg.Length(min(max(s.share(v), 0), 1))*(top-bottom)
}

// share returns a value's position on the scale: 0 at the low end and 1 at the high end,
// unclamped.
func (s scale) share(v float64) float64 {
	if s.log {
		const minFactor = 1e-9 // stands in for values that have no logarithm
		return math.Log(max(v/s.low, minFactor)) / math.Log(s.high/s.low)
	}
	return (v - s.low) / (s.high - s.low)
}
