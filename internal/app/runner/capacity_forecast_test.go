package runner

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestMemoryForecastIgnoresNoise(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		sizes              [3]float64 // of two measured steps and the next
		before, peak, want float64    // in MiB
	}{
		"noise before a huge step":    {[3]float64{1, 2, 1e12}, 19.9, 20, 40},
		"noise of a small heap":       {[3]float64{1, 2, 1e12}, 20, 50, 100},
		"noise of a large heap":       {[3]float64{1, 2, 1e12}, 1900, 2000, 4000},
		"slow growth":                 {[3]float64{1, 2, 4}, 1900, 2000, 2200},
		"trend":                       {[3]float64{1, 2, 4}, 600, 1100, 2100},
		"trend before a large step":   {[3]float64{1, 2, 1000}, 100, 200, 100000},
		"decrease":                    {[3]float64{1, 2, 1e12}, 200, 100, 100},
		"one step":                    {[3]float64{2, 2, 1e12}, 100, 100, 200},
		"repeated step":               {[3]float64{1, 2, 2}, 100, 200, 200},
		"first step was not measured": {[3]float64{1, 2, 1e12}, 0, 100, 200},
		"last step was not measured":  {[3]float64{1, 2, 1e12}, 100, 0, 200},
	} {
		t.Run(name, func(t *testing.T) {
			step := func(size, peak float64) measuredStep {
				node := record.Process{Name: "node-1", MaxRSSBytes: int64(peak * mib)}
				return measuredStep{record.Account{Processes: []record.Process{node}}, size / c.sizes[2]}
			}
			got := forecastMemory(step(c.sizes[0], c.before), step(c.sizes[1], c.peak), false) / mib
			if math.Round(got) != c.want {
				t.Errorf("got %g MiB, want %g", got, c.want)
			}
		})
	}
}

func TestDurationForecastDoesNotOverflow(t *testing.T) {
	for size, want := range map[float64]time.Duration{1: 90 * time.Second, 0.25: 3 * time.Minute, 1e-12: longestForecast} {
		last := measuredStep{size: size}
		last.EndedAt = last.StartedAt.Add(time.Minute)
		if got := forecastDuration(last); got != want {
			t.Errorf("after a minute at %g of the size: got %v, want %v", size, got, want)
		}
	}
}
