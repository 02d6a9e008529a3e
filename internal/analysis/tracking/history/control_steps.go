package history

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// This file finds the steps of a contrast. docs/guides/trust.md describes the method.

// These are standard deviations of a throughput's logarithm between experiments.
// For other metrics, sharedVariation and rowVariation are doubled.
const (
	sharedVariation     = 0.02  // at least this much is shared by all setups and operations
	rowVariation        = 0.015 // at least this much is each one's own
	deploymentVariation = 0.05  // is assumed for each store until the scatter of its results shows better
	machineVariation    = 0.13  // replaces sharedVariation between two machines
)

const (
	testRate         = 0.001 // the false positive rate of one comparison with the noise of the runs
	historyRate      = 0.01  // that of all dates together, in the comparison with the scatter
	assumedDegrees   = 2     // the degrees of freedom that deploymentVariation is worth
	fewestForScatter = 6     // results
)

// interval says what was recorded between a result and the one before it.
type interval struct {
	upgraded bool // a side has another version or setup
	recorded bool // anything but a label or a plugin changed
	machine  bool // the machine changed
	workload bool // the workload, the suite or the emulated hardware changed
}

func (c *contrast) intervals() []interval {
	all := make([]interval, len(c.occasions))
	for i := 1; i < len(all); i++ {
		interval := &all[i]
		for _, p := range c.pairs {
			for _, l := range p.lines() {
				for _, e := range l.eventsBetween(c.occasions[i-1], c.occasions[i]) {
					interval.upgraded = interval.upgraded || e.changesStore()
					interval.recorded = interval.recorded || e.Kind != EventLabel && e.Kind != EventPlugin
					interval.machine = interval.machine || e.Key == MachineKey
					interval.workload = interval.workload || e.Key == WorkloadKey || e.Key == SuiteKey || e.Key == HardwareKey
				}
			}
		}
	}
	return all
}

// changesStore ignores a rebuilt plugin, which every upgrade of benchctl brings to all sides.
func (e Event) changesStore() bool {
	return KindOf(e.Key) == EventVersion || KindOf(e.Key) == EventSetup
}

// step lies between the levels [from, at) and [at, until), which are indexes into a contrast's occasions.
type step struct{ from, at, until int }

// stepTest tests each pair of a contrast, the pairs of each operation together, and those of each metric together.
type stepTest struct {
	*contrast
	between []interval
	rare    bool         // recorded changes are rare enough to be suspects, unlike nightly builds
	means   []*meanRatio // the first ones are those of the single pairs

	anyDate, knownDate float64 // the limits for the scatter, in standard deviations
}

// meanRatio is the mean of the ratios of some pairs.
type meanRatio struct {
	members []int
	limit   float64   // for the noise of the runs, in standard deviations
	values  []float64 // by result
	sums    []float64 // of the values before each result
	noise   []moments // of the differences that count as scatter, before each result
}

type moments struct{ count, sum, squares float64 }

func newStepTest(c *contrast) *stepTest {
	n := len(c.occasions)
	t := &stepTest{contrast: c, between: c.intervals(), anyDate: quantile(historyRate / float64(n-1)), knownDate: quantile(historyRate)}
	uneventful := 0
	for _, i := range t.between[1:] {
		if !i.recorded {
			uneventful++
		}
	}
	t.rare = n < fewestForScatter || 3*uneventful >= n-1 // at least a third of the intervals
	metrics := groupsOfPairs(c.pairs, func(l *Line) string { return l.Metric.Name })
	limit := quantile(testRate * float64(len(metrics)) / float64(len(c.pairs)))
	for k := range c.pairs {
		t.addMean([]int{k}, limit)
	}
	for _, members := range slices.Concat(metrics, groupsOfPairs(c.pairs, (*Line).subject)) {
		if len(members) > 1 {
			t.addMean(members, quantile(testRate))
		}
	}
	return t
}

// quantile returns the number of standard deviations that a normal variable exceeds in either direction at some rate.
func quantile(rate float64) float64 { return distuv.UnitNormal.Quantile(1 - rate/2) }

// addMean adds the mean ratio of the pairs with the indexes in `members`. Its scatter comes from the differences
// between consecutive results, except for those at a rare recorded change and those that stand out as steps.
func (t *stepTest) addMean(members []int, limit float64) {
	const deviations, medians, fewestForMedian = 2.5, 5, 4
	n := len(t.occasions)
	m := &meanRatio{members: members, limit: limit, values: make([]float64, n), sums: make([]float64, n+1), noise: make([]moments, n+1)}
	isNoise := func(at int) bool { return at > 0 && (!t.rare || !t.between[at].recorded) }
	var sizes []float64
	for i := range n {
		for _, k := range members {
			m.values[i] += t.ratios[k][i].value / float64(len(members))
		}
		m.sums[i+1] = m.sums[i] + m.values[i]
		if isNoise(i) {
			sizes = append(sizes, math.Abs(m.difference(i)))
		}
	}
	farthest := deviations * math.Sqrt(2*t.deploymentVariance())
	if len(sizes) >= fewestForMedian {
		farthest = max(farthest, medians*median(sizes))
	}
	var total moments
	for i := range n {
		if isNoise(i) && math.Abs(m.difference(i)) < farthest {
			total.count++
			total.sum += m.difference(i)
			total.squares += square(m.difference(i))
		}
		m.noise[i+1] = total
	}
	t.means = append(t.means, m)
}

func square(x float64) float64 { return x * x }

func (t *stepTest) deploymentVariance() float64 {
	return float64(len(t.pairs[0].lines())) * square(deploymentVariation)
}

func (m *meanRatio) difference(at int) float64 { return m.values[at] - m.values[at-1] }

func (m *meanRatio) size(s step) float64 {
	return (m.sums[s.until]-m.sums[s.at])/float64(s.until-s.at) - (m.sums[s.at]-m.sums[s.from])/float64(s.at-s.from)
}

// scatter returns the variance of the results before `until`, without a steady trend and without the step to one result.
func (m *meanRatio) scatter(at, until int) (variance, degrees float64) {
	total := m.noise[until]
	if at < until && m.noise[at+1].count > m.noise[at].count {
		total.count--
		total.sum -= m.difference(at)
		total.squares -= square(m.difference(at))
	}
	if total.count < 2 {
		return 0, 0
	}
	degrees = total.count - 1
	return max(total.squares-square(total.sum)/total.count, 0) / degrees / 2, degrees
}

// deviation returns the standard deviation of the difference between a result and the one before it.
// It reads later results only if single runs need them, so that they rarely withdraw a step.
func (t *stepTest) deviation(m *meanRatio, at int) float64 {
	scale := 4.0 // twice the standard deviation is four times the variance
	if t.pairs[m.members[0]].own.group() == metric.Throughput {
		scale = 1
	}
	shared := scale * square(sharedVariation)
	if t.between[at].machine {
		shared = square(machineVariation)
	}
	before, after := t.ratios[m.members[0]][at-1], t.ratios[m.members[0]][at]
	if !t.hasControl() { // nothing cancels the machine, which varies at least as much as between rounds
		shared = max(shared, (before.perRun+after.perRun)/2)
	}
	precision := 0.0
	for _, k := range m.members {
		precision += 1 / (t.ratios[k][at-1].variance + t.ratios[k][at].variance + 2*scale*square(rowVariation))
	}
	variance := 1/precision + 2*shared
	if before.rough || after.rough {
		scatter, degrees := m.scatter(at, max(at, fewestForScatter))
		return math.Sqrt(max(variance, 2*scatter*uncertainty(degrees)))
	}
	scatter, degrees := m.scatter(at, at)
	if degrees >= 2 { // next to the noise of the runs, half of it is enough
		variance = max(variance, scatter)
	}
	return math.Sqrt(variance)
}

// strength divides a step by the largest one that noise explains. The step must exceed the noise of single results.
// A store can also be faster in all runs of an experiment, so the step's levels must exceed the scatter of all results.
// That limit is lower for an upgrade, whose date was not found by searching.
func (t *stepTest) strength(m *meanRatio, s step, upgraded bool) float64 {
	assumed, limit := t.deploymentVariance(), t.anyDate
	if upgraded && t.rare {
		assumed, limit = square(sharedVariation), t.knownDate
	}
	scatter, degrees := m.scatter(s.at, len(t.occasions))
	if scatter == 0 && !upgraded && t.ratios[m.members[0]][s.at].rough { // equal single runs show only how they were rounded
		return 0
	}
	variance := (assumedDegrees*assumed + degrees*scatter) / (assumedDegrees + degrees)
	ofLevels := math.Abs(m.size(s)) / limit / math.Sqrt(variance/float64(s.at-s.from)+variance/float64(s.until-s.at))
	// A step that once exceeded the noise of the runs keeps doing so while its level grows.
	greatest := math.Abs(m.size(s))
	for until := s.at + 1; until < min(s.until, s.at+fewestForScatter); until++ {
		greatest = max(greatest, m.size(step{s.from, s.at, until})*math.Copysign(1, m.size(s)))
	}
	return min(ofLevels, greatest/m.limit/t.deviation(m, s.at))
}

// steps begins with a level for each result, and joins the two levels with the weakest step until all steps exceed the noise.
// No level extends to another machine or workload.
func (t *stepTest) steps() (found []step) {
	starts := make([]int, len(t.occasions)+1) // of the levels, and the end of the last
	for i := range starts {
		starts[i] = i
	}
	stepAfter := func(level int) step { return step{starts[level], starts[level+1], starts[level+2]} }
	strengths := make([]float64, len(t.occasions)-1)
	for i := range strengths {
		strengths[i] = t.greatestStrength(stepAfter(i))
	}
	for len(strengths) > 0 && slices.Min(strengths) <= 1 {
		weakest := slices.Index(strengths, slices.Min(strengths))
		strengths = slices.Delete(strengths, weakest, weakest+1)
		starts = slices.Delete(starts, weakest+1, weakest+2)
		for i := max(weakest-1, 0); i < min(weakest+1, len(strengths)); i++ {
			strengths[i] = t.greatestStrength(stepAfter(i))
		}
	}
	for i := range strengths {
		if t.canCompare(starts[i+1]) {
			found = append(found, stepAfter(i))
		}
	}
	return found
}

func (t *stepTest) greatestStrength(s step) (greatest float64) {
	i := t.between[s.at]
	if i.machine || i.workload {
		return math.Inf(1)
	}
	for _, m := range t.means {
		greatest = max(greatest, t.strength(m, s, i.upgraded))
	}
	return greatest
}

// canCompare reports whether a result can be compared with the one before it.
func (t *stepTest) canCompare(at int) bool {
	return !t.between[at].workload && (t.hasControl() || !t.between[at].machine)
}

// moved reports for each pair whether it moved at a step. That needs a mean with the pair whose step exceeds
// the noise, and a significant move of the pair itself in the same direction.
func (t *stepTest) moved(s step, upgraded bool) []bool {
	const ownPart = 1.64 // standard deviations
	moved := make([]bool, len(t.pairs))
	for _, m := range t.means {
		if t.strength(m, s, upgraded) <= 1 {
			continue
		}
		for _, k := range m.members {
			along := t.means[k].size(s) * math.Copysign(1, m.size(s))
			moved[k] = moved[k] || along > ownPart*t.deviation(t.means[k], s.at)
		}
	}
	return moved
}
