package search

import (
	"math"

	"gonum.org/v1/gonum/stat"
)

// A growth rate is clear if a line explains this much of the variance of at least FewestForGrowth
// steps, and rises by this fraction of the last value.
const (
	minFit          = 0.8
	minRise         = 0.25
	FewestForGrowth = 3
)

// Growth fits a line to the values of runs in ascending order of size. `top` is the value that is
// reported for the largest size.
func Growth(sizes, values []float64, top float64) (slope float64, isClear bool) {
	offset, slope := stat.LinearRegression(sizes, values, nil, false)
	rise := slope * (sizes[len(sizes)-1] - sizes[0])
	return slope, stat.RSquared(sizes, values, nil, offset, slope) >= minFit && rise >= minRise*top
}

// RoundSize rounds a size down to a power of ten. A size in bytes becomes a power of ten of its binary unit, such as 10 MiB.
func RoundSize(size float64, inBytes bool) float64 {
	unit := 1.0
	for inBytes && unit*1024 <= size {
		unit *= 1024
	}
	return unit * math.Pow10(int(math.Floor(math.Log10(size/unit)+1e-9)))
}
