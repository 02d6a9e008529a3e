package history

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// This file decides which changes exceed the noise. docs/guides/trust.md describes the method.

// These are standard deviations of a throughput's logarithm between executions. Other metrics get twice the first two.
const (
	sharedVariation   = 0.02  // of all rows together
	rowVariation      = 0.015 // of each row by itself
	machineVariation  = 0.13  // in place of sharedVariation, between two machines
	fewestToLearnFrom = 4     // earlier results
)

// fewestForScatter is the number of results from which their scatter is used.
const fewestForScatter = 6

// testRate is the false positive rate of one test. A history has many, and their sum stays below 5 %.
const testRate = 0.001

// levelMargin makes the test against several earlier results stricter, because it is repeated for every new one.
const levelMargin = 1.1

// contrast is one metric of a side, relative to that of a control. Without a control, it is the side's own value.
type contrast struct {
	side, control string
	metric        int // an index of Table.Metrics
}

// observation is the logarithm of a contrast in one case of one experiment.
type observation struct {
	known    bool
	value    float64
	variance float64 // from the noise between its runs; 0 if it is rough
	perRun   float64 // the variance of one run, pooled over the experiment's cases
	rough    bool    // the experiment has too few runs to show its noise
}

// observations holds those of one contrast, by row and then by case.
type observations [][]observation

func (t *Table) observe(c contrast) observations {
	all, cached := t.observed[c]
	if cached {
		return all
	}
	var rough []int
	for i, row := range t.Rows {
		all = append(all, t.observeRow(c, row))
		isRough := slices.ContainsFunc(all[i], func(o observation) bool { return o.rough })
		if row.Invalid != "" || isRough && row.Incomplete {
			clear(all[i])
		} else if isRough {
			rough = append(rough, i)
		}
	}
	if len(rough) < fewestForScatter { // only their scatter can show the noise of single runs
		for _, i := range rough {
			clear(all[i])
		}
	}
	t.observed[c] = all
	return all
}

// observeRow moderates the variance of each case with that of all cases, because three runs say little by themselves.
func (t *Table) observeRow(c contrast, row Row) []observation {
	const priorDegrees = 4
	own := make([]observation, len(t.cases))
	runs := make([]float64, len(t.cases))
	var sum, degrees float64
	for k, place := range t.cases {
		measured := row.Case(place.Setup, place.Operation)
		side := measured.series(c.side, c.metric)
		control := measured.series(c.control, c.metric)
		if !side.usable() || c.control != "" && !control.usable() {
			continue
		}
		own[k] = observation{known: true, value: math.Log(side.Estimate.Value)}
		if c.control != "" {
			own[k].value -= math.Log(control.Estimate.Value)
		}
		own[k].variance, runs[k] = varianceOfRuns(side.Runs, control.Runs)
		sum += (runs[k] - 1) * own[k].variance
		degrees += runs[k] - 1
	}
	pooled := sum / max(degrees, 1)
	worst := pooled
	for _, o := range own {
		worst = max(worst, o.variance)
	}
	uncertainty := 1 + 6/max(degrees, 1) // stands in for Student's t
	for k := range own {
		o := &own[k]
		switch {
		case !o.known:
		case degrees < 2:
			o.rough = true
			o.variance = 0
		case runs[k] == 1:
			o.variance = uncertainty * worst
		default:
			o.variance = uncertainty * ((runs[k]-1)*o.variance + priorDegrees*pooled) / (runs[k] - 1 + priorDegrees) / runs[k]
		}
		o.perRun = pooled
	}
	return own
}

// varianceOfRuns returns the variance of the logarithm of one run, relative to the control's in the same round.
func varianceOfRuns(side, control []float64) (variance, runs float64) {
	if len(side) < 2 || len(control) == 1 {
		return 0, 1
	}
	logs := func(values []float64) (all []float64) {
		for _, v := range values {
			all = append(all, math.Log(v))
		}
		return all
	}
	own := logs(side)
	if len(control) > 0 && len(control) != len(side) {
		return stat.Variance(own, nil) + stat.Variance(logs(control), nil), float64(min(len(side), len(control)))
	}
	for i, v := range logs(control) {
		own[i] -= v
	}
	return stat.Variance(own, nil), float64(len(side))
}

// shift is the change of a contrast in one case.
type shift struct {
	index           int // of the case
	value, variance float64
}

// exceeding reports for each case whether a contrast has moved between some earlier rows and a later one. It
// reads no row after that one, so a later result never withdraws a mark. `tested` is false if no case has both values.
func (t *Table) exceeding(c contrast, before []int, after int) (marks []bool, tested bool) {
	all := t.observe(c)
	scale := 4.0 // of a variance
	if t.Metrics[c.metric].Group == metric.Throughput {
		scale = 1
	}
	shared := scale * square(sharedVariation)
	if t.changesMachine(before[0], after) {
		shared = square(machineVariation)
		if c.control == "" {
			return make([]bool, len(t.cases)), false
		}
	}
	var shifts []shift
	rough := false
	for k, now := range all[after] {
		var values []float64
		var last observation
		for _, row := range before {
			if all[row][k].known {
				last = all[row][k]
				values = append(values, last.value)
			}
		}
		if !now.known || values == nil {
			continue
		}
		if c.control == "" { // nothing cancels the machine, which varies at least as much as between rounds
			shared = max(shared, (now.perRun+last.perRun)/2)
		}
		rough = rough || now.rough || last.rough
		shifts = append(shifts, shift{k, now.value - stat.Mean(values, nil), now.variance + last.variance + 2*scale*square(rowVariation)})
	}
	margin := 1.0
	if len(before) > 1 {
		margin = levelMargin
	}
	marks = t.mark(shifts, 2*shared, margin)
	if !slices.Contains(marks, true) {
		return marks, shifts != nil
	}
	// The scatter of earlier results can only raise the noise. Beside the runs' own noise, half of it is enough,
	// because it is uncertain itself and a level of several results has less.
	weight := 1.0
	if rough {
		weight = 2
	}
	var cases []int
	for i, s := range shifts {
		cases = append(cases, s.index)
		shifts[i].variance = max(s.variance, weight*t.scatter(c, cases[i:], after, rough))
	}
	return t.mark(shifts, max(2*shared, weight*t.scatter(c, cases, after, rough)), margin), true
}

// scatter returns the variance of the mean of some cases in the results before a row, or 0 if these are too few.
// Single runs always get some results, even if those include later ones.
func (t *Table) scatter(c contrast, cases []int, until int, rough bool) float64 {
	const newest = 20
	conditions := t.conditionsOf(c.side, c.control)
	var points []point
	for i, row := range t.observe(c) {
		if i >= until && (!rough || len(points) >= fewestForScatter) {
			break
		}
		if slices.ContainsFunc(cases, func(k int) bool { return !row[k].known }) {
			continue
		}
		p := point{conditions: conditions[i]}
		for _, k := range cases {
			p.value += row[k].value / float64(len(cases))
		}
		points = append(points, p)
	}
	if len(points) < fewestToLearnFrom && rough {
		return math.Inf(1)
	}
	if len(points) < fewestToLearnFrom || !rough && len(points) < fewestForScatter && !oftenRepeated(points) {
		return 0 // among a few results, a series of upgrades looks like noise
	}
	return varianceOf(differences(points[max(len(points)-newest, 0):]))
}

// mark tests each case, the cases of each operation together, and all together. If several have moved
// together, those are marked that have their own part in it. `shared` is the variance that no averaging removes.
func (t *Table) mark(shifts []shift, shared, margin float64) []bool {
	const ownPart = 1.64 // standard deviations
	marks := make([]bool, len(t.cases))
	limit := func(tests int) float64 { return margin * distuv.UnitNormal.Quantile(1-testRate/2/float64(tests)) }
	groups := map[string][]shift{}
	for _, s := range shifts {
		marks[s.index] = math.Abs(s.value) > limit(len(shifts))*math.Sqrt(s.variance+shared)
		name := t.cases[s.index].Name
		groups[name] = append(groups[name], s)
	}
	all := [][]shift{shifts}
	for _, group := range groups {
		all = append(all, group)
	}
	for _, group := range all {
		var sum, weights float64
		for _, s := range group {
			sum += s.value / s.variance
			weights += 1 / s.variance
		}
		if weights == 0 || math.Abs(sum/weights) <= limit(1)*math.Sqrt(1/weights+shared) {
			continue
		}
		for _, s := range group {
			along := s.value * math.Copysign(1, sum)
			marks[s.index] = marks[s.index] || along > ownPart*math.Sqrt(s.variance+shared)
		}
	}
	return marks
}

// varianceOf estimates the variance of a result from some differences. It ignores those that stand out from
// their median, which are steps.
func varianceOf(differences []float64) float64 {
	const farthest = 5 // medians, which is over three standard deviations
	limit := farthest * stats.Summarize(differences).Value
	var sum, count float64
	for _, d := range differences {
		if d <= limit {
			sum += d * d / 2
			count++
		}
	}
	return sum / count
}

func square(x float64) float64 { return x * x }
