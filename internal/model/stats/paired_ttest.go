package stats

import (
	"math"

	moremath "github.com/aclements/go-moremath/stats"
)

// pairedT applies Student's t-test to the sorted shifts of blocks.
func (s scale) pairedT(shifts []float64, level float64) Difference {
	n, mean := len(shifts), moremath.Mean(shifts)
	d := Difference{Paired: true, A: n, B: n, Effect: s.share(mean), Low: math.Inf(-1), High: math.Inf(1), P: 1, student: true}
	m := studentModel(n, level)
	if n > 1 {
		standardError := moremath.StdDev(shifts) / math.Sqrt(float64(n))
		if mean != 0 {
			d.P = studentP(mean/standardError, pairedFreedom(n))
		}
		if m.cut >= 0 {
			d.Low, d.High = s.share(mean-m.critical*standardError), s.share(mean+m.critical*standardError)
		}
	}
	return s.spreading(d, m, shifts).At(level)
}

// pairedFreedom returns the degrees of freedom for n blocks: n-2 rather than the textbook
// n-1. On a drifting machine the ratio depends on which side ran first, so the log-ratios
// have two modes. With n-1 degrees of freedom, six such blocks give a false positive rate
// of about 6 %.
func pairedFreedom(n int) int { return max(1, n-2) }

// studentP returns the two-sided p of a t statistic.
func studentP(t float64, freedom int) float64 {
	if math.IsInf(t, 0) {
		return 0
	}
	return 2 * moremath.TDist{V: float64(freedom)}.CDF(-math.Abs(t))
}

// studentModel returns the model of the paired t-test.
func studentModel(n int, level float64) model {
	if n < 1 {
		return nothing
	}
	return design{a: n, level: level, student: true}.model(func() model {
		m := model{cut: -1, spread: blocksModel(n, alpha).spread}
		if n >= FewestPaired {
			m.cut, m.critical = 0, student(float64(pairedFreedom(n)), 1-level/2)
			m.shift = (m.critical + student(float64(pairedFreedom(n)), Power)) / math.Sqrt(float64(n))
		}
		return m
	})
}

// pairedModel returns the model of the test that Compare uses for n blocks.
func pairedModel(n int, level float64) model {
	if n < fewestRanked {
		return studentModel(n, level)
	}
	return blocksModel(n, level)
}

// student returns a quantile of Student's t distribution.
func student(freedom, chance float64) float64 {
	return moremath.InvCDF(moremath.TDist{V: freedom})(chance)
}
