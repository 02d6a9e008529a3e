package stats

import (
	"math"
	"slices"
)

// Largest returns the largest of some repeats. It has no interval, because the next repeat can exceed it by any amount.
func Largest(values []float64) Estimate {
	if len(values) == 0 {
		return Estimate{}
	}
	largest := slices.Max(values)
	return Estimate{Value: largest, Low: math.Inf(-1), High: math.Inf(1), Min: slices.Min(values), Max: largest, N: len(values), Largest: len(values) > 1}
}

// OfLargest turns the difference of two groups into that of their largest values, which must be positive. The
// interval grows to contain the new effect. One extreme value can therefore prevent a verdict, but never make one.
func (d Difference) OfLargest(a, b float64) Difference {
	effect := b/a - 1
	if effect*d.Effect <= 0 { // the test was about the other direction
		d.P = 1
	}
	d.Effect = effect
	d.Low, d.High = min(d.Low, effect), max(d.High, effect)
	return d
}
