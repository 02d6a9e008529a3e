package stats

import (
	"slices"

	moremath "github.com/aclements/go-moremath/stats"
)

// Quartiles returns the first quartile, median and third quartile (method 8 of Hyndman and
// Fan, 1996). values must not be empty.
func Quartiles(values []float64) (first, median, third float64) {
	s := moremath.Sample{Xs: slices.Sorted(slices.Values(values)), Sorted: true}
	return s.Quantile(0.25), s.Quantile(0.5), s.Quantile(0.75)
}

// Carries reports whether there are enough values to estimate a percentile: at least one
// must lie above it. Otherwise the estimate would just be the maximum.
func Carries(values int64, percent float64) bool {
	const rounding = 1e-6
	return float64(values)*(100-percent) >= 100-rounding
}
