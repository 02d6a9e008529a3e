package stats

import "math/bits"

// Each power of two (octave) is divided into 128 equal buckets (steps), and values below
// 128 are counted exactly. The relative error is thus at most 1/128.
const (
	stepBits = 7
	steps    = 1 << stepBits
	octaves  = 64 - stepBits // enough for any non-negative int64
)

// Histogram is a log-linear histogram of non-negative values. Its memory depends on the
// range of the values, not their number, and adding a value is about as fast as reading
// it. The zero value is empty. It is not safe for concurrent use.
type Histogram struct {
	counts [octaves]*[steps]int64
	n      int64
	max    int64
}

// stepOf returns the bucket of a value.
func stepOf(v int64) (octave, step int) {
	if v < steps {
		return 0, int(max(v, 0))
	}
	shift := bits.Len64(uint64(v)) - stepBits - 1
	return shift + 1, int(v>>shift) - steps
}

// edge returns the lower bound of a bucket. For step == steps it returns the end of the
// octave.
func edge(octave, step int) int64 {
	if octave == 0 {
		return int64(step)
	}
	return int64(steps+step) << (octave - 1)
}

// Counted returns the lower bound of the histogram bucket that contains v.
func Counted(v int64) int64 { return edge(stepOf(v)) }

// Add counts a value. Negative values count as 0.
func (h *Histogram) Add(v int64) { h.AddCount(v, 1) }

// AddCount counts a value n times.
func (h *Histogram) AddCount(v, n int64) {
	octave, step := stepOf(v)
	counts := h.counts[octave]
	if counts == nil {
		counts = new([steps]int64)
		h.counts[octave] = counts
	}
	counts[step] += n
	h.n += n
	h.max = max(h.max, v)
}

// Merge adds the counts of another histogram.
func (h *Histogram) Merge(other *Histogram) {
	for octave, counts := range other.counts {
		if counts == nil {
			continue
		}
		if h.counts[octave] == nil {
			h.counts[octave] = new([steps]int64)
		}
		for step, n := range counts {
			h.counts[octave][step] += n
		}
	}
	h.n += other.n
	h.max = max(h.max, other.max)
}

// N returns how many values were counted.
func (h *Histogram) N() int64 { return h.n }

// Max returns the exact maximum.
func (h *Histogram) Max() int64 { return h.max }

// Percentile returns an upper bound for a nearest-rank percentile, at most 1/128 above the
// true value. It returns 0 for an empty histogram.
func (h *Histogram) Percentile(percent float64) int64 {
	rank := max(int64(percent/100*float64(h.n)+0.5), 1)
	for octave, counts := range h.counts {
		if counts == nil {
			continue
		}
		for step, n := range counts {
			rank -= n
			if n > 0 && rank <= 0 {
				return min(edge(octave, step+1)-1, h.max)
			}
		}
	}
	return h.max
}

// Each calls take with the inclusive bounds and the count of every non-empty bucket, in
// ascending order.
func (h *Histogram) Each(take func(low, high, n int64)) {
	for octave, counts := range h.counts {
		if counts == nil {
			continue
		}
		for step, n := range counts {
			if n > 0 {
				take(edge(octave, step), edge(octave, step+1)-1, n)
			}
		}
	}
}
