package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// This file has the rules for comparing the stores in each setup of an experiment that varies
// the store, the nodes and the threads.

// withMargin returns a ratio whose outcome names a leader only if the measured difference exceeds
// the margin.
func withMargin(r finding.Ratio, margin float64) finding.Ratio {
	within := func(x float64) bool { return max(x, 1/x) <= 1+margin }
	switch {
	case r.Outcome != finding.Differs || !within(r.Value):
	case within(r.Low) && within(r.High):
		r.Outcome = finding.Equivalent
	default:
		r.Outcome = finding.Inconclusive
	}
	return r
}

// areSimilar reports whether the results of some operations are close enough for one number to stand
// for all of them.
func areSimilar(values []float64) bool {
	const mostFactor = 1.5
	return slices.Min(values) > 0 && slices.Max(values) <= mostFactor*slices.Min(values)
}

// leadsAgree reports whether the ratio over all operations describes each of them: the ratios are
// similar, and no operation's verdict contradicts it.
func leadsAgree(combined finding.Ratio, operations []finding.Ratio) bool {
	var values []float64
	for _, r := range operations {
		values = append(values, r.Value)
		opposite := r.Outcome == finding.Differs && (r.Value > 1) != (combined.Value > 1)
		decided := r.Outcome != finding.Inconclusive && combined.Outcome != finding.Inconclusive
		if opposite || decided && r.Outcome != combined.Outcome {
			return false
		}
	}
	return areSimilar(values)
}

// levelElsewhere returns the significance level for the other setups, while two stores have not been
// shown to differ. The test of the main setup is conservative, and the other setups get what it
// leaves of the false positive rate.
func levelElsewhere(main stats.Difference) float64 {
	half := stats.LevelAfter([]stats.Sizes{{A: main.A, B: main.B}}, main.Paired, significance)
	return min(2*half, significance)
}

// significance is the level to which stats.FamilyLevel holds a family of tests.
const significance = 1 - stats.Confidence

// detailLevel is the significance level of the regressions in a matrix whose sides are not shown to differ.
const detailLevel = 0.01
