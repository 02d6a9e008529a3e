package archive

import (
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The range and precision of the summaries' HDR histograms.
const (
	hdrLowest  = 1
	hdrHighest = int64(time.Hour)
	hdrDigits  = 3
)

// spread is a distribution of durations.
type spread struct {
	sum, max  int64
	histogram *hdrhistogram.Histogram
}

func newSpread() spread { return spread{histogram: hdrhistogram.New(hdrLowest, hdrHighest, hdrDigits)} }

func (s spread) clone() *spread {
	s.histogram = hdrhistogram.Import(s.histogram.Export())
	return &s
}

// take records each duration in the distribution, and returns the sum of the given
// durations.
func (s *spread) take(durations []int64) int64 {
	var sum, largest int64
	for _, d := range durations {
		sum += d
		largest = max(largest, d)
		// RecordValue cannot fail, because the value is within the histogram's range.
		_ = s.histogram.RecordValue(min(d, hdrHighest))
	}
	s.sum += sum
	s.max = max(s.max, largest)
	return sum
}

// percentiles returns the reported percentiles, capped at the exact maximum.
func (s *spread) percentiles() (p50, p90, p95, p99, p999 int64) {
	values := s.histogram.ValueAtPercentilesSlice([]float64{50, 90, 95, 99, 99.9})
	for i := range values {
		values[i] = min(values[i], s.max)
	}
	return values[0], values[1], values[2], values[3], values[4]
}

// ranks returns the exact p50, p99 and maximum, using the same nearest-rank rule as the
// histograms. It reorders latencies.
func ranks(latencies []int64) (p50, p99, largest int64) {
	n := len(latencies)
	at := func(percent int) int { return max((n*percent+50)/100, 1) - 1 }
	i, j := at(50), at(99)
	p50 = selectRank(latencies, i)
	p99 = selectRank(latencies[i:], j-i)
	largest = p99
	for _, latency := range latencies[j:] {
		largest = max(largest, latency)
	}
	return p50, p99, largest
}

// selectRank returns the element that would be at index k if the slice were sorted. It
// moves smaller elements before index k and greater elements after it.
func selectRank(values []int64, k int) int64 {
	low, high := 0, len(values)-1
	for depth := 0; high-low > 16; depth++ {
		if depth == 64 { // worst-case input: fall back to sorting
			break
		}
		pivot := median(values[low], values[low+(high-low)/2], values[high])
		i, j := low, high
		for i <= j {
			for values[i] < pivot {
				i++
			}
			for values[j] > pivot {
				j--
			}
			if i <= j {
				values[i], values[j] = values[j], values[i]
				i++
				j--
			}
		}
		switch {
		case k <= j:
			high = j
		case k >= i:
			low = i
		default:
			return values[k]
		}
	}
	rest := values[low : high+1]
	slices.Sort(rest)
	return values[k]
}

func median(a, b, c int64) int64 { return max(min(a, b), min(max(a, b), c)) }
