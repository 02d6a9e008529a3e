package stats

import "math"

// ordered is an implicit set of numbers, defined by a function that counts the numbers at
// or below a threshold. It finds order statistics without listing the set, which can be
// large: a thousand values have half a million pairwise averages.
type ordered struct {
	n         int
	low, high float64 // bounds of the set
	notAbove  func(t float64) int
}

// at returns the k-th smallest number, counting from 1, by binary search over all float64
// values.
func (o ordered) at(k int) float64 {
	low, high := position(o.low), position(o.high)
	for low < high {
		middle := low + (high-low)/2
		if o.notAbove(number(middle)) >= k {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return number(low)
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
	return ordered{n: n * (n + 1) / 2, low: sorted[0], high: sorted[n-1], notAbove: func(t float64) int {
		count, j := 0, n-1
		for i, v := range sorted {
			for j >= i && v/2+sorted[j]/2 > t {
				j--
			}
			if j < i {
				break
			}
			count += j - i + 1
		}
		return count
	}}
}

// differences returns all pairwise differences b[j]-a[i]. Both slices must be sorted.
func differences(a, b []float64) ordered {
	return ordered{n: len(a) * len(b), low: b[0] - a[len(a)-1], high: b[len(b)-1] - a[0], notAbove: func(t float64) int {
		count, i := 0, 0
		for _, v := range b {
			for i < len(a) && v-a[i] > t {
				i++
			}
			count += len(a) - i
		}
		return count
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
	return ordered{n: pairs, high: widest, notAbove: func(t float64) int {
		count := 0
		for _, g := range groups {
			i := 0
			for j, v := range g {
				for v-g[i] > t {
					i++
				}
				count += j - i
			}
		}
		return count
	}}
}
