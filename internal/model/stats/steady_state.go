package stats

import (
	"math"
	"slices"

	moremath "github.com/aclements/go-moremath/stats"
)

// alike is the relative difference within which two levels count as the same.
const alike = 0.05

// Settling describes where a series reaches its final level.
type Settling struct {
	From  int     // index of the first value at the final level
	Level float64 // mean of the values from that index
	Mean  float64 // mean of the whole series
}

// Settle finds where a series reaches steady state. This is the earliest segment boundary
// after which every segment is within 5% of the last segment. A series without change
// points is steady from the start.
func Settle(series []float64) Settling {
	s := Settling{Mean: moremath.Mean(series)}
	levels := newLevels(series)
	levels.dependence = 1 // do not correct for autocorrelation, because a warm-up trend looks like autocorrelation
	changes := levels.find(1 - Confidence)
	for _, change := range slices.Backward(changes) {
		if last := changes[len(changes)-1].After; math.Abs(change.Before-last) > alike*math.Abs(last) {
			s.From = change.At
			break
		}
	}
	s.Level = moremath.Mean(series[s.From:])
	return s
}

// Rising reports whether the series began so far below its final level that its mean is
// clearly too low, which indicates too little warm-up.
func (s Settling) Rising() bool { return s.From > 0 && s.Level > (1+alike)*s.Mean }
