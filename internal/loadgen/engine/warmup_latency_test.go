package engine

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// The writes are steady from the start, and so is the service time of the events. Only the events' tail changes.
func TestAWarmUpWaitsUntilItsPercentileStopsFalling(t *testing.T) {
	const settled = 10 * time.Second
	falling := func(at time.Duration) time.Duration { return 10*time.Millisecond + max(settled-at, 0)/100 }
	rising := func(at time.Duration) time.Duration { return 10*time.Millisecond + at/100 }
	for name, c := range map[string]struct {
		percent float64
		op      sample.Op
		tail    func(time.Duration) time.Duration
		waits   bool
	}{
		"the tail falls":         {99, sample.OpWatch, falling, true},
		"the tail rises":         {99, sample.OpWatch, rising, false},
		"the median is asked":    {50, sample.OpWatch, falling, false},
		"the writes are asked":   {99, 0, falling, false},
		"no percentile is asked": {0, 0, falling, false},
	} {
		t.Run(name, func(t *testing.T) {
			ended := false
			auto := load.Auto{Min: load.MinWarmUp, Brief: true, Percent: c.percent, Op: c.op}
			w := &warmUp{Auto: auto, width: steadyWindow, weight: 1, end: func() { ended = true }}
			var at time.Duration
			for ; !ended && at < load.MaxWarmUp; at += steadyWindow {
				samples := []sample.Sample{{Op: sample.OpSet, Intended: int64(at), Start: int64(at), Latency: 1e6}}
				for i := range 20 {
					delay := time.Millisecond
					if i == 0 {
						delay = c.tail(at)
					}
					samples = append(samples, sample.Sample{Op: sample.OpWatch, Intended: int64(at), Start: int64(at + delay), Latency: 1e5})
				}
				w.observe(samples)
				w.advance(at + steadyWindow)
			}
			if !ended || (at > settled) != c.waits {
				t.Errorf("the warm-up ended after %v", at)
			}
		})
	}
}

func TestABriefOpenLoopOutwaitsNoiseButNotATrend(t *testing.T) {
	const patience = steadyPatience * load.MinWarmUp
	for name, c := range map[string]struct {
		growth float64 // of the speed in each second
		ends   bool
	}{
		"no trend":     {1, true},
		"a steep rise": {2, false},
	} {
		t.Run(name, func(t *testing.T) {
			ended := false
			w := &warmUp{Min: load.MinWarmUp, Brief: true, open: true, width: steadyWindow, weight: 1, end: func() { ended = true }}
			var at time.Duration
			for ; !ended && at < patience+time.Second; at += steadyWindow {
				noise := []float64{1, 3}[at/steadyWindow%2]
				latency := 5e7 * noise / math.Pow(c.growth, at.Seconds())
				w.observe([]sample.Sample{{Op: sample.OpSet, Intended: int64(at), Start: int64(at), Latency: int64(latency)}})
				w.advance(at + steadyWindow)
			}
			if ended != c.ends || at < patience {
				t.Errorf("after %v, the warm-up has ended: %v", at, ended)
			}
		})
	}
}

func TestAnUnlockDoesNotCountTowardsTheMinimumOfAWarmUp(t *testing.T) {
	w := &warmUp{width: steadyWindow, weight: 1}
	w.observe([]sample.Sample{{Op: sample.OpLock}, {Op: sample.OpUnlock}, {Op: sample.OpSet}, {Op: sample.OpUnlock, Status: sample.OK + 1}})
	if w.ops() != 2 || w.failed != 1 {
		t.Errorf("%d operations count and %d failed, want 2 and 1", w.ops(), w.failed)
	}
}
