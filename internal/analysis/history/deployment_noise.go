package history

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

// A store can be faster or slower in all runs of one experiment. No repeat shows that noise, and the first results
// of a history have no earlier ones to show it. So each step is tested again, against the scatter of all results.

const (
	deploymentVariation = 0.05 // the assumed standard deviation of one store's logarithm between experiments
	assumedDegrees      = 2    // the degrees of freedom that the assumption is worth
	chanceRate          = 0.01 // the false positive rate of a whole history
)

// withoutChanceSteps joins the periods that such noise can explain. The weakest step goes first, because the
// levels around its neighbours then grow.
func (t *Table) withoutChanceSteps(periods []period) []period {
	for len(periods) > 1 {
		var strengths []float64
		for i, next := range periods[1:] {
			strengths = append(strengths, t.strengthOfStep(periods[i], next))
		}
		weakest := slices.Index(strengths, slices.Min(strengths))
		if strengths[weakest] > 1 {
			break
		}
		periods[weakest+1].rows = slices.Concat(periods[weakest].rows, periods[weakest+1].rows)
		periods = slices.Delete(periods, weakest, weakest+1)
	}
	return periods
}

// strengthOfStep is above 1 if some side differs from all its controls between two periods.
func (t *Table) strengthOfStep(before, after period) (strength float64) {
	if t.changesMachine(before.rows[0], after.rows[0]) {
		return math.Inf(1)
	}
	for _, o := range before.step {
		for m := range t.Metrics {
			lines := slices.DeleteFunc(slices.Clone(o.Lines), func(l ComparedRow) bool { return !l.Cells[m].differs })
			if len(lines) == 0 {
				continue
			}
			_, controls := t.cellOf(o, lines[0], m)
			least := math.Inf(1)
			for _, control := range controls {
				least = min(least, t.strengthAgainst(contrast{o.Side, control, m}, o, lines, before.rows, after.rows))
			}
			strength = max(strength, least)
		}
	}
	return strength
}

// strengthAgainst divides the difference between two levels of a contrast by the largest one that noise explains.
func (t *Table) strengthAgainst(c contrast, o *OldAndNew, lines []ComparedRow, before, after []int) float64 {
	points := t.alongStep(c, o, lines)
	levelOf := func(rows []int) (values []float64) {
		for _, p := range points {
			if slices.Contains(rows, p.row) {
				values = append(values, p.value)
			}
		}
		return values
	}
	old, now := levelOf(before), levelOf(after)
	if old == nil || now == nil {
		return math.Inf(1) // the first test stands
	}
	largest := square(deploymentVariation)
	if c.control != "" {
		largest *= 2
	}
	assumed := largest
	dates := len(points) - 1
	isRare := len(points) < fewestForScatter || oftenRepeated(points)
	if o.wasChanged() && isRare { // its date was not found by searching
		assumed = square(sharedVariation)
		dates = 1
	}
	squares, degrees := scatterAround(points, o.After, largest)
	variance := (assumedDegrees*assumed + squares) / (assumedDegrees + degrees)
	if !oftenRepeated(points) { // the differences may be the effects of upgrades
		variance = min(variance, assumed)
	}
	limit := distuv.UnitNormal.Quantile(1 - chanceRate/2/float64(dates))
	return math.Abs(stat.Mean(now, nil)-stat.Mean(old, nil)) / limit / math.Sqrt(variance/float64(len(old))+variance/float64(len(now)))
}

// alongStep returns the mean of a contrast over some lines, in each row that has them all. Each line counts in the
// direction of its step.
func (t *Table) alongStep(c contrast, o *OldAndNew, lines []ComparedRow) (points []point) {
	all := t.observe(c)
	conditions := t.conditionsOf(c.side, c.control)
	for i, row := range all {
		if slices.ContainsFunc(lines, func(l ComparedRow) bool { return !row[l.index].known }) {
			continue
		}
		p := point{row: i, conditions: conditions[i]}
		for _, l := range lines {
			direction := math.Copysign(1, all[o.After][l.index].value-all[o.Before][l.index].value)
			p.value += direction * row[l.index].value / float64(len(lines))
		}
		points = append(points, p)
	}
	return points
}

// scatterAround returns the sum of squares of single results, from the differences between neighbours. It omits a
// steady trend, the step to one row, recorded changes that are rare, and steps far beyond a variance.
func scatterAround(points []point, step int, variance float64) (squares, degrees float64) {
	const farthest = 2.5 // standard deviations
	rare := oftenRepeated(points)
	var steps []float64
	for i, p := range points[1:] {
		d := p.value - points[i].value
		isRecorded := rare && p.conditions != points[i].conditions
		if p.row != step && !isRecorded && math.Abs(d) < farthest*math.Sqrt(2*variance) {
			steps = append(steps, d)
		}
	}
	if len(steps) < 2 {
		return 0, 0
	}
	degrees = float64(len(steps) - 1)
	return degrees * stat.Variance(steps, nil) / 2, degrees
}
