// Package stats analyses repeated measurements: medians with confidence intervals,
// hypothesis tests, power analysis and change point detection. It works on plain numbers.
//
// Each run gives one value, because the operations within a run are not independent. The runs of
// one repeat, a block, are measured close together and in random order. With four blocks, that order
// puts the same side first every time in one experiment of eight, so a strong drift can look like a
// difference. All p-values are two-sided.
//
// Each method is described, with its source, where it is implemented:
//
//   - [Summarize] estimates a median, and [Compare] a difference.
//   - [Adjust] and [FamilyLevel] correct for many comparisons. A workload has one family of tests
//     for its primary metric, and one for all other metrics.
//   - [Looks] and [LevelPerLook] correct for stopping early, and [LevelAfter] for adding repeats.
//     Medians are never corrected for either, so their intervals can be too narrow.
//   - [DetectableInBlocks] gives the minimum detectable effect. It assumes normal noise, so outliers
//     lower the actual power. A [Spread] from six repeats may be off by a third.
//   - [Changes] and [SegmentTogether] find change points, and [Settle] the end of a warm-up.
//   - [FalseAlarms] is an A/A test.
//
// STATS_TEST_LONG=1 enables the long simulations of the error rates. docs/guides/trust.md says how
// to read a verdict.
package stats

import (
	"encoding/json"
	"math"
	"slices"

	"golang.org/x/perf/benchmath"
)

// Confidence is the default confidence level.
const Confidence = 0.95

// Enough is the number of repeats needed for a confidence interval at the level
// [Confidence]. With exactly [Fewest] repeats, the interval is the range of the values.
// That interval has a lower confidence level, [RangeConfidence], and is shown with a
// warning. With fewer repeats there is no interval.
const (
	Enough = 6
	Fewest = 5
)

// RangeConfidence is the probability that the range of a sample of size [Fewest] contains
// the true median. This is the probability that the values do not all fall on one side of
// the median.
var RangeConfidence = 1 - math.Pow(2, 1-Fewest)

// Estimate is the median or the geometric mean of repeats, with its confidence interval.
type Estimate struct {
	Value     float64
	Low, High float64 // infinite with too few repeats
	Min, Max  float64 // the range of the repeats; both are 0 if it is unknown
	N         int     // number of repeats; 0 means no estimate
	AtLeast   bool    // Value is a lower bound, because the measurement reached its ceiling
	Geometric bool    // Value is the geometric mean instead of the median
	Median    float64 // of the same repeats, if Value is their geometric mean; otherwise 0
}

// Known reports whether the confidence interval is finite.
func (e Estimate) Known() bool { return !math.IsInf(e.Low, 0) && !math.IsInf(e.High, 0) }

// Spread returns the larger half-width of the interval as a fraction of the value.
func (e Estimate) Spread() float64 { return max(e.Value-e.Low, e.High-e.Value) / e.Value }

// wide is the spread above which the interval's bounds are more informative than a ±
// percentage, which could suggest a negative lower bound.
const wide = 0.5

// Wide reports whether the interval should be shown as bounds instead of a ± percentage.
func (e Estimate) Wide() bool { return e.Known() && e.Spread() > wide }

// MarshalJSON omits the interval if it is unknown.
func (e Estimate) MarshalJSON() ([]byte, error) {
	document := struct {
		Value     float64  `json:"value"`
		Low       *float64 `json:"low,omitempty"`
		High      *float64 `json:"high,omitempty"`
		N         int      `json:"n"`
		AtLeast   bool     `json:"at_least,omitempty"`
		Geometric bool     `json:"geometric,omitempty"`
		Median    float64  `json:"median,omitempty"`
	}{Value: e.Value, N: e.N, AtLeast: e.AtLeast, Geometric: e.Geometric, Median: e.Median}
	if e.Known() {
		document.Low, document.High = &e.Low, &e.High
	}
	return json.Marshal(document)
}

// Carries reports whether there are enough values to estimate a percentile: at least one
// must lie above it. Otherwise the estimate would just be the maximum.
func Carries(values int64, percent float64) bool {
	const rounding = 1e-6
	return float64(values)*(100-percent) >= 100-rounding
}

// Summarize estimates the median of repeats. The interval comes from order
// statistics and assumes nothing of the distribution (benchmath.AssumeNothing).
func Summarize(values []float64) Estimate {
	if len(values) == 0 {
		return Estimate{}
	}
	level := Confidence
	if len(values) == Fewest {
		level = RangeConfidence
	}
	s := benchmath.AssumeNothing.Summary(benchmath.NewSample(values, &benchmath.DefaultThresholds), level)
	return Estimate{Value: s.Center, Low: s.Lo, High: s.Hi, Min: slices.Min(values), Max: slices.Max(values), N: len(values)}
}
