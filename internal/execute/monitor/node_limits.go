package monitor

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/model/hardware"
)

// ThrottledPeriods counts, for each node, the periods in which it used up its quota.
type ThrottledPeriods map[string]int64

// WithGrowth adds the growth between two readings. It may change t, which may be nil.
func (t ThrottledPeriods) WithGrowth(from, to ThrottledPeriods) ThrottledPeriods {
	for name, count := range to {
		earlier, known := from[name]
		if !known || count < earlier {
			continue
		}
		if t == nil {
			t = ThrottledPeriods{}
		}
		t[name] += count - earlier
	}
	return t
}

// Share returns the fraction of the periods of a duration in which the most throttled node was throttled, or NaN.
func (t ThrottledPeriods) Share(of time.Duration) float64 {
	if len(t) == 0 {
		return math.NaN()
	}
	var most int64
	for _, count := range t {
		most = max(most, count)
	}
	return min(1, float64(most)*hardware.QuotaPeriod.Seconds()/of.Seconds())
}
