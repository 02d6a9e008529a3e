package stats

import (
	"math"
	"slices"
)

// scan returns the adjacent segments [start, at) and [at, until) whose means differ most
// significantly. It searches overlapping windows of every size (seeded binary segmentation)
// in O(n log n) time. A running median removes outliers first.
func (l *levels) scan(from, to int) (start, at, until int) {
	values := l.values[from:to]
	n := len(values)
	sums := make([]float64, n+1)
	for i := range values {
		var window [5]float64
		copy(window[:], values[min(max(i-2, 0), n-len(window)):])
		slices.Sort(window[:])
		sums[i+1] = sums[i] + window[2] - values[0]
	}
	greatest := -1.0
	for size := n; size >= 2*FewestForChanges; size /= 2 {
		for next := 0; next < n-size/2; next += size / 2 {
			first := min(next, n-size)
			mean := (sums[first+size] - sums[first]) / float64(size)
			for a := shortestLevel; a <= size-shortestLevel; a++ {
				excess := sums[first+a] - sums[first] - float64(a)*mean
				if score := excess * excess * float64(size) / float64(a*(size-a)); score > greatest {
					start = from + first
					at = from + first + a
					until = from + first + size
					greatest = score
				}
			}
		}
	}
	return start, at, until
}

// plausible is the loss, in variances, by which a position may exceed the best position and
// still be in the 99 % confidence set of a change point.
const plausible = 10.6

// locate returns the position in (from, to) that best separates the levels on both sides of a
// cut, and the range of positions that fit about as well. Unlike a cut, the position may leave a
// segment with fewer than [shortestLevel] values. An outlier counts no more than a value of the
// other level.
func (l *levels) locate(from, cut, to int) (best, earliest, latest int) {
	t := l.test(from, cut, to)
	a, b := float64(cut-from), float64(to-cut)
	variance := t.deviation * t.deviation / (1/a + 1/b)
	maxLoss := max((t.after-t.before)*(t.after-t.before), great*great*l.step*l.step)
	loss := make([]float64, to-from) // relative to a change at `from`
	best = cut
	for i, v := range l.values[from : to-1] {
		loss[i+1] = loss[i] + min((v-t.before)*(v-t.before), maxLoss) - min((v-t.after)*(v-t.after), maxLoss)
	}
	for at := from + 1; at < to; at++ {
		if loss[at-from] < loss[best-from] {
			best = at
		}
	}
	earliest, latest = best, best
	for at := from + 1; at < to; at++ {
		if loss[at-from] < loss[best-from]+plausible*variance {
			earliest, latest = min(earliest, at), max(latest, at)
		}
	}
	return best, earliest, latest
}

// resolutionOf returns the largest power of ten that divides all finite values, or 0 if one is
// not a whole number.
func resolutionOf(values []float64) float64 {
	unit := 1e12
	for _, v := range values {
		for finite(v) && math.Mod(v, unit) != 0 {
			unit /= 10
			if unit < 1 {
				return 0
			}
		}
	}
	return unit
}

// roundingVariance returns the variance that rounding causes at a level. Without it, latencies in
// whole milliseconds can look free of noise, and any run of equal values like a new level.
func (l *levels) roundingVariance(level float64) float64 {
	unit := l.resolution
	if l.scale.logarithmic && unit > 0 {
		unit = math.Log1p(unit / math.Exp(level))
	}
	return unit * unit / 12
}
