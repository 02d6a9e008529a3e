package stats

import (
	"encoding/json"
	"math"
	"slices"
)

// Value is one repeat of what is compared.
type Value struct {
	Block int     // in which it was measured; negative: in none
	Value float64 // one that is NaN or infinite is no measurement and is left out
}

// Difference is how much two sides of repeats differ, and how sure that is.
type Difference struct {
	Paired bool // by the blocks that both sides have
	A, B   int  // values of each side that were compared; paired: blocks, both the same

	Effect     float64 // of B over A, as a share: 0.1 is 10 % more; NaN where a side has no value
	Low, High  float64 // its interval (95 % unless CompareAt chose another level), with the effect in it; infinite where there are too few
	P          float64 // of the two-sided test that nothing differs; NaN where a side has no value
	Enough     bool    // enough repeats for p to come to the level at which it is judged
	Needed     int     // how many that takes: blocks, or values of each side
	Spread     float64 // of the log-ratios of blocks, or of the logarithms of each side; NaN of fewer than two
	Detectable float64 // the least share that so many repeats show in 80 %; NaN where not known

	level   float64 // at which it is judged
	noise   float64 // the spread, or more where the interval is wider than that
	student bool    // the test is the paired t-test
	linear  bool    // the spread is a share of A's median already, not a logarithm
}

// Compare compares two sides of repeats.
//
// If the sides share most blocks of the smaller one, and at least four, it compares within
// these blocks, so that drift between blocks cancels. Each block gives the logarithm of B
// over A; several values of one side count as their mean logarithm. Other blocks are ignored.
// Up to 11 blocks get the paired t-test, and the effect is the geometric mean of the ratios.
// More get the signed-rank test (Wilcoxon 1945), which resists outliers, and the effect is the
// shift of Hodges and Lehmann (1963) with its exact interval.
//
// Otherwise the sides are independent. P is that of benchstat, of the test of
// Mann and Whitney (1947), and the effect as there the ratio of the medians. The
// interval is that of the shift of Hodges and Lehmann between logarithms, widened
// to the effect where the ratio of the medians lies outside.
//
// Zero and what is below has no logarithm. Where any value is so, all differences
// are plain ones, and effect and interval are shares of A's median: 0 where
// nothing differs, and infinite for what there is more of than none.
func Compare(a, b []Value) Difference { return CompareAt(a, b, alpha) }

const alpha = 1 - Confidence // how often there is a difference where nothing differs

// CompareAt is Compare at another significance level. The interval is at one minus the level.
func CompareAt(a, b []Value, level float64) Difference {
	a, b = measured(a), measured(b)
	s := scaleOf(a, b)
	shifts := s.withinBlocks(a, b)
	switch n := len(shifts); {
	case n >= fewestRanked:
		return s.paired(shifts, level)
	case n >= fewestPaired, n > 0 && n == max(len(a), len(b)): // too few for either test, so Needed counts blocks
		slices.Sort(shifts)
		return s.pairedT(shifts, level)
	}
	return s.apart(numbers(a), numbers(b), level)
}

// CompareAbsolute compares values that are often zero, such as error rates. The effect and its
// interval are B minus A, in the unit of the values. It always uses the rank-sum test and
// ignores blocks: such values are too skewed for the paired t-test, in which one very bad run
// would hide that all the others are bad too.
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

// At returns the difference as it is judged at another level than 0.05, such as one
// of many: whether the repeats are enough, how many it takes, and what they show. The
// interval stays as it is; CompareAt computes it at the other level.
func (d Difference) At(level float64) Difference {
	d.level = level
	m := d.model(d.A, d.B)
	d.Enough, d.Detectable = m.cut >= 0, d.detectable(m)
	for d.Needed = 1; d.leastP(d.Needed) > level; d.Needed++ {
		continue
	}
	return d
}

// leastP returns the least p that n blocks can come to, or n values of each side.
func (d Difference) leastP(n int) float64 {
	switch {
	case d.student && n < fewestPaired:
		return 1
	case d.student:
		return 0
	case d.Paired:
		return math.Ldexp(2, -n)
	}
	return leastRankSum(n, n)
}

// DetectableWith returns the least share that n repeats would show in 80 %, of
// each side or blocks, if they spread as these: the smaller it is the less a
// difference can hide behind p over 0.05. It is NaN where n is not enough for a
// verdict or the spread is not known.
func (d Difference) DetectableWith(n int) float64 { return d.detectable(d.model(n, n)) }

// Known reports whether there is an interval.
func (d Difference) Known() bool { return finite(d.Low) && finite(d.High) }

// MarshalJSON leaves out what is not known.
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
	}{Paired: d.Paired, A: d.A, B: d.B, Effect: known(d.Effect), P: known(d.P), Enough: d.Enough, Needed: d.Needed, Spread: known(d.Spread), Detectable: known(d.Detectable)}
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

// spreading adds the spread of sorted values. The ranks that the interval comes from
// heed outliers which the spread hardly does: what can be seen is never less than
// half of the interval is wide.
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
