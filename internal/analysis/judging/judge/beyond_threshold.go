package judge

import (
	"math"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// Limit is the largest change from a baseline that a threshold allows.
type Limit struct {
	Change float64 // negative, or minus zero, for a limit on a decrease
	Points bool    // Change is an absolute difference of fractions, not a fraction of the baseline
}

// Position says where a result lies relative to its limit.
type Position int

// The positions.
const (
	Unknown Position = iota // there is no value or no interval
	Within
	Across // the interval includes the limit
	Beyond
)

// OnDecrease reports whether the limit is on a decrease.
func (l Limit) OnDecrease() bool { return math.Signbit(l.Change) }

// ExceededBy reports whether a change is beyond the limit.
func (l Limit) ExceededBy(change float64) bool {
	if l.OnDecrease() {
		return change < l.Change
	}
	return change > l.Change
}

// ClearlyExceededBy reports whether a change is beyond the limit, and its confidence interval shows a loss.
// The interval may include the limit. An unchanged build is as unlikely to meet this as to exceed a limit of zero.
func (l Limit) ClearlyExceededBy(change, low, high float64) bool {
	zero := Limit{Change: math.Copysign(0, l.Change)}
	return l.ExceededBy(change) && zero.ExceededBy(low) && zero.ExceededBy(high)
}

// FarExceededBy reports whether a change is at least twice what the limit allows. A relative change
// must also exceed the default margin, so that a limit near zero does not report noise.
func (l Limit) FarExceededBy(change float64) bool {
	switch {
	case l.Points:
		l.Change = math.Copysign(max(2*math.Abs(l.Change), DefaultErrorIncrease), l.Change)
	case l.OnDecrease(): // two drops in a row, because nothing falls by more than 100 %
		l.Change = min(l.Change*(2+l.Change), -stats.DefaultMargin)
	default:
		l.Change = max(2*l.Change, stats.DefaultMargin)
	}
	return l.ExceededBy(change)
}

// Locate returns the position of a change's confidence interval.
func (l Limit) Locate(low, high float64, significant bool) Position {
	lowBeyond, highBeyond := l.ExceededBy(low), l.ExceededBy(high)
	switch {
	case lowBeyond && highBeyond && significant:
		return Beyond
	case lowBeyond || highBeyond || math.IsNaN(low) || math.IsNaN(high):
		return Across
	}
	return Within
}

// Level returns the significance level of the two-sided intervals of a gate. One result can fail a
// gate, so its one-sided tests share the error rate (Bonferroni).
func Level(tests int) float64 {
	const significance = 1 - stats.Confidence
	return min(significance, 2*significance/float64(max(tests, 1)))
}
