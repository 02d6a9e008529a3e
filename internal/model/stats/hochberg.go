package stats

import "slices"

// Hochberg adjusts p-values so that the probability of any false finding among them is at most the
// significance level (Hochberg 1988). If all are significant on their own, they stay so. A NaN is
// returned unchanged and does not count as a test.
func Hochberg(p []float64) []float64 {
	order := ascending(p)
	slices.Reverse(order)
	adjusted := slices.Clone(p)
	minP := 1.0
	for larger, i := range order {
		minP = min(minP, p[i]*float64(larger+1))
		adjusted[i] = minP
	}
	return adjusted
}
