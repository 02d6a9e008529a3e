package stats

import (
	"math"
	"slices"
)

// Sequence is a series of values in time order. NaN is a missing value.
type Sequence struct {
	Values []float64
	// Breaks holds ascending positions at which the conditions are known to have changed. No
	// level extends across a break.
	Breaks []int
}

// Segments is a sequence divided into levels. All positions are indexes into its values.
type Segments struct {
	// Cuts holds the position of the first value after each change point, ascending. It does not
	// include breaks.
	Cuts []int

	levels *levels
}

// familyLevel is the nominal false alarm rate of [SegmentTogether]. It is well below 5 %, because
// real noise is neither normal nor independent.
const familyLevel = 0.02

// SegmentTogether finds the change points of several sequences by E-divisive, as one family
// of tests (Bonferroni): if all sequences are constant, fewer than 5 % of calls find any. It also
// returns the significance level for one further test of each sequence, at a given position.
func SegmentTogether(all []Sequence) (found []Segments, level float64) {
	found = make([]Segments, len(all))
	var searched []*levels
	for i, s := range all {
		l := newLevels(s.Values)
		l.resolution, found[i].levels = resolutionOf(s.Values), l
		if len(l.values) >= FewestForChanges {
			searched = append(searched, l)
		} else {
			l.dependence = 1
		}
	}
	poolDependence(searched)
	poolOutliers(searched)
	level = min(sureChange, familyLevel/float64(max(len(searched), 1)))
	for i, s := range all {
		found[i].search(s.Breaks, level)
	}
	return found, level
}

// poolDependence moves each sequence's autocorrelation towards that of the others, and towards a
// typical value. The estimate from a dozen values is so noisy that it hides large steps.
func poolDependence(all []*levels) {
	const (
		typical      = 0.15
		weight       = 40 // number of values at which a sequence's own estimate counts half
		maxSequences = 4  // the sequences share their noise, so they count as at most this many
	)
	correlation := func(l *levels) float64 { return (l.dependence - 1) / (l.dependence + 1) }
	var sum, count float64
	for _, l := range all {
		n := float64(len(l.values))
		sum, count = sum+n*correlation(l), count+n
	}
	share := min(1, maxSequences/float64(max(len(all), 1)))
	common := (share*sum + weight*typical) / (share*count + weight)
	for _, l := range all {
		n := float64(len(l.values))
		r := (n*correlation(l) + weight*common) / (n + weight)
		l.dependence = (1 + r) / (1 - r)
	}
}

// search finds the change points between the breaks.
func (s *Segments) search(breaks []int, level float64) {
	l, from := s.levels, 0
	for i := 0; i <= len(breaks); i++ {
		to := len(l.values)
		if i < len(breaks) {
			to = l.rank(breaks[i])
		}
		part := *l
		part.values, part.index = l.values[from:to], l.index[from:to]
		part.divide(level * float64(to-from) / float64(len(l.values)))
		for cut := range part.cuts {
			start, end := part.around(cut)
			part.cuts[cut], _, _ = part.locate(start, part.cuts[cut], end)
			s.Cuts = append(s.Cuts, part.index[part.cuts[cut]])
		}
		from = to
	}
}

// rank returns the number of known values before a position.
func (l *levels) rank(position int) int {
	i, _ := slices.BinarySearch(l.index, position)
	return i
}

// Known returns the number of known values in [from, to).
func (s Segments) Known(from, to int) int { return s.levels.rank(to) - s.levels.rank(from) }

// Plausible returns the range of positions at which the change at a cut may have happened, given
// the levels [from, cut) and [cut, to). The range includes missing values before the cut.
func (s Segments) Plausible(from, cut, to int) (earliest, latest int) {
	l := s.levels
	_, earliest, latest = l.locate(l.rank(from), l.rank(cut), l.rank(to))
	return min(l.index[earliest-1]+1, cut), max(l.index[latest], cut)
}

// Step is the difference between two adjacent levels.
type Step struct {
	Before, After float64 // as in [Change]
	P             float64 // not corrected

	tested tested
	scale  scale
}

// Step compares the values in [from, at) with those in [at, to). Each range needs a known value.
func (s Segments) Step(from, at, to int) Step {
	l := s.levels
	t, scale := l.test(l.rank(from), l.rank(at), l.rank(to)), l.scale
	before := scale.unscaled(t.before)
	scale.base = math.Abs(before)
	return Step{Before: before, After: scale.unscaled(t.after), P: t.p, tested: t, scale: scale}
}

// Effect returns the relative change, as a fraction. It is infinite for a change from zero.
func (s Step) Effect() float64 { return s.scale.share(s.tested.after - s.tested.before) }

// Interval returns the confidence interval of the relative change, at a significance level.
func (s Step) Interval(level float64) (low, high float64) {
	low, high = s.shifts(level)
	return s.scale.share(low), s.scale.share(high)
}

// AbsoluteInterval is like Interval, in the unit of the values.
func (s Step) AbsoluteInterval(level float64) (low, high float64) {
	low, high = s.shifts(level)
	if s.scale.logarithmic {
		return s.Before * math.Expm1(low), s.Before * math.Expm1(high)
	}
	return low, high
}

func (s Step) shifts(level float64) (low, high float64) {
	shift, half := s.tested.after-s.tested.before, s.tested.deviation*student(s.tested.freedom, 1-level/2)
	return shift - half, shift + half
}
