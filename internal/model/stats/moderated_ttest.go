package stats

import (
	"math"
	"slices"
	"sort"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"github.com/benchctl/benchctl/internal/model/memo"
)

// This file estimates ratios from few rounds, by letting the rows of a table share what they
// know about the noise, in the manner of a moderated t-test (Smyth 2004).
//
// A row's noise has three parts. One is common to the rows of a round, because they used the same
// deployments at the same time, so more rows do not make it better known. One is the typical noise of
// a single row, which all rows estimate together. The third is whatever a noisy row has beyond these.
// A row therefore never counts as quieter than the typical row, nor than its own rounds show.

// PooledTest is the name of the test.
const PooledTest = "moderated t"

const (
	// fewestRows is the number of rows from which a round's noise can be told from a row's.
	fewestRows = 3
	// maxFreedom limits the degrees of freedom of the typical noise, because rows are not quite alike.
	maxFreedom = 8
)

// PooledEstimate is the mean of a row's log-ratios.
type PooledEstimate struct {
	Mean      float64
	Deviation float64 // the standard deviation of one round
	Freedom   float64 // the degrees of freedom of Deviation
	Rounds    int
}

// PooledEstimates returns an estimate for each row. A row holds one log-ratio for each round, and all rows
// have the same rounds. `freedom` is the degrees of freedom of a single row's variance.
func PooledEstimates(rows [][]float64, freedom int) []PooledEstimate {
	means := make([]float64, len(rows))
	variances := make([]float64, len(rows))
	for i, row := range rows {
		means[i], variances[i] = stat.MeanVariance(row, nil)
	}
	var common, typical float64
	if len(rows) >= fewestRows {
		common, typical = splitNoise(rows, means)
	}
	ownFreedom := float64(freedom)
	sharedFreedom := max(ownFreedom, min(float64(len(rows)-2)*ownFreedom, maxFreedom+ownFreedom))
	estimates := make([]PooledEstimate, len(rows))
	for i, row := range rows {
		variance := max(variances[i], common+typical)
		estimates[i] = PooledEstimate{Mean: means[i], Deviation: math.Sqrt(variance), Freedom: ownFreedom, Rounds: len(row)}
		if variance > 0 {
			// Satterthwaite's formula would square the shares. It is too optimistic if a part has so
			// few degrees of freedom that it is often underestimated.
			share := typical / variance
			estimates[i].Freedom = 1 / (share/sharedFreedom + (1-share)/ownFreedom)
		}
	}
	return estimates
}

// BorrowVariance returns the estimate for a row with too few log-ratios to know its noise. It gets the mean noise of
// other rows, unless its own rounds show more.
func BorrowVariance(logs []float64, others []PooledEstimate) PooledEstimate {
	var variance, freedom float64
	for _, e := range others {
		variance += e.Deviation * e.Deviation
		freedom += e.Freedom
	}
	n := float64(len(others))
	variance /= n
	if len(logs) > 1 {
		variance = max(variance, stat.Variance(logs, nil))
	}
	return PooledEstimate{Mean: stat.Mean(logs, nil), Deviation: math.Sqrt(variance), Freedom: freedom / n, Rounds: len(logs)}
}

// splitNoise returns the variance that the rows of a round have in common, and the typical variance of
// a row beyond that. Neither depends much on the noisiest row, so one outlier widens only its own interval.
func splitNoise(rows [][]float64, means []float64) (common, typical float64) {
	shifts := make([]float64, len(rows[0]))
	deviations := make([]float64, len(rows))
	for round := range shifts {
		for i, row := range rows {
			deviations[i] = row[round] - means[i]
		}
		shifts[round] = median(deviations)
	}
	variances := make([]float64, len(rows))
	residuals := make([]float64, len(shifts))
	for i, row := range rows {
		for round, shift := range shifts {
			residuals[round] = row[round] - shift
		}
		variances[i] = stat.Variance(residuals, nil)
	}
	slices.Sort(variances)
	return stat.Variance(shifts, nil), stat.Mean(variances[:len(variances)-1], nil)
}

// median sorts its argument.
func median(values []float64) float64 {
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

func (e PooledEstimate) standardError() float64 { return e.Deviation / math.Sqrt(float64(e.Rounds)) }

func (e PooledEstimate) student() distuv.StudentsT { return distuv.StudentsT{Sigma: 1, Nu: e.Freedom} }

// P returns the two-sided p-value of a mean of zero.
func (e PooledEstimate) P() float64 {
	switch {
	case e.Mean == 0:
		return 1
	case e.Deviation == 0:
		return 0
	}
	return 2 * e.student().Survival(math.Abs(e.Mean)/e.standardError())
}

// HalfWidth returns half the width of the confidence interval at a significance level.
func (e PooledEstimate) HalfWidth(level float64) float64 {
	return PooledCritical(e.Freedom, level) * e.standardError()
}

var criticalValues memo.Table[[2]float64, float64]

// PooledCritical returns Student's two-sided critical value.
func PooledCritical(freedom, level float64) float64 {
	return criticalValues.Get([2]float64{freedom, level}, func() float64 {
		return upperQuantile(freedom, level/2)
	})
}

// upperQuantile returns the value of Student's t that a tail below one half lies above. Newton's method needs a
// fraction of the time of the library's search. It converges from below, because the tail is convex.
func upperQuantile(freedom, tail float64) float64 {
	const maxSteps, precision = 30, 1e-13
	student := distuv.StudentsT{Sigma: 1, Nu: freedom}
	t := distuv.UnitNormal.Quantile(1 - tail)
	t += (t*t*t + t) / (4 * freedom)
	for range maxSteps {
		step := (student.Survival(t) - tail) / student.Prob(t)
		t += step
		if math.Abs(step) < precision*t {
			return t
		}
	}
	return student.Quantile(1 - tail)
}

// Detectable returns the smallest mean that a test at a significance level finds with [Power].
func (e PooledEstimate) Detectable(level float64) float64 {
	return e.HalfWidth(level) + upperQuantile(e.Freedom, 1-Power)*e.standardError()
}

// RoundsToDecide estimates the rounds in total with which an interval at a significance level would
// exclude zero or lie within a margin, if the mean and the noise stay as measured. Its result is at most
// one more than [MaxRepeats].
func (e PooledEstimate) RoundsToDecide(level, margin float64) int {
	room := max(math.Abs(e.Mean), math.Log1p(margin)-math.Abs(e.Mean))
	return e.Rounds + 1 + sort.Search(MaxRepeats-e.Rounds, func(more int) bool {
		later := e
		later.Rounds += more + 1
		later.Freedom += float64(more + 1)
		return later.HalfWidth(level) < room
	})
}
