package experiment

import (
	"time"

	"github.com/benchctl/benchctl/core/stats"
)

const (
	trendLeast = 2 * time.Second        // shorter phases are not checked for a trend
	trendStep  = 200 * time.Millisecond // minimum step; progress arrives every 250 ms
	trendSteps = 120                    // maximum number of steps in a phase
)

// trend tracks the throughput of a phase over time.
type trend struct {
	began  time.Duration
	points []point
}

type point struct {
	at  time.Duration
	ops int64 // cumulative
}

func (t *trend) start(at time.Duration) { t.began, t.points = at, t.points[:0] }

func (t *trend) add(at time.Duration, ops int64) { t.points = append(t.points, point{at, ops}) }

// rising reports whether the phase began clearly below its final throughput, which means
// that the store had not warmed up.
func (t *trend) rising(ended time.Duration, ops int64) bool {
	if ended-t.began < trendLeast {
		return false
	}
	return stats.Settle(t.rates(ended, ops)).Rising()
}

// rates returns the operations per second in consecutive steps. A partial last step is
// dropped, because its rate would be too noisy.
func (t *trend) rates(ended time.Duration, ops int64) []float64 {
	step := max(trendStep, (ended-t.began)/trendSteps)
	var rates []float64
	last := point{at: t.began}
	for _, p := range append(t.points, point{ended, ops}) {
		if took := p.at - last.at; took >= step {
			rates = append(rates, float64(p.ops-last.ops)/took.Seconds())
			last = p
		}
	}
	return rates
}
