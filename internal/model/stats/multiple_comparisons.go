package stats

import (
	"cmp"
	"math"
	"slices"
)

// Adjust applies the Benjamini-Hochberg (1995) correction for multiple comparisons and
// returns the adjusted p-values in the same order. Among the results with an adjusted
// p-value of at most 0.05, the expected false discovery rate is at most 5%. A NaN is
// returned unchanged and does not count as a comparison. Pass NaN for comparisons with too
// few repeats to reach significance.
func Adjust(p []float64) []float64 {
	adjusted, order := slices.Clone(p), ascending(p)
	minP := 1.0
	for rank, i := range slices.Backward(order) {
		minP = min(minP, p[i]*float64(len(order))/float64(rank+1))
		adjusted[i] = minP
	}
	return adjusted
}

// ascending returns the indexes of the values that are not NaN, sorted by value.
func ascending(p []float64) []int {
	var order []int
	for i, v := range p {
		if !math.IsNaN(v) {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(p[a], p[b]) })
	return order
}

// FamilyLevel returns the significance level for a family of tests. A test's p-value is at
// or below this level exactly when [Adjust] finds the test significant. Intervals with a
// confidence of one minus this level therefore exclude zero for the same tests (Benjamini
// and Yekutieli 2005). NaN values are ignored.
func FamilyLevel(p []float64) float64 {
	tests, significant := 0, 0
	for _, adjusted := range Adjust(p) {
		if !math.IsNaN(adjusted) {
			tests++
		}
		if adjusted <= alpha {
			significant++
		}
	}
	if significant == tests {
		return alpha
	}
	return alpha * float64(max(significant, 1)) / float64(tests)
}
