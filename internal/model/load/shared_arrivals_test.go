package load

import (
	"math"
	"slices"
	"sync"
	"testing"
	"time"
)

// claimAll lets threads claim a schedule's arrivals concurrently, and returns them in order.
func claimAll(s *Schedule, threads int) []time.Duration {
	claimed := make([][]time.Duration, threads)
	var claiming sync.WaitGroup
	for i := range claimed {
		claiming.Go(func() {
			arrivals := s.Arrivals()
			for at, ok := arrivals.Next(); ok; at, ok = arrivals.Next() {
				claimed[i] = append(claimed[i], at)
			}
		})
	}
	claiming.Wait()
	return slices.Sorted(slices.Values(slices.Concat(claimed...)))
}

func TestScheduleDoesNotDependOnItsThreads(t *testing.T) {
	for name, p := range map[string]Phase{
		"constant": {Rate: 1000, Arrivals: ProcessConstant},
		"poisson":  {Rate: 1000, Arrivals: ProcessPoisson},
		"ramp":     {Rate: 500, RateTo: 1500, Arrivals: ProcessPoisson},
		"steps":    {Rate: 500, RateTo: 1500, Steps: 5, Arrivals: ProcessConstant},
	} {
		p.For = 20 * time.Second
		alone := claimAll(NewSchedule(p, 1, 0, 0, 1, 1), 1)
		if !slices.Equal(alone, claimAll(NewSchedule(p, 1, 0, 0, 8, 8), 8)) {
			t.Errorf("%s: eight threads get other arrivals than one", name)
		}
		divided := len(claimAll(NewSchedule(p, 1, 0, 0, 3, 8), 3)) + len(claimAll(NewSchedule(p, 1, 0, 3, 5, 8), 5))
		if math.Abs(float64(len(alone)-20_000)) > 500 || math.Abs(float64(divided-20_000)) > 500 {
			t.Errorf("%s: %d arrivals, and %d on two load generators; want about 20,000", name, len(alone), divided)
		}
	}
}

// The counts of a Poisson process have a variance that equals their mean, at every time scale.
func TestScheduleIsAPoissonProcess(t *testing.T) {
	p := Phase{Rate: 1000, Arrivals: ProcessPoisson, For: 100 * time.Second}
	for seed := range uint64(3) {
		arrivals := claimAll(NewSchedule(p, seed, 0, 0, 1, 1), 1)
		for _, width := range []time.Duration{time.Millisecond, 50 * time.Millisecond} {
			counts := make([]float64, p.For/width)
			for _, at := range arrivals {
				counts[at/width]++
			}
			mean := p.Rate * width.Seconds()
			variance := 0.0
			for _, n := range counts {
				variance += (n - mean) * (n - mean) / float64(len(counts))
			}
			if math.Abs(variance/mean-1) > 0.1 {
				t.Errorf("seed %d, windows of %v: variance %.2f, mean %.2f", seed, width, variance, mean)
			}
		}
	}
}

func TestScheduleDoesNotAllocate(t *testing.T) {
	arrivals := NewSchedule(Phase{Rate: 1000, Arrivals: ProcessPoisson, For: time.Hour}, 1, 0, 0, 1, 1).Arrivals()
	if n := testing.AllocsPerRun(1000, func() { arrivals.Next() }); n != 0 {
		t.Errorf("%v allocations for each arrival", n)
	}
}
