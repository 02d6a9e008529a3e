package monitor

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/stats"
)

const (
	minTrend   = 2 * time.Second        // shorter phases are not checked for a trend
	minHalves  = time.Second            // the halves of shorter phases are not compared
	trendStep  = 250 * time.Millisecond // the shortest step in which a rise is sought
	trendSteps = 120                    // maximum number of steps in a phase
	trendTick  = 10 * time.Millisecond  // the resolution of the operation counts
	maxTicks   = int(24 * time.Hour / trendTick)
)

// Trend follows the successful operations of one phase over time. A paired side's clock runs only
// in its own slices, so the trends of sides that alternate cover the same periods.
type Trend struct {
	// Disturbed means that other work took CPU time from the phase, so that the speed of the machine may have changed.
	Disturbed bool

	latency    Latency
	began      time.Duration
	planned    time.Duration // 0 unless the phase is timed
	took       time.Duration
	ticks      []int32 // the number of operations that ended in each trendTick
	histograms [trendWindows]stats.Histogram
}

// Latency is the percentile that a trend follows. The zero value is none.
type Latency struct {
	Percent float64
	Ops     []sample.Op // empty means all that a total counts
}

// NewTrend starts a phase.
func NewTrend(began, planned time.Duration, latency Latency) *Trend {
	return &Trend{latency: latency, began: began, planned: planned}
}

// Add counts samples, which may arrive in any order. A latency belongs to the time at which its operation was due.
func (t *Trend) Add(samples []sample.Sample) {
	for i := range samples {
		s := &samples[i]
		if s.Status != sample.OK {
			continue
		}
		counts := s.Op.InTotal()
		tick := int((time.Duration(s.End()) - t.began) / trendTick)
		if counts && tick >= 0 && tick < maxTicks {
			for len(t.ticks) <= tick {
				t.ticks = append(t.ticks, 0)
			}
			t.ticks[tick]++
		}
		due := time.Duration(s.Intended) - t.began
		covered := slices.Contains(t.latency.Ops, s.Op) || counts && len(t.latency.Ops) == 0
		if t.latency.Percent > 0 && covered && due >= 0 && due < t.planned {
			t.histograms[due*trendWindows/t.planned].Add(s.End() - s.Intended)
		}
	}
}

// End ends the phase.
func (t *Trend) End(at time.Duration) { t.took = at - t.began }

// Rise returns the fraction by which the second half of the phase had more throughput than the first.
func (t *Trend) Rise() (rise float64, known bool) {
	if t.took < minHalves {
		return 0, false
	}
	halves := t.rates(2)
	if slices.Min(halves) == 0 {
		return 0, false
	}
	return halves[1]/halves[0] - 1, true
}

// Rising reports whether the phase began below its final throughput. This is only a hint, because a noisy machine can
// cause it too: see [Trend.Improvement]. `warm` has the trends of warm stores over the same time. A rise that they share does not count.
func (t *Trend) Rising(warm ...*Trend) bool {
	if t.took < minTrend {
		return false
	}
	steps := min(int(t.took/trendStep), trendSteps)
	rates := t.rates(steps)
	if !stats.Settle(rates).Rising() {
		return false
	}
	step := t.took / time.Duration(steps)
	for i := range rates {
		rates[i] /= relativeSpeed(warm, time.Duration(i)*step, time.Duration(i+1)*step)
	}
	return stats.Settle(rates).Rising()
}

// rates returns the operations per second in n equal parts of the phase.
func (t *Trend) rates(n int) []float64 {
	step := t.took / time.Duration(n)
	rates := make([]float64, n)
	for i := range rates {
		rates[i] = t.rate(time.Duration(i)*step, time.Duration(i+1)*step)
	}
	return rates
}

// rate returns the operations per second in the ticks between two offsets from the start of the phase.
func (t *Trend) rate(from, to time.Duration) float64 {
	first, end := int(from/trendTick), int(min(to, t.took)/trendTick)
	ops := 0.0
	for i := first; i < min(end, len(t.ticks)); i++ {
		ops += float64(t.ticks[i])
	}
	return ops / math.Max(float64(end-first), 1) / trendTick.Seconds()
}

// relativeSpeed returns the median throughput of some trends within an interval, each as a multiple of its
// own average. It returns 1 if none of them completed an operation in that interval.
func relativeSpeed(trends []*Trend, from, to time.Duration) float64 {
	var speeds []float64
	for _, t := range trends {
		if rate := t.rate(from, to); rate > 0 {
			speeds = append(speeds, rate/t.rate(0, t.took))
		}
	}
	if len(speeds) == 0 {
		return 1
	}
	return median(speeds)
}

func median(values []float64) float64 { return stats.Summarize(values).Value }
