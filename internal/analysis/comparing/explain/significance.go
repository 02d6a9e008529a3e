package explain

import (
	"maps"
	"math"
	"slices"

	moremath "github.com/aclements/go-moremath/stats"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// minSpread is the minimum standard deviation assumed for logarithms, because a few
// repeats can agree closely by chance.
const minSpread = 0.02

// shift is the change of a signal, as the logarithm of a ratio.
type shift struct {
	effect float64
	min    float64 // the lower confidence bound of the effect's magnitude; at least 0
	p      float64
}

// test compares a signal's values on the two sides. The tests of [stats.Compare] alone are
// too weak here: with four repeats, their results are rarely significant after a
// correction for dozens of signals. This function therefore also applies a two-sample
// t-test. It takes the result with the smaller p-value, and doubles that p-value to
// correct for running two tests.
func test(c Case, s signal) shift {
	var values [2][]stats.Value
	for side, runs := range c.Sides {
		for i, r := range runs {
			values[side] = append(values[side], stats.Value{Block: r.Block, Value: s.values[side][i] + s.floor})
		}
	}
	best := welch(logarithms(values[0]), logarithms(values[1]))
	if d := stats.Compare(values[0], values[1]); d.Paired && d.Enough && d.P < best.p {
		best = shift{math.Log1p(d.Effect), max(0, math.Log1p(d.Low), -math.Log1p(d.High)), d.P}
	}
	best.p = min(1, 2*best.p)
	return best
}

// logarithms returns the mean logarithm of each block.
func logarithms(values []stats.Value) []float64 {
	blocks := map[int][]float64{}
	for _, v := range values {
		blocks[v.Block] = append(blocks[v.Block], math.Log(v.Value))
	}
	var means []float64
	for _, block := range slices.Sorted(maps.Keys(blocks)) {
		means = append(means, moremath.Mean(blocks[block]))
	}
	return means
}

// welch applies Welch's t-test.
func welch(a, b []float64) shift {
	na, nb := float64(len(a)), float64(len(b))
	va, vb := max(moremath.Variance(a), minSpread*minSpread)/na, max(moremath.Variance(b), minSpread*minSpread)/nb
	t := moremath.TDist{V: (va + vb) * (va + vb) / (va*va/(na-1) + vb*vb/(nb-1))}
	effect, standardError := moremath.Mean(b)-moremath.Mean(a), math.Sqrt(va+vb)
	s := shift{effect: effect, p: 2 * t.CDF(-math.Abs(effect)/standardError)}
	if s.p < 1-stats.Confidence {
		s.min = max(0, math.Abs(effect)-moremath.InvCDF(t)((1+stats.Confidence)/2)*standardError)
	}
	return s
}

// Fewest is the number of repeats that each side needs.
const Fewest = 4

// Enough reports whether both sides have enough repeats.
func (c Case) Enough() bool {
	for _, runs := range c.Sides {
		blocks := map[int]bool{}
		for _, r := range runs {
			blocks[r.Block] = true
		}
		if len(blocks) < Fewest {
			return false
		}
	}
	return true
}
