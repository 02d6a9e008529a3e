package search

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// This file detects a latency that rises while the stated load is held. Such a store meets its limit
// only because the measurement ends.

// ShortestHold is the time below which the blocks of a run are too short to show a trend.
const ShortestHold = 10 * time.Second

const (
	riseFactor = 1.25 // the least ratio of the last third of a hold to the first
	riseFloor  = 0.01 // the least difference between them, as a fraction of the limit
	trendScore = 2.33 // of the Mann–Kendall test, for a one-sided error rate of 1 %
)

// Rise holds the typical values of a percentile in the first and the last third of a hold.
type Rise struct{ Percent, From, To float64 }

// FindRise reports whether the median of a run's blocks rises clearly, or else the percentile that a target
// limits. `percent` is 0 for a target on another statistic.
func FindRise(blocks []stats.Histogram, percent, limit float64) (Rise, bool) {
	for _, p := range []float64{50, cmp.Or(percent, 50)} {
		var values []float64
		for i := range blocks {
			if blocks[i].N() > 0 {
				values = append(values, float64(blocks[i].Percentile(p)))
			}
		}
		if rise, found := riseOf(values, limit); found {
			rise.Percent = p
			return rise, true
		}
	}
	return Rise{}, false
}

// riseOf uses only ranks and medians, so a stall is no rise, however long its requests took.
func riseOf(blocks []float64, limit float64) (rise Rise, found bool) {
	third := len(blocks) / 3
	if third < 2 {
		return Rise{}, false
	}
	// Of two middle values, each median takes the one that makes the rise smaller.
	rise.From = slices.Sorted(slices.Values(blocks[:third]))[third/2]
	rise.To = slices.Sorted(slices.Values(blocks[len(blocks)-third:]))[(third-1)/2]
	large := rise.To >= riseFactor*rise.From && rise.To-rise.From >= riseFloor*limit
	return rise, large && mannKendall(blocks) >= trendScore
}

// mannKendall returns the standard score of the excess of ascending over descending pairs.
func mannKendall(values []float64) float64 {
	excess := 0
	for i, earlier := range values {
		for _, later := range values[i+1:] {
			excess += cmp.Compare(later, earlier)
		}
	}
	n := float64(len(values))
	return float64(excess) / math.Sqrt(n*(n-1)*(2*n+5)/18)
}

// JudgeRises reports whether the runs with a rise rule out a pass, and whether another run may change that.
// A rise in fewer than half of the runs is put down to the machine.
func JudgeRises(rising, runs int) (rises, undecided bool) {
	rises = rising > 0 && 2*rising >= runs
	return rises, rises && (runs == 1 || !IsMost(rising, runs))
}
