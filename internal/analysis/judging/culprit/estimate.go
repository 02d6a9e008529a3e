package culprit

import (
	"math"
	"slices"
)

// estimate is a location whose standard error is √(variance/n).
type estimate struct{ mean, variance, n, df float64 }

// estimateOf returns the 20% trimmed mean with its winsorized variance (Yuen 1974), so that a
// stalled run neither moves the mean nor hides a difference. Up to four values are not trimmed.
func estimateOf(values []float64) estimate {
	if len(values) == 0 {
		return estimate{}
	}
	sorted := slices.Sorted(slices.Values(values))
	trim := len(sorted) / 5
	kept := sorted[trim : len(sorted)-trim]
	e := estimate{n: float64(len(kept)), df: float64(len(kept) - 1)}
	for _, v := range kept {
		e.mean += v / e.n
	}
	lowest, highest := kept[0], kept[len(kept)-1]
	winsorized := (e.mean*e.n + float64(trim)*(lowest+highest)) / float64(len(sorted))
	for _, v := range sorted {
		d := min(max(v, lowest), highest) - winsorized
		e.variance += d * d / max(e.df, 1)
	}
	return e
}

func (e estimate) standardError() float64 { return math.Sqrt(e.variance / e.n) }
