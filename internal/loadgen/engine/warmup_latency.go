package engine

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// covers reports whether a sample counts towards the latency percentile of [load.Auto].
func (w *warmUp) covers(s *sample.Sample) bool {
	if w.Percent == 0 || s.Status != sample.OK {
		return false
	}
	return s.Op == w.Op || w.Op == 0 && s.Op != sample.OpWatch
}

// percentileSpeed returns the reciprocal of a percentile of the window's latencies, or 0 if it has none.
// It releases the latencies.
func (w *window) percentileSpeed(percent float64) float64 {
	latencies := w.latencies
	w.latencies = nil
	if len(latencies) == 0 {
		return 0
	}
	slices.Sort(latencies)
	rank := int(math.Ceil(percent / 100 * float64(len(latencies))))
	return 1 / float64(max(latencies[rank-1], 1))
}

// latencyFalls reports whether the percentile is clearly still improving. A window has too few samples
// in its tail to prove the opposite, so the mean decides if the percentile shows no trend.
func (w *warmUp) latencyFalls() bool {
	trend := latestSlope(w.examined(w.percentileSpeeds))
	return trend.gain > 0 && trend.significant()
}
