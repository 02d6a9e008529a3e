package runchoice

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

const (
	// runsDuringDrift is the size of a pool during a drift: the fewest runs that give a median a confidence interval.
	runsDuringDrift = 6
	// minDrift is the smallest ratio between the two ends of a trend that counts as a drift.
	minDrift = 1.05
)

// steadyPart returns the newest of some experiments of one design. It goes beyond runsDuringDrift only with valid results
// that have no trend, because a history lists neither the changes of invalid results nor a short drift.
func steadyPart(experiments []*Experiment) []*Experiment {
	needed := 0
	for runs := 0; needed < len(experiments) && runs < max(runsDuringDrift, experiments[0].FewestRepeats); needed++ {
		runs += experiments[needed].repeats()
	}
	invalid := slices.IndexFunc(experiments, (*Experiment).hasInvalidResult)
	if invalid >= 0 {
		experiments = experiments[:max(needed, invalid)]
	}
	if len(experiments) > needed && drifts(experiments) {
		return experiments[:needed]
	}
	return experiments
}

func (e *Experiment) hasInvalidResult() bool {
	return e.Invalid || slices.ContainsFunc(e.Cells, func(c *Cell) bool { return c.Invalid })
}

// drifts reports whether a result of some setup has a trend over the experiments.
func drifts(experiments []*Experiment) bool {
	totals := poolOf(experiments).totals
	for setup, t := range totals {
		level := changeLevel / float64(len(totals)*len(t.results))
		for result := range t.results {
			var places, means []float64
			for place, e := range experiments {
				results := e.Cells[setup].Results
				if result < len(results) && results[result].n > 0 {
					places = append(places, float64(place))
					means = append(means, results[result].mean())
				}
			}
			if hasTrend(places, means, level) {
				return true
			}
		}
	}
	return false
}

// hasTrend reports whether a line through some logarithms moves by minDrift, and has a slope by Student's t-test.
func hasTrend(places, values []float64, level float64) bool {
	freedom := float64(len(values) - 2)
	if freedom < 1 {
		return false
	}
	_, slope := stat.LinearRegression(places, values, nil, false)
	if math.Abs(slope)*(places[len(places)-1]-places[0]) < math.Log(minDrift) {
		return false
	}
	r := stat.Correlation(places, values, nil)
	t := math.Abs(r) * math.Sqrt(freedom/max(1-r*r, 1e-12))
	return 2*distuv.StudentsT{Sigma: 1, Nu: freedom}.Survival(t) <= level
}
