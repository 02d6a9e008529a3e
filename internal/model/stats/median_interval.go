package stats

import (
	"encoding/json"
	"math"
	"slices"

	"golang.org/x/perf/benchmath"
)

// Confidence is the default confidence level.
const Confidence = 0.95

// RangeConfidence is the probability that the range of a sample of size [Fewest] contains
// the true median. This is the probability that the values do not all fall on one side of
// the median.
var RangeConfidence = 1 - math.Pow(2, 1-Fewest)

// Estimate is the median, the geometric mean or the largest of repeats, with its confidence interval.
type Estimate struct {
	Value     float64
	Low, High float64 // infinite with too few repeats
	Min, Max  float64 // the range of the repeats; both are 0 if it is unknown
	N         int     // number of repeats; 0 means no estimate
	AtLeast   bool    // Value is a lower bound, because the measurement reached its ceiling
	Geometric bool    // Value is the geometric mean instead of the median
	Largest   bool    // Value is the largest repeat instead of an average, and has no interval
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
		Largest   bool     `json:"largest,omitempty"`
		Median    float64  `json:"median,omitempty"`
	}{Value: e.Value, N: e.N, AtLeast: e.AtLeast, Geometric: e.Geometric, Largest: e.Largest, Median: e.Median}
	if e.Known() {
		document.Low, document.High = &e.Low, &e.High
	}
	return json.Marshal(document)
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
