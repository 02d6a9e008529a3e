package monitor

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
)

const (
	trendLeast  = 2 * time.Second        // shorter phases are not checked for a trend
	trendStep   = 200 * time.Millisecond // minimum step; progress arrives every 250 ms
	halvesLeast = time.Second            // the halves of shorter phases are not compared
	trendSteps  = 120                    // maximum number of steps in a phase
)

// Trend tracks the throughput of a phase over time.
type Trend struct {
	began  time.Duration
	points []point
}

type point struct {
	at  time.Duration
	ops int64 // cumulative
}

// Start starts a phase, and forgets the one before.
func (t *Trend) Start(at time.Duration) { t.began, t.points = at, t.points[:0] }

// Add notes the number of operations that the phase has completed so far.
func (t *Trend) Add(at time.Duration, ops int64) { t.points = append(t.points, point{at, ops}) }

// Rising reports whether the phase began clearly below its final throughput, which means
// that the store had not warmed up. `warm` has the trends of warm stores over the same time. A rise
// that they share is the machine's, and does not count.
func (t *Trend) Rising(ended time.Duration, ops int64, warm ...*Trend) bool {
	if ended-t.began < trendLeast {
		return false
	}
	return stats.Settle(t.rates(ended, ops)).Rising() && stats.Settle(t.rates(ended, ops, warm...)).Rising()
}

// rates returns the operations per second in consecutive steps, divided by the relative speed of any
// other trends. A partial last step is dropped, because its rate would be too noisy.
func (t *Trend) rates(ended time.Duration, ops int64, others ...*Trend) []float64 {
	step := max(trendStep, (ended-t.began)/trendSteps)
	var rates []float64
	last := point{at: t.began}
	for _, p := range append(t.points, point{ended, ops}) {
		if took := p.at - last.at; took >= step {
			rates = append(rates, float64(p.ops-last.ops)/took.Seconds()/relativeSpeed(others, last.at, p.at))
			last = p
		}
	}
	return rates
}

// relativeSpeed returns the median throughput of some trends within an interval, each as a multiple of its
// own average. It returns 1 if none of them completed an operation in that interval.
func relativeSpeed(trends []*Trend, from, to time.Duration) float64 {
	var speeds []float64
	for _, t := range trends {
		if len(t.points) == 0 {
			continue
		}
		last := t.points[len(t.points)-1]
		until := min(to, last.at)
		ops := t.opsAt(until) - t.opsAt(from)
		if ops > 0 {
			average := float64(last.ops) / (last.at - t.began).Seconds()
			speeds = append(speeds, ops/(until-from).Seconds()/average)
		}
	}
	if len(speeds) == 0 {
		return 1
	}
	return stats.Summarize(speeds).Value
}

// opsAt interpolates the cumulative operations of a trend that has points.
func (t *Trend) opsAt(at time.Duration) float64 {
	next := slices.IndexFunc(t.points, func(p point) bool { return p.at > at })
	if next < 0 {
		return float64(t.points[len(t.points)-1].ops)
	}
	before := point{at: t.began}
	if next > 0 {
		before = t.points[next-1]
	}
	after := t.points[next]
	return float64(before.ops) + float64(after.ops-before.ops)*float64(at-before.at)/float64(after.at-before.at)
}

// Rise returns the fraction by which the second half of a phase was faster than the first.
func (t *Trend) Rise(ended time.Duration, ops int64) (rise float64, known bool) {
	if ended-t.began < halvesLeast || len(t.points) < 2 {
		return 0, false
	}
	first := t.opsAt(t.began + (ended-t.began)/2)
	second := float64(ops) - first
	if first > 0 && second > 0 {
		return second/first - 1, true
	}
	return 0, false
}
