package finding

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Outcome is the conclusion that follows from the confidence interval of a ratio or a difference.
type Outcome string

// The outcomes.
const (
	Differs      Outcome = "different"    // the interval excludes equality
	Equivalent   Outcome = "equivalent"   // the interval includes equality and lies within the margin
	Inconclusive Outcome = "inconclusive" // neither of the above, or there are too few repeats for an interval
	NotTested    Outcome = "not tested"   // the workload fixes the metric, so there is no interval
)

// Flaw is the reason why a side's value cannot give a lead. Its text is stored in JSON.
type Flaw string

// The flaws.
const (
	Timeout        Flaw = "timeout"         // the value is benchctl's own timeout
	NeverBack      Flaw = "never came back" // the side acknowledged no write after a fault
	NotReplaced    Flaw = NoFailoverCell    // the side's value depends on how long benchctl held a fault
	MostlyFailed   Flaw = "mostly failed"   // at least half of the side's requests failed
	ManyFailed     Flaw = "over 1 % failed" // the side's latency omits many failed requests, and a larger share than its rival's
	NoOutage       Flaw = "no outage"       // the value is an ordinary pause between writes, because the fault did not stop them
	RareOutages    Flaw = "rare outages"    // the median is such a pause, but some faults did stop the writes
	AtTimer        Flaw = "lock timer"      // the value is set by a timer that the side's driver declares
	StillImproving Flaw = "still improving" // the side had not reached steady state, although benchctl chose its warm-up
)

// Ratio says how many times worse a side is than another. A value of 2 means half the
// throughput, or twice the latency. A value below 1 means that the side is ahead.
type Ratio struct {
	Value float64 // 0, infinite or NaN if a side measured zero
	// Low and High are the confidence interval. They are 0 and infinite with too few repeats.
	Low        float64
	High       float64
	Confidence float64
	Outcome    Outcome

	Repeats   int  // the estimated repeats that would decide an inconclusive ratio
	AtCeiling bool // a rate search ended at its ceiling
	TooFew    bool // there are too few repeats for a test
	Clusters  bool // the runs of one cluster count as one
	Small     bool // the difference is significant, but no lead because it is within the margin
	Flaw      Flaw // if set, the ratio is inconclusive and must not be shown
	Ordered   bool // the difference is significant, and only a timer withholds the lead
}

// Inverse returns the ratio with its two sides exchanged.
func (r Ratio) Inverse() Ratio {
	r.Value, r.Low, r.High = 1/r.Value, 1/r.High, 1/r.Low
	return r
}

// Behind reports whether the side is significantly worse than the other.
func (r Ratio) Behind() bool { return r.Outcome == Differs && r.Low > 1 }

// Deficit returns the largest ratio by which an answer may put the side behind the other, or 0 if the side does not
// rank behind. A timer withholds the lead, but the rates are real and keep their order.
func (r Ratio) Deficit() float64 {
	switch {
	case r.Behind():
		return r.High
	case r.Ordered && r.Value > 1:
		return r.Value
	}
	return 0
}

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
