package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"sync"

	moremath "github.com/aclements/go-moremath/stats"
)

// Power is the statistical power at which minimum detectable effects are computed.
const Power = 0.8

// DetectableInBlocks returns the minimum detectable effect, at 80% power and the 0.05
// level, for a planned number of blocks whose log-ratios have the given spread. It is NaN
// with too few blocks.
func DetectableInBlocks(spread float64, blocks int) float64 {
	return math.Expm1(spread * pairedModel(blocks, alpha).shift)
}

// DetectableIn is like DetectableInBlocks, but takes the spread of each group. A log-ratio
// combines the noise of both groups.
func DetectableIn(spread float64, repeats int) float64 {
	return DetectableInBlocks(math.Sqrt2*spread, repeats)
}

// Spread returns a robust estimate of the standard deviation of the values' logarithms:
// 0.05 is about 5%. It is the median pairwise distance (Shamos 1976), scaled for normal
// noise. The log-ratio of two such groups has √2 times this spread, or less if values are
// correlated within blocks. Spread is NaN with fewer than two values or if any is not
// positive.
func Spread(values []float64) float64 {
	logs := scale{logarithmic: true}.each(values)
	if slices.ContainsFunc(logs, func(v float64) bool { return !finite(v) }) {
		return math.NaN()
	}
	slices.Sort(logs)
	return rawSpread(logs) / blocksModel(len(logs), alpha).spread
}

// rawSpread returns the median distance between two values of the same group. If that is
// zero, it returns the pooled standard deviation scaled to the same unit.
func rawSpread(groups ...[]float64) float64 {
	between := distances(groups...)
	if between.n == 0 {
		return math.NaN()
	}
	if median := between.median(); median > 0 {
		return median
	}
	squares, freedom := 0.0, 0.0
	for _, g := range groups {
		squares += float64(len(g)-1) * moremath.Variance(g)
		freedom += float64(len(g) - 1)
	}
	return math.Sqrt(squares/freedom) * normalDistance
}

// normalDistance is the median distance between two standard normal values, whose
// difference has a standard deviation of √2.
var normalDistance = math.Sqrt2 * moremath.StdNormal.InvCDF(0.75)

// model describes how a test behaves on standard normal noise, for one sample size and
// significance level.
type model struct {
	cut    int     // shifts excluded at each end of the interval; negative if the level is unreachable
	shift  float64 // minimum detectable shift at 80% power; NaN with too few values
	spread float64 // expected median pairwise distance

	critical float64 // critical value; paired t-test only
}

// design identifies a test, its sample sizes and its significance level.
type design struct {
	a, b    int // group sizes; if b is 0, a is the number of blocks
	level   float64
	student bool // the paired t-test instead of a rank test
}

// nothing is the model for an empty sample.
var nothing = model{cut: -1, shift: math.NaN(), spread: math.NaN()}

// models caches the model of each design.
var models sync.Map

// blocksModel returns the model of the signed-rank test.
func blocksModel(n int, level float64) model {
	if n < 1 {
		return nothing
	}
	return design{a: n, level: level}.model(func() model {
		m := model{cut: signedRankCut(n, level/2)}
		if n > maxSimulated {
			return m.many(n, 1, level, 1/float64(n))
		}
		return m.simulated(n, 0, func(groups [][]float64) ordered { return averages(groups[0]) })
	})
}

// sidesModel returns the model of the rank-sum test.
func sidesModel(a, b int, level float64) model {
	if min(a, b) < 1 {
		return nothing
	}
	return design{a: a, b: b, level: level}.model(func() model {
		m := model{cut: rankSumCut(a, b, level/2)}
		if max(a, b) > maxSimulated {
			return m.many(a+b, 2, level, 1/float64(a)+1/float64(b))
		}
		return m.simulated(a, b, func(groups [][]float64) ordered { return differences(groups[0], groups[1]) })
	})
}

func (d design) model(computed func() model) model {
	if had, ok := models.Load(d); ok {
		return had.(model)
	}
	m := computed()
	if m.cut < 0 {
		m.shift = math.NaN()
	}
	models.Store(d, m)
	return m
}

const (
	maxSimulated = 20   // larger samples use an approximation
	simulations  = 2000 // number of simulations per sample size; enough to estimate the shift to within 2%
)

// many fills in the model for large samples. `variance` is the variance of the estimated
// shift. The detectable shift is that of the t-test, adjusted by the efficiency of rank
// tests under normal noise, 3/π (Hodges and Lehmann 1956). The median distance has a
// small-sample correction that matches the simulations.
func (m model) many(values, groups int, level, variance float64) model {
	freedom := float64(values - groups)
	m.shift = (student(freedom, 1-level/2) + student(freedom, Power)) * math.Sqrt(math.Pi/3*variance)
	m.spread = normalDistance * (1 + 0.5/float64(values))
	return m
}

// simulated fills in the model by simulation. A shift is detected if the lower bound of
// its interval is above zero. The minimum detectable shift is therefore the 80th
// percentile of the distance between that bound and the true value, so no search is
// needed.
func (m model) simulated(a, b int, shifts func(groups [][]float64) ordered) model {
	noise := rand.New(rand.NewPCG(uint64(a), uint64(b)))
	groups, ends := [][]float64{make([]float64, a), make([]float64, b)}, make([]float64, simulations)
	for i := range ends {
		for _, g := range groups {
			for j := range g {
				g[j] = noise.NormFloat64()
			}
			slices.Sort(g)
		}
		m.spread += rawSpread(groups...) / simulations
		if m.cut >= 0 {
			ends[i] = -shifts(groups).at(m.cut + 1)
		}
	}
	m.shift = percentile(ends, Power)
	return m
}

// percentile sorts values in place and returns the nearest-rank quantile for the given
// fraction.
func percentile(values []float64, share float64) float64 {
	slices.Sort(values)
	return values[max(0, int(math.Ceil(share*float64(len(values))))-1)]
}
