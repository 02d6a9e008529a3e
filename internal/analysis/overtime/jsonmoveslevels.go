package overtime

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/benchctl/benchctl/core/stats"
)

// This file divides a line of results into levels. An experiment's interval covers only the noise
// between its own rounds. A result also varies from one execution to the next, so that variation is
// added to each interval: an assumed amount at first, and the observed amount once there are enough results.

const (
	// assumedVariation is the standard deviation of a result between executions, as a logarithm.
	assumedVariation = 0.05
	// assumedResults is the number of results that the assumption is worth.
	assumedResults = 4
)

// point is the logarithm of one result, with its variance within the experiment.
type point struct {
	row             int
	value, variance float64
	rough           bool   // it has too few runs to know the variance
	conditions      string // equal for two results of the same versions and options on the same machine
}

// pointOf converts an estimate with a confidence interval.
func pointOf(row int, value, low, high, confidence float64) point {
	deviation := math.Log(high/low) / 2 / distuv.UnitNormal.Quantile((1+confidence)/2)
	return point{row: row, value: math.Log(value), variance: deviation * deviation}
}

// levels is a line of results, divided at its significant steps.
type levels struct {
	points []point
	steps  []int // the first point of each level but the first, in ascending order
	// gradual means that a straight line fits better than the steps. There is then no step.
	gradual bool

	rate          float64   // the accepted probability of a false step
	weights, sums []float64 // cumulative
	scatter       float64   // the observed variance of a result, or 0
	worth         float64   // the number of results that the scatter is worth
}

// findLevels finds the steps in some points. `variation` is the assumed standard deviation between executions.
func findLevels(points []point, variation, rate float64) *levels {
	l := &levels{points: points, rate: rate}
	l.weigh(variation)
	l.split(0, len(points))
	slices.Sort(l.steps)
	l.prune()
	if len(l.steps) > 0 && len(points) >= fewestForScatter && l.fitsTrend() {
		l.steps = nil
		l.gradual = true
	}
	return l
}

// differences returns those between results under the same conditions, because an upgrade is no noise. If
// the conditions change most of the time, as a nightly build does, it returns those between neighbours.
func differences(points []point) []float64 {
	var repeated, neighbours []float64
	last := map[string]float64{}
	for i, p := range points {
		earlier, seen := last[p.conditions]
		if seen {
			repeated = append(repeated, math.Abs(p.value-earlier))
		}
		if i > 0 {
			neighbours = append(neighbours, math.Abs(p.value-points[i-1].value))
		}
		last[p.conditions] = p.value
	}
	if !oftenRepeated(points) {
		return neighbours
	}
	return repeated
}

// oftenRepeated reports whether at least a third of the points have the conditions of an earlier one.
func oftenRepeated(points []point) bool {
	distinct := map[string]bool{}
	for _, p := range points {
		distinct[p.conditions] = true
	}
	return 3*(len(points)-len(distinct)) >= len(points)
}

// weigh estimates the variation between executions, and sets the weights.
func (l *levels) weigh(variation float64) {
	between := variation * variation
	if len(l.points) >= fewestForScatter {
		var variances []float64
		for _, p := range l.points {
			variances = append(variances, p.variance)
		}
		all := differences(l.points)
		l.scatter = varianceOf(all)
		l.worth = float64(len(all)+1) / 2 // differences overlap, and some are ignored
		observed := max(0, l.scatter-stats.Summarize(variances).Value)
		between = max(observed, (assumedResults*between+l.worth*observed)/(assumedResults+l.worth))
	}
	l.weights = []float64{0}
	l.sums = []float64{0}
	for i, p := range l.points {
		weight := 1 / (p.variance + between)
		l.weights = append(l.weights, l.weights[i]+weight)
		l.sums = append(l.sums, l.sums[i]+weight*p.value)
	}
}

// group is the weighted sum of some points.
type group struct{ count, weight, sum float64 }

func (l *levels) between(from, until int) group {
	return group{float64(until - from), l.weights[until] - l.weights[from], l.sums[until] - l.sums[from]}
}

func (g group) mean() float64 { return g.sum / g.weight }

func (g group) without(part group) group {
	return group{g.count - part.count, g.weight - part.weight, g.sum - part.sum}
}

// bound holds the multiples of a standard error that a difference must exceed. An observed scatter is
// uncertain itself, so it has a multiple of its own.
type bound struct{ known, observed float64 }

func (l *levels) boundAt(rate float64) bound {
	b := bound{known: distuv.UnitNormal.Quantile(1 - rate/2)}
	if l.scatter > 0 {
		b.observed = distuv.StudentsT{Sigma: 1, Nu: assumedResults/2 + l.worth}.Quantile(1 - rate/2)
	}
	return b
}

// least returns the smallest difference between two groups that counts.
func (l *levels) least(a, b group, at bound) float64 {
	known := at.known * math.Sqrt(1/a.weight+1/b.weight)
	observed := at.observed * math.Sqrt(l.scatter*(1/a.count+1/b.count))
	return max(known, observed, math.Log1p(stats.DefaultMargin))
}

// strength is above 1 if two groups differ.
func (l *levels) strength(a, b group, at bound) float64 {
	return math.Abs(a.mean()-b.mean()) / l.least(a, b, at)
}

// stepBound applies to a lasting step. If a level can also end again, that gets a quarter of the rate.
func (l *levels) stepBound() bound {
	n := float64(len(l.points))
	if n <= 2 {
		return l.boundAt(l.rate)
	}
	return l.boundAt(0.75 * l.rate / (n - 1))
}

// split finds the stretch of points that differs most from the rest of a range, and goes on in each part.
// This is circular binary segmentation, which also finds a single deviating result.
func (l *levels) split(from, until int) {
	if until-from < 2 {
		return
	}
	n := float64(len(l.points))
	step := l.stepBound()
	stretch := l.boundAt(0.25 * l.rate / max(1, (n-1)*(n-2)/2))
	whole := l.between(from, until)
	best := 0.0
	var cuts []int
	for i := from + 1; i < until; i++ {
		for j := i + 1; j <= until; j++ {
			at := stretch
			if j == until {
				at = step
			}
			part := l.between(i, j)
			rest := whole.without(part)
			evidence := math.Abs(part.mean()-rest.mean()) / math.Sqrt(1/part.weight+1/rest.weight)
			if evidence > best && l.strength(part, rest, at) > 1 {
				best = evidence
				cuts = []int{i, j}
			}
		}
	}
	if cuts == nil {
		return
	}
	for _, cut := range slices.Compact(append(cuts, until)) {
		l.split(from, cut)
		if cut < until {
			l.steps = append(l.steps, cut)
		}
		from = cut
	}
}

// around returns the levels before and after step i.
func (l *levels) around(i int) (before, after group) {
	bounds := slices.Concat([]int{0}, l.steps, []int{len(l.points)})
	return l.between(bounds[i], bounds[i+1]), l.between(bounds[i+1], bounds[i+2])
}

// prune removes the steps whose neighbouring levels do not differ, the weakest first.
func (l *levels) prune() {
	at := l.boundAt(l.rate)
	for len(l.steps) > 0 {
		strengths := make([]float64, len(l.steps))
		for i := range l.steps {
			before, after := l.around(i)
			strengths[i] = l.strength(before, after, at)
		}
		weakest := slices.Index(strengths, slices.Min(strengths))
		if strengths[weakest] > 1 {
			return
		}
		l.steps = slices.Delete(l.steps, weakest, weakest+1)
	}
}

// trend returns the values of the best straight line at the first and the last point.
func (l *levels) trend() (first, last float64) {
	n := float64(len(l.points))
	var mean, slope float64
	for i, p := range l.points {
		mean += p.value / n
		slope += (float64(i) - (n-1)/2) * p.value * 12 / (n * (n*n - 1))
	}
	return mean - slope*(n-1)/2, mean + slope*(n-1)/2
}

// fitsTrend reports whether a straight line has a smaller Akaike information criterion than the steps.
func (l *levels) fitsTrend() bool {
	first, last := l.trend()
	bounds := slices.Concat([]int{0}, l.steps, []int{len(l.points)})
	var ofTrend, ofSteps float64
	for level, from := range bounds[:len(bounds)-1] {
		mean := l.between(from, bounds[level+1]).mean()
		for i := from; i < bounds[level+1]; i++ {
			onTrend := first + (last-first)*float64(i)/float64(len(l.points)-1)
			ofTrend += square(l.points[i].value - onTrend)
			ofSteps += square(l.points[i].value - mean)
		}
	}
	moreParameters := float64(2*len(l.steps) - 1)
	return ofTrend < ofSteps*math.Exp(2*moreParameters/float64(len(l.points)))
}
