package stats

import (
	"math"
	"sort"
	"sync"

	moremath "github.com/aclements/go-moremath/stats"
)

// Sizes are the numbers of values in the two groups of a comparison.
type Sizes struct{ A, B int }

// minLeft is the fraction of a significance level that later looks share even if the first look
// has spent more than the rest. No test could reach a level of zero.
const minLeft = 0.01

// LevelAfter returns the significance level for a comparison that was looked at with fewer values,
// so that all looks together keep the given level (alpha spending, Lan and DeMets 1983).
//
// The first look that could give a verdict used the whole level, because no further look was
// planned. Its test is conservative, though, and spends only its true false positive rate. The
// k-th look after it gets 1/(k(k+1)) of the rest, and these fractions add up to 1.
func LevelAfter(looks []Sizes, paired bool, level float64) float64 {
	for i, look := range looks {
		if spent := look.falsePositives(paired, level); spent > 0 {
			k := float64(len(looks) - i)
			return max(level-spent, minLeft*level) / (k * (k + 1))
		}
	}
	return level
}

// rates caches falsePositives by design.
var rates sync.Map

// falsePositives returns the true false positive rate of [CompareAt] at a significance level. It
// is 0 if the values are too few for a verdict. The rate of the t-test assumes normal noise.
func (s Sizes) falsePositives(paired bool, level float64) float64 {
	n, of := min(s.A, s.B), design{a: s.A, b: s.B, level: level}
	if paired {
		of.a, of.b = n, 0
	}
	cached, _ := rates.Load(of)
	if rate, known := cached.(float64); known {
		return rate
	}
	rate := level
	switch {
	case n < 1, paired && n < FewestPaired:
		rate = 0
	case paired && n < fewestRanked:
		rate = studentP(student(float64(pairedFreedom(n)), 1-level/2), n-1)
	case paired:
		rate = largestP(untiedP(n), n*(n+1)/4, level)
	case max(s.A, s.B) <= maxSimulated:
		sums := moremath.UDist{N1: s.A, N2: s.B}
		rate = largestP(func(u int) float64 { return 2 * sums.CDF(float64(u)) }, s.A*s.B/2, level)
	}
	rates.Store(of, rate)
	return rate
}

// largestP returns the largest p-value of a rank test that is significant, or 0. The function p
// rises from the statistic 0 to the statistic `middle`.
func largestP(p func(statistic int) float64, middle int, level float64) float64 {
	if n := sort.Search(middle, func(statistic int) bool { return p(statistic) > level }); n > 0 {
		return p(n - 1)
	}
	return 0
}

// RepeatsAt estimates the repeats that give an interval at the level `to` the width that the given
// repeats give it at the level `from`.
func RepeatsAt(repeats int, from, to float64) int {
	ratio := math.Erfcinv(to) / math.Erfcinv(from)
	return int(math.Ceil(float64(repeats) * ratio * ratio))
}
