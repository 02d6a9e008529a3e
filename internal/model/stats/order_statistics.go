package stats

import "math"

// ordered is an implicit set of numbers, defined by a function that splits it at a threshold. It
// finds order statistics without listing the set, which can be large: a thousand values have
// half a million pairwise averages.
type ordered struct {
	n         int
	low, high float64 // bounds of the set
	splitAt   func(t float64) split
}

// split describes a set at a threshold.
type split struct {
	count        int     // of the numbers at or below the threshold
	below, above float64 // the largest of those, and the smallest of the others
}

func emptySplit() split { return split{below: math.Inf(-1), above: math.Inf(1)} }

func (s *split) seeBelow(v float64) {
	if v > s.below {
		s.below = v
	}
}

func (s *split) seeAbove(v float64) {
	if v < s.above {
		s.above = v
	}
}

// at returns the k-th smallest number, counting from 1. It narrows a range around that number by
// the secant method, which needs about ten splits. Where that fails, it bisects.
func (o ordered) at(k int) float64 {
	const maxSecants = 20
	low, high := o.low, o.high
	t, count := [2]float64{low, high}, [2]int{0, o.n} // of the last two splits
	for step := 0; low < high; step++ {
		next := t[1] + (t[1]-t[0])*(float64(k-count[1])-0.5)/float64(count[1]-count[0])
		if step >= maxSecants {
			next = number(position(low) + (position(high)-position(low))/2)
		} else if !(next >= low && next < high) {
			next = low/2 + high/2
		}
		if !(next >= low && next < high) {
			next = low
		}
		s := o.splitAt(next)
		switch {
		case s.count == k:
			return s.below
		case s.count == k-1:
			return min(s.above, high)
		case s.count > k:
			high = s.below
		default:
			low = min(s.above, high)
		}
		t, count = [2]float64{t[1], next}, [2]int{count[1], s.count}
	}
	return low
}

func (o ordered) median() float64 {
	lower := o.at((o.n + 1) / 2)
	if o.n%2 == 1 {
		return lower
	}
	return lower/2 + o.at(o.n/2+1)/2
}

// position maps a float64 to a uint64 with the same ordering. The function [number] is its
// inverse.
func position(v float64) uint64 {
	bits := math.Float64bits(v)
	if v < 0 {
		return ^bits
	}
	return bits | 1<<63
}

func number(position uint64) float64 {
	if position < 1<<63 {
		return math.Float64frombits(^position)
	}
	return math.Float64frombits(position &^ (1 << 63))
}

// averages returns the Walsh (1949) averages of sorted values: the means of all pairs,
// including each value with itself.
func averages(sorted []float64) ordered {
	n := len(sorted)
	return ordered{n: n * (n + 1) / 2, low: sorted[0], high: sorted[n-1], splitAt: func(t float64) split {
		s, j := emptySplit(), n-1
		for i, v := range sorted {
			for j >= i && v/2+sorted[j]/2 > t {
				j--
			}
			if next := max(j+1, i); next < n {
				s.seeAbove(v/2 + sorted[next]/2)
			}
			if j < i {
				break
			}
			s.seeBelow(v/2 + sorted[j]/2)
			s.count += j - i + 1
		}
		return s
	}}
}

// differences returns all pairwise differences b[j]-a[i]. Both slices must be sorted.
func differences(a, b []float64) ordered {
	return ordered{n: len(a) * len(b), low: b[0] - a[len(a)-1], high: b[len(b)-1] - a[0], splitAt: func(t float64) split {
		s, i := emptySplit(), 0
		for _, v := range b {
			for i < len(a) && v-a[i] > t {
				i++
			}
			if i > 0 {
				s.seeAbove(v - a[i-1])
			}
			if i < len(a) {
				s.seeBelow(v - a[i])
			}
			s.count += len(a) - i
		}
		return s
	}}
}

// distances returns the distances between all pairs of values within each sorted group.
func distances(groups ...[]float64) ordered {
	pairs, widest := 0, 0.0
	for _, g := range groups {
		if len(g) > 1 {
			pairs += len(g) * (len(g) - 1) / 2
			widest = max(widest, g[len(g)-1]-g[0])
		}
	}
	return ordered{n: pairs, high: widest, splitAt: func(t float64) split {
		s := emptySplit()
		for _, g := range groups {
			i := 0
			for j, v := range g {
				for v-g[i] > t {
					i++
				}
				if i > 0 {
					s.seeAbove(v - g[i-1])
				}
				if i < j {
					s.seeBelow(v - g[i])
				}
				s.count += j - i
			}
		}
		return s
	}}
}
