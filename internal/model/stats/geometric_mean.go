package stats

import (
	"math"
	"slices"

	moremath "github.com/aclements/go-moremath/stats"
)

// CompareLogRatios applies the paired t-test to the log-ratios of blocks, at a significance
// level. Unlike [CompareAt], it never changes to a rank test, so the effect is always the
// geometric mean. It suits ratios that are already averages of several results.
func CompareLogRatios(logs []float64, level float64) Difference {
	n, nan := len(logs), math.NaN()
	mean := moremath.Mean(logs)
	d := Difference{Paired: true, A: n, B: n, Effect: math.Expm1(mean), Low: math.Inf(-1), High: math.Inf(1), P: nan,
		Enough: n >= FewestPaired, Needed: FewestPaired, Spread: nan, Detectable: nan, level: level, noise: nan, student: true}
	if !d.Enough {
		return d
	}
	standardError := moremath.StdDev(logs) / math.Sqrt(float64(n))
	d.P = 1
	if mean != 0 {
		d.P = studentP(mean/standardError, pairedFreedom(n))
	}
	half := studentModel(n, level).critical * standardError
	d.Low, d.High = math.Expm1(mean-half), math.Expm1(mean+half)
	return d
}

// GeometricMean estimates the geometric mean of repeats, with Student's interval of their
// logarithms. There is no estimate unless all values are positive.
func GeometricMean(values []float64) Estimate {
	logs := make([]float64, len(values))
	for i, v := range values {
		logs[i] = math.Log(v)
		if !finite(logs[i]) {
			return Estimate{}
		}
	}
	if len(logs) == 0 {
		return Estimate{}
	}
	mean := moremath.Mean(logs)
	for i := range logs {
		logs[i] -= mean
	}
	d, value := CompareLogRatios(logs, alpha), math.Exp(mean)
	median := moremath.Sample{Xs: values}.Quantile(0.5)
	return Estimate{
		Value: value, Low: value * (1 + d.Low), High: value * (1 + d.High),
		Min: slices.Min(values), Max: slices.Max(values), N: len(logs), Median: median,
	}
}
