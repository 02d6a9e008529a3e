package stats

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// scale is the transformation applied before comparing values: the logarithm, which turns
// ratios into differences, or the identity if any value is not positive.
type scale struct {
	logarithmic bool
	base        float64 // denominator of relative differences on the linear scale
}

func scaleOf(a, b []Value) scale {
	unlogged := func(v Value) bool { return v.Value <= 0 }
	if !slices.ContainsFunc(a, unlogged) && !slices.ContainsFunc(b, unlogged) {
		return scale{logarithmic: true}
	}
	return scale{base: math.Abs(Summarize(numbers(a)).Value)}
}

func (s scale) of(v float64) float64 {
	if s.logarithmic {
		return math.Log(v)
	}
	return v
}

// unscaled is the inverse of s.of.
func (s scale) unscaled(v float64) float64 {
	if s.logarithmic {
		return math.Exp(v)
	}
	return v
}

// each transforms all values.
func (s scale) each(values []float64) []float64 {
	scaled := make([]float64, len(values))
	for i, v := range values {
		scaled[i] = s.of(v)
	}
	return scaled
}

// share converts a shift on the scale to a relative change.
func (s scale) share(shift float64) float64 {
	switch {
	case shift == 0:
		return 0
	case s.logarithmic:
		return math.Expm1(shift)
	default:
		return shift / s.base
	}
}

// interval returns the range of the shifts, as relative changes, after dropping `cut`
// shifts at each end.
func (s scale) interval(shifts ordered, cut int) (low, high float64) {
	if cut < 0 {
		return math.Inf(-1), math.Inf(1)
	}
	return s.share(shifts.at(cut + 1)), s.share(shifts.at(shifts.n - cut))
}

// withinBlocks returns the shift from A to B in each shared block. It returns nil unless
// more than half the blocks of the smaller group are shared.
func (s scale) withinBlocks(a, b []Value) []float64 {
	before, after := byBlock(a), byBlock(b)
	shifts := make([]float64, 0, min(len(before), len(after)))
	blocks := min(countBlocks(before), countBlocks(after))
	for len(before) > 0 && len(after) > 0 {
		switch x, y := before[0].Block, after[0].Block; {
		case x < y:
			before = before[1:]
		case x > y:
			after = after[1:]
		default:
			var from, to float64
			from, before = s.firstBlock(before)
			to, after = s.firstBlock(after)
			shifts = append(shifts, to-from)
		}
	}
	if 2*len(shifts) <= blocks {
		return nil
	}
	return shifts
}

// byBlock returns the values that have a block, ordered by block. It may return its argument.
func byBlock(values []Value) []Value {
	order := func(a, b Value) int { return cmp.Compare(a.Block, b.Block) }
	if !slices.IsSortedFunc(values, order) {
		values = slices.Clone(values)
		slices.SortStableFunc(values, order)
	}
	for len(values) > 0 && values[0].Block < 0 {
		values = values[1:]
	}
	return values
}

func countBlocks(sorted []Value) (n int) {
	for i, v := range sorted {
		if i == 0 || v.Block != sorted[i-1].Block {
			n++
		}
	}
	return n
}

// firstBlock returns the mean of the first block's transformed values, and the other values.
func (s scale) firstBlock(sorted []Value) (mean float64, rest []Value) {
	sum, n := 0.0, 0
	for ; n < len(sorted) && sorted[n].Block == sorted[0].Block; n++ {
		sum += s.of(sorted[n].Value)
	}
	return sum / float64(n), sorted[n:]
}

// measured returns the finite values. It may return its argument.
func measured(values []Value) []Value {
	unusable := func(v Value) bool { return !finite(v.Value) }
	if !slices.ContainsFunc(values, unusable) {
		return values
	}
	return moreslices.Filter(values, func(v Value) bool { return !unusable(v) })
}

func numbers(values []Value) []float64 {
	list := make([]float64, len(values))
	for i, v := range values {
		list[i] = v.Value
	}
	return list
}
