package evidence

import (
	"encoding/binary"
	"iter"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// roundDown rounds a duration down to three significant digits.
func roundDown(ns int64) int64 {
	unit := int64(1)
	for ns >= 1000 {
		ns /= 10
		unit *= 10
	}
	return ns * unit
}

// bucket returns the lower edge of a duration's bucket. A limit and its successor are both edges, so that
// < and <= are exact. So are the edges of a [stats.Histogram], which therefore has the same percentiles
// as if it had counted the samples.
func (l Limits) bucket(ns int64) int64 {
	ns = max(ns, 0)
	limit := roundDown(ns)
	for _, own := range l {
		if own <= ns {
			limit = max(limit, own)
		}
	}
	if limit == ns {
		return ns
	}
	return max(limit+1, stats.Counted(ns))
}

// Separates reports whether a histogram shows exactly which of its durations are at least `threshold`.
func (l Limits) Separates(h Histogram, threshold int64) bool {
	edge := l.bucket(threshold)
	if edge == threshold {
		return true
	}
	straddles := false
	for ns := range h.All() {
		straddles = straddles || ns == edge
		if ns >= threshold {
			return !straddles
		}
	}
	return true // the last entry is the exact maximum
}

// Histogram is an encoded list of durations with their counts, in ascending order. The longest duration
// is exact, and the others are rounded down to the edge of their bucket.
type Histogram []byte

// maxCount keeps the sums of counts from an untrusted archive far from overflowing.
const maxCount = 1 << 40

// All yields each duration in nanoseconds, and its count.
func (h Histogram) All() iter.Seq2[int64, int64] {
	return func(yield func(ns, count int64) bool) {
		var ns int64
		for rest := h; len(rest) > 0; {
			step, size := binary.Uvarint(rest)
			if size <= 0 {
				return
			}
			rest = rest[size:]
			ns += int64(step >> 1)
			count := uint64(1)
			if step&1 == 1 {
				count, size = binary.Uvarint(rest)
				rest = rest[max(size, 0):]
			}
			if size <= 0 || count > maxCount || !yield(ns, int64(count)) {
				return
			}
		}
	}
}

// counter collects a [Histogram].
type counter struct {
	counts  map[int64]int64 // by bucket
	longest int64
}

func (c *counter) add(ns int64, limits Limits) {
	if c.counts == nil {
		c.counts = map[int64]int64{}
	}
	c.counts[limits.bucket(ns)]++
	c.longest = max(c.longest, ns)
}

// finish returns the histogram. The counter cannot be used afterwards.
func (c *counter) finish(limits Limits) (h Histogram) {
	if c.counts == nil {
		return nil
	}
	c.counts[limits.bucket(c.longest)]--
	c.counts[c.longest]++
	var previous int64
	for _, ns := range slices.Sorted(maps.Keys(c.counts)) {
		step := uint64(ns-previous) << 1
		switch count := c.counts[ns]; count {
		case 0:
			continue
		case 1:
			h = binary.AppendUvarint(h, step)
		default:
			h = binary.AppendUvarint(h, step|1)
			h = binary.AppendUvarint(h, uint64(count))
		}
		previous = ns
	}
	return h
}
