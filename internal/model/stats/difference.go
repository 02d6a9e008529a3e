package stats

import (
	"encoding/json"
	"math"
	"slices"
)

// Value is the result of one repeat.
type Value struct {
	Block int     // block in which it was measured; negative if none
	Value float64 // ignored if NaN or infinite
}

// Difference is the effect size and significance of a comparison of group B with baseline
// A.
type Difference struct {
	Paired bool // compared within the blocks that both groups share
	A, B   int  // number of values compared in each group; if paired, both are the number of blocks

	Effect     float64 // relative change from A to B: 0.1 is 10% more; NaN if a group is empty
	Low, High  float64 // confidence interval, which contains Effect (95% unless set by CompareAt); infinite with too few repeats
	P          float64 // two-sided p-value; NaN if a group is empty
	Enough     bool    // whether there are enough repeats to reach the significance level
	Needed     int     // minimum number of blocks, or of values per group, for the Enough field to be true
	Spread     float64 // spread of the blocks' log-ratios, or of each group's logarithms; NaN with fewer than two values
	Detectable float64 // minimum detectable effect at 80% power; NaN if unknown

	level   float64 // significance level
	noise   float64 // the Spread field, raised if the interval implies a larger spread
	student bool    // the test is the paired t-test
	linear  bool    // the spread is a fraction of A's median, not a logarithm
}

// Compare compares group b with the baseline a.
//
// If the groups share at least four blocks, and these are most of the smaller group's
// blocks, Compare compares within the shared blocks, so that drift between blocks cancels.
// Other blocks are ignored. Each shared block gives the logarithm of the ratio B/A. If a
// group has several values in a block, the mean of their logarithms is used. With up to 11
// blocks, Compare uses the paired t-test, and the effect is the geometric mean of the
// ratios. With more blocks, it uses the signed-rank test (Wilcoxon 1945), which resists
// outliers, and the effect is the Hodges-Lehmann (1963) estimate with its exact confidence
// interval.
//
// Otherwise the groups are treated as independent. As in benchstat, the p-value comes from
// the Mann-Whitney (1947) test and the effect is the ratio of the medians. The interval is
// the Hodges-Lehmann interval on logarithms, widened if necessary to contain the effect.
//
// If any value is zero or negative, absolute differences replace logarithms, and the
// effect and interval are fractions of A's median. If that median is zero, the effect is 0
// when the groups do not differ, and infinite otherwise.
func Compare(a, b []Value) Difference { return CompareAt(a, b, alpha) }

const alpha = 1 - Confidence // default significance level

// CompareAt is like [Compare], at the given significance level. The confidence level of
// the interval is 1-level.
func CompareAt(a, b []Value, level float64) Difference {
	a, b = measured(a), measured(b)
	s := scaleOf(a, b)
	shifts := s.withinBlocks(a, b)
	switch n := len(shifts); {
	case n >= fewestRanked:
		return s.paired(shifts, level)
	case n >= FewestPaired, n > 0 && n == max(len(a), len(b)): // too few for either test, so Needed counts blocks
		slices.Sort(shifts)
		return s.pairedT(shifts, level)
	}
	return s.apart(numbers(a), numbers(b), level)
}

// CompareAbsolute compares values that are often zero, such as error rates. The effect and
// its interval are B minus A, in the unit of the values. It always uses the rank-sum test
// and ignores blocks, because such values are too skewed for the paired t-test. In that
// test, one very bad run would hide the fact that all the other runs are bad too.
func CompareAbsolute(a, b []Value, level float64) Difference {
	return scale{base: 1}.apart(numbers(measured(a)), numbers(measured(b)), level)
}

// RelativeTo converts a result of CompareAbsolute to fractions of a base. Any change from a
// base of zero is infinite.
func (d Difference) RelativeTo(base float64) Difference {
	s := scale{base: math.Abs(base)}
	for _, v := range []*float64{&d.Effect, &d.Low, &d.High, &d.Spread, &d.Detectable, &d.noise} {
		*v = s.share(*v)
	}
	return d
}

// compareRanks always uses a rank test, whose null distribution does not depend on the noise.
func compareRanks(a, b []Value, level float64) Difference {
	a, b = measured(a), measured(b)
	s := scaleOf(a, b)
	if shifts := s.withinBlocks(a, b); len(shifts) > 0 {
		return s.paired(shifts, level)
	}
	return s.apart(numbers(a), numbers(b), level)
}

// At recomputes the fields Enough, Needed and Detectable at another significance level,
// such as a level corrected for multiple comparisons. The interval is unchanged; use
// [CompareAt] to recompute it.
func (d Difference) At(level float64) Difference {
	d.level = level
	m := d.model(d.A, d.B)
	d.Enough, d.Detectable = m.cut >= 0, d.detectable(m)
	for d.Needed = 1; d.minP(d.Needed) > level; d.Needed++ {
		continue
	}
	return d
}

// minP returns the smallest possible p-value with n blocks, or n values per group.
func (d Difference) minP(n int) float64 {
	switch {
	case d.student && n < FewestPaired:
		return 1
	case d.student:
		return 0
	case d.Paired:
		return math.Ldexp(2, -n)
	}
	return minRankSum(n, n)
}

// Known reports whether the confidence interval is finite.
func (d Difference) Known() bool { return finite(d.Low) && finite(d.High) }

// MarshalJSON omits NaN and infinite values.
func (d Difference) MarshalJSON() ([]byte, error) {
	document := struct {
		Paired     bool     `json:"paired"`
		A          int      `json:"a"`
		B          int      `json:"b"`
		Effect     *float64 `json:"effect,omitempty"`
		Low        *float64 `json:"low,omitempty"`
		High       *float64 `json:"high,omitempty"`
		P          *float64 `json:"p,omitempty"`
		Enough     bool     `json:"enough"`
		Needed     int      `json:"needed"`
		Spread     *float64 `json:"spread,omitempty"`
		Detectable *float64 `json:"detectable,omitempty"`
	}{
		Paired:     d.Paired,
		A:          d.A,
		B:          d.B,
		Effect:     known(d.Effect),
		P:          known(d.P),
		Enough:     d.Enough,
		Needed:     d.Needed,
		Spread:     known(d.Spread),
		Detectable: known(d.Detectable),
	}
	if d.Known() {
		document.Low, document.High = &d.Low, &d.High
	}
	return json.Marshal(document)
}

func known(v float64) *float64 {
	if !finite(v) {
		return nil
	}
	return &v
}

func finite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

func (s scale) paired(shifts []float64, level float64) Difference {
	n := len(shifts)
	slices.Sort(shifts)
	walsh, m := averages(shifts), blocksModel(n, level)
	d := Difference{Paired: true, A: n, B: n, Effect: s.share(walsh.median()), P: signedRank(shifts)}
	d.Low, d.High = s.interval(walsh, m.cut)
	return s.spreading(d, m, shifts).At(level)
}

func (s scale) apart(a, b []float64, level float64) Difference {
	nan := math.NaN()
	d := Difference{A: len(a), B: len(b), Effect: nan, Low: math.Inf(-1), High: math.Inf(1), P: nan, Spread: nan, noise: nan}
	if len(a) == 0 || len(b) == 0 {
		return d.At(level)
	}
	slices.Sort(a)
	slices.Sort(b)
	d.P = rankSum(a, b)
	before, after := Summarize(a).Value, Summarize(b).Value
	d.Effect = (after - before) / before
	if !s.logarithmic {
		d.Effect = s.share(after - before)
	}
	a, b = s.each(a), s.each(b)
	m := sidesModel(len(a), len(b), level)
	d.Low, d.High = s.interval(differences(a, b), m.cut)
	d.Low, d.High = min(d.Low, d.Effect), max(d.High, d.Effect)
	return s.spreading(d, m, a, b).At(level)
}

// spreading computes the spread from sorted values. The rank-based interval reacts to
// outliers more than the spread does, so the noise estimate is raised until the detectable
// effect is at least half the interval's width.
func (s scale) spreading(d Difference, m model, groups ...[]float64) Difference {
	d.linear = !s.logarithmic
	d.Spread = rawSpread(groups...) / m.spread
	half := (d.High - d.Low) / 2
	if d.linear {
		d.Spread /= s.base
	} else {
		half = math.Log1p(half)
	}
	d.noise = d.Spread
	if finite(half) {
		d.noise = max(d.noise, half/m.shift)
	}
	return d
}

func (d Difference) model(a, b int) model {
	if d.student {
		return pairedModel(a, d.level)
	}
	if d.Paired {
		return blocksModel(a, d.level)
	}
	return sidesModel(a, b, d.level)
}

func (d Difference) detectable(m model) float64 {
	if d.linear {
		return d.noise * m.shift
	}
	return math.Expm1(d.noise * m.shift)
}

// Test names the statistical test behind the difference.
func (d Difference) Test() string {
	switch {
	case d.student:
		return "paired t"
	case d.Paired:
		return "signed rank"
	}
	return "rank sum"
}
