package finding

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/format"
)

// Outcome is the conclusion that follows from the confidence interval of a ratio.
type Outcome string

// The outcomes.
const (
	Differs      Outcome = "different"    // the interval excludes 1
	Equivalent   Outcome = "equivalent"   // the interval includes 1 and lies within the margin
	Inconclusive Outcome = "inconclusive" // neither of the above, or there are too few repeats for an interval
	NotTested    Outcome = "not tested"   // the workload fixes the metric
)

// Flaw is the reason why a side's value cannot give a lead. Its text is stored in JSON.
type Flaw string

// The flaws.
const (
	Timeout      Flaw = "timeout"         // the value is benchctl's own timeout
	NeverBack    Flaw = "never came back" // the side acknowledged no write after a fault
	MostlyFailed Flaw = "mostly failed"   // at least half of the side's requests failed
)

// Ratio says how many times worse a side is than another. A value below 1 means that it is ahead.
type Ratio struct {
	Value      float64 // 0, infinite or NaN if a side measured zero
	Low, High  float64 // the confidence interval; 0 and infinite with too few repeats
	Confidence float64
	Outcome    Outcome
	Repeats    int  // the estimated repeats that would decide an inconclusive ratio
	AtCeiling  bool // a rate search ended at its ceiling
	Flaw       Flaw // if set, the ratio is inconclusive and must not be shown
}

// Inverse returns the ratio with its two sides exchanged.
func (r Ratio) Inverse() Ratio {
	r.Value, r.Low, r.High = 1/r.Value, 1/r.High, 1/r.Low
	return r
}

// Behind reports whether the side is significantly worse than the other.
func (r Ratio) Behind() bool { return r.Outcome == Differs && r.Low > 1 }

// Undecided reports whether the test shows neither that the side is behind the other side
// nor that the two are equivalent.
func (r Ratio) Undecided() bool {
	return !r.Behind() && r.Outcome != Equivalent && r.Outcome != NotTested
}

// Known reports whether the ratio is a positive, finite number.
func (r Ratio) Known() bool { return r.Value > 0 && !math.IsInf(r.Value, 0) }

// Bounded reports whether the ratio has a finite confidence interval.
func (r Ratio) Bounded() bool { return r.Low > 0 && !math.IsInf(r.High, 0) }

// TooWide reports whether the ratio has a confidence interval that is too wide to mean anything.
func (r Ratio) TooWide() bool { return r.Bounded() && format.TooWide(r.Low, r.High) }

// onlyLowerBound reports whether only the lower bound of a wide interval means anything.
func (r Ratio) onlyLowerBound() bool { return !r.TooWide() && r.Value >= 1 && r.High > 10*r.Low }

func byValue(a, b Ratio) int { return cmp.Compare(a.Value, b.Value) }

// allKnown reports whether there are ratios, and all of them are numbers.
func allKnown(ratios []Ratio) bool {
	return len(ratios) > 0 && !slices.ContainsFunc(ratios, func(r Ratio) bool { return !r.Known() })
}

// lacksRepeats reports whether there are too few repeats for a confidence interval.
func (r Ratio) lacksRepeats() bool {
	return !r.AtCeiling && r.Flaw == "" && !r.Bounded() && r.Outcome == Inconclusive
}
