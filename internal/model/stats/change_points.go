package stats

import (
	"encoding/json"
	"math"
	"slices"

	"github.com/aclements/go-moremath/mathx"
	moremath "github.com/aclements/go-moremath/stats"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// Change is a change point: a position at which the level of a series shifts.
type Change struct {
	At            int     // index of the first value of the new level
	Before, After float64 // geometric means of the adjacent segments; arithmetic if any value is not positive
	Effect        float64 // relative change from Before to After, as a fraction
	Low, High     float64 // 95% confidence interval of Effect
	P             float64 // p-value, corrected for the number of candidate positions
}

// MarshalJSON omits infinite values, which occur when the earlier level is zero.
func (c Change) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		At     int      `json:"at"`
		Before float64  `json:"before"`
		After  float64  `json:"after"`
		Effect *float64 `json:"effect,omitempty"`
		Low    *float64 `json:"low,omitempty"`
		High   *float64 `json:"high,omitempty"`
		P      float64  `json:"p"`
	}{c.At, c.Before, c.After, known(c.Effect), known(c.Low), known(c.High), c.P})
}

// FewestForChanges is the minimum length of a series in which a change point can be
// detected.
const FewestForChanges = 2 * shortestLevel

const (
	shortestLevel = 4    // minimum number of values in a segment
	weak          = 0.05 // maximum p-value of a candidate split
	sureChange    = 0.01 // maximum corrected p-value of a change point
)

// levels is a series divided into segments at candidate change points.
type levels struct {
	scale      scale
	values     []float64 // transformed by the [scale]
	index      []int     // position of each value in the original series
	cuts       []int     // start of each segment after the first, ascending
	step       float64   // median absolute difference between consecutive values
	dependence float64   // number of correlated values that count as one independent value
	outliers   *outliers // nil unless the series is one of a family
	resolution float64   // unit to which the original values were rounded; 0 if unknown
}

// great is the outlier threshold, as a multiple of the median difference between
// consecutive values. For normal noise it is nearly four standard deviations.
const great = 4

func newLevels(series []float64) *levels {
	l := &levels{scale: scale{logarithmic: true}}
	for i, v := range series {
		if finite(v) {
			l.values, l.index = append(l.values, v), append(l.index, i)
			l.scale.logarithmic = l.scale.logarithmic && v > 0
		}
	}
	l.values = l.scale.each(l.values)
	if len(l.values) >= 2*shortestLevel {
		l.look()
	}
	return l
}

// look estimates the noise and the autocorrelation of the series. With autocorrelation,
// squared differences at lag 2 exceed those at lag 1. Large differences are capped, so
// that change points, trends and outliers are not mistaken for autocorrelation. If
// dropping the large differences gives a lower estimate than capping them, they are
// dropped. The reason is that a change point appears in two lag-2 differences but only one
// lag-1 difference, which biases a short series even after capping.
func (l *levels) look() {
	overOne, overTwo := l.steps(1), l.steps(2)
	slices.Sort(overOne)
	l.step, l.dependence = overOne[len(overOne)/2], 1
	if l.step == 0 {
		return
	}
	cut := square(l.cutDown(overTwo)) / square(l.cutDown(overOne))
	without := square(l.withoutGreat(overTwo)) / square(l.withoutGreat(overOne))
	kept := min(max(0, min(cut, without)-1), 0.9)
	l.dependence = (1 + kept) / (1 - kept)
}

func (l *levels) cutDown(steps []float64) []float64 {
	cut := slices.Clone(steps)
	for i, step := range cut {
		cut[i] = min(step, great*l.step)
	}
	return cut
}

func (l *levels) withoutGreat(steps []float64) []float64 {
	return moreslices.Filter(steps, func(step float64) bool { return !(step > great*l.step) })
}

// square returns the mean square of steps, or 0 if there are none.
func square(steps []float64) float64 {
	sum := 0.0
	for _, step := range steps {
		sum += step * step
	}
	return sum / float64(max(len(steps), 1))
}

// steps returns the absolute differences between values at the given lag.
func (l *levels) steps(over int) []float64 {
	steps := make([]float64, len(l.values)-over)
	for i := range steps {
		steps[i] = math.Abs(l.values[i+over] - l.values[i])
	}
	return steps
}

// find returns the change points whose p-value is at most `sure`, in order.
//
// It splits the series recursively where the energy distance between the leading values
// and a following segment is largest (E-divisive; Matteson and James 2014). Each candidate
// is tested with a t-test between the adjacent segments (Fleming et al. 2023). Unlike a
// permutation test, the t-test is deterministic and works on short segments. As in that
// paper, weak splits are kept at first and merged at the end, weakest first.
//
// In addition, the test uses logarithms, outliers are winsorized, p-values are multiplied
// by the number of candidate positions (Bonferroni), and the effective sample size is
// reduced for autocorrelation. NaN and infinite values are
// ignored. E-divisive takes quadratic time, so long ranges are scanned instead.
func (l *levels) find(sure float64) []Change {
	l.divide(sure)
	return l.changes()
}

// divide sets the cuts whose p-value is at most `sure`.
func (l *levels) divide(sure float64) {
	l.split(0, len(l.values))
	l.join(sure)
	l.settle()
	l.join(sure)
}

// split recursively divides a range at its best candidate change point.
func (l *levels) split(from, to int) {
	at, ok := l.candidate(from, to)
	if !ok {
		return
	}
	l.split(from, at)
	l.cuts = append(l.cuts, at)
	l.split(at, to)
}

// candidate returns the best position at which to split a range, if it has one.
func (l *levels) candidate(from, to int) (at int, ok bool) {
	if to-from > longRange {
		start, at, until := l.scan(from, to)
		return at, l.test(start, at, until).p <= weak/float64(to-from)
	}
	at, until, ok := l.farthest(from, to)
	return at, ok && l.test(from, at, until).p <= weak
}

// farthest returns the segment [at, until) with the largest energy distance from the
// values [from, at) before it.
func (l *levels) farthest(from, to int) (at, until int, ok bool) {
	values := l.values[from:to]
	n := len(values)
	if n < 2*shortestLevel {
		return 0, 0, false
	}
	// For each cut, the sums of pairwise distances before, across and after it.
	before := make([]float64, n)
	across := make([]float64, n)
	after := make([]float64, n)
	greatest := math.Inf(-1)
	for last, v := range values {
		toAll := 0.0
		for _, earlier := range values[:last] {
			toAll += math.Abs(v - earlier)
		}
		toBefore := 0.0
		for cut, earlier := range values[:last] {
			across[cut] += toBefore
			after[cut] += toAll - toBefore
			a, b := float64(cut), float64(last+1-cut)
			if cut >= shortestLevel && b >= shortestLevel {
				energy := a * b / (a + b) * (2*across[cut]/(a*b) - before[cut]/(a*(a-1)/2) - after[cut]/(b*(b-1)/2))
				if energy > greatest {
					at = from + cut
					until = from + last + 1
					greatest = energy
				}
			}
			toBefore += math.Abs(v - earlier)
		}
		across[last] = toAll
		if last+1 < n {
			before[last+1] = before[last] + toAll
		}
	}
	return at, until, true
}

// join removes cuts, weakest first, until all remaining cuts are significant.
func (l *levels) join(sure float64) {
	tests := make([]tested, len(l.cuts))
	for i := range l.cuts {
		tests[i] = l.testCut(i)
	}
	for len(l.cuts) > 0 {
		weakest := 0
		for i, t := range tests {
			if t.p >= tests[weakest].p {
				weakest = i
			}
		}
		if tests[weakest].p <= sure {
			return
		}
		l.cuts, tests = slices.Delete(l.cuts, weakest, weakest+1), slices.Delete(tests, weakest, weakest+1)
		for i := max(0, weakest-1); i < min(weakest+1, len(l.cuts)); i++ {
			tests[i] = l.testCut(i)
		}
	}
}

// settle moves each cut to the best position between its neighbouring cuts.
func (l *levels) settle() {
	for i := range l.cuts {
		from, to := l.around(i)
		if to-from > longRange {
			at, _, _ := l.locate(from, l.cuts[i], to)
			l.cuts[i] = min(max(at, from+shortestLevel), to-shortestLevel)
		} else if at, _, ok := l.farthest(from, to); ok {
			l.cuts[i] = at
		}
	}
}

// around returns the range covered by the two segments next to a cut.
func (l *levels) around(cut int) (from, to int) {
	to = len(l.values)
	if cut > 0 {
		from = l.cuts[cut-1]
	}
	if cut+1 < len(l.cuts) {
		to = l.cuts[cut+1]
	}
	return from, to
}

// tested is the result of a t-test between two segments.
type tested struct {
	before, after      float64
	deviation, freedom float64 // standard error and degrees of freedom of the difference
	p                  float64
}

// testCut tests a cut and corrects its p-value for the number of candidate positions.
func (l *levels) testCut(cut int) tested {
	from, to := l.around(cut)
	t := l.test(from, l.cuts[cut], to)
	t.p = max(t.p, l.chanceOfOutliers(from, l.cuts[cut], to, t))
	t.p = min(1, t.p*float64(len(l.values)-2*shortestLevel+1))
	return t
}

// test compares the segments [from, at) and [at, to) with Student's t-test.
func (l *levels) test(from, at, to int) tested {
	a, b := float64(at-from), float64(to-at)
	first, second := slices.Sorted(slices.Values(l.values[from:at])), slices.Sorted(slices.Values(l.values[at:to]))
	before, squaresBefore := l.level(first, second[len(second)/2])
	after, squaresAfter := l.level(second, first[len(first)/2])
	freedom := max(1, (a+b)/l.dependence-2)
	variance := max((squaresBefore+squaresAfter)/max(a+b-2, 1), l.roundingVariance(min(before, after)))
	deviation := math.Sqrt(variance * l.dependence * (1/a + 1/b))
	t := tested{before, after, deviation, freedom, 1}
	const rounding = 1e-9
	if shift := after - before; math.Abs(shift) > rounding*max(math.Abs(before), math.Abs(after)) {
		t.p = mathx.BetaInc(freedom/(freedom+shift*shift/deviation/deviation), freedom/2, 0.5)
	}
	return t
}

// level returns the mean and the sum of squared deviations of sorted values, after
// clamping outliers around the median. If the count is even, the median is taken as the
// point between the two middle values that is closest to the other segment, so that two
// outliers among four values do not form a new level.
func (l *levels) level(sorted []float64, other float64) (mean, squares float64) {
	lower, upper := sorted[(len(sorted)-1)/2], sorted[len(sorted)/2]
	middle := min(max(other, lower), upper)
	maxDeviation := great * l.step
	if maxDeviation == 0 {
		maxDeviation = math.Inf(1)
	}
	near := make([]float64, len(sorted))
	for i, v := range sorted {
		near[i] = min(max(v, middle-maxDeviation), middle+maxDeviation)
	}
	mean = moremath.Mean(near)
	for _, v := range near {
		squares += (v - mean) * (v - mean)
	}
	return mean, squares
}

func (l *levels) changes() []Change {
	var changes []Change
	for i, at := range l.cuts {
		t, s := l.testCut(i), l.scale
		before, after := s.unscaled(t.before), s.unscaled(t.after)
		s.base = math.Abs(before)
		shift, half := t.after-t.before, t.deviation*student(t.freedom, (1+Confidence)/2)
		changes = append(changes, Change{At: l.index[at], Before: before, After: after,
			Effect: s.share(shift), Low: s.share(shift - half), High: s.share(shift + half), P: t.p})
	}
	return changes
}

// longRange is the number of values above which a range is scanned instead of split by
// E-divisive.
const longRange = 128
