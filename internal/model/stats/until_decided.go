package stats

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"

	moremath "github.com/aclements/go-moremath/stats"
)

// Looks is a group sequential design: a schedule of interim analyses ("looks") that lets a
// paired comparison stop as soon as it is decided. Repeated testing inflates the false
// positive rate, so every look uses the same stricter Level (Pocock 1977), chosen to keep
// the overall rate at 5%. The intervals of all looks jointly cover the true effect with
// 95% probability (Jennison and Turnbull 1984), so a decision may rest on any of them.
//
// The signs and ranks of shifts that are symmetric about zero have the same joint
// distribution for any noise (Hájek and Šidák 1967). One simulation therefore gives the
// level for every comparison.
type Looks struct {
	At    []int   // numbers of blocks after which to analyse, ascending
	Level float64 // significance level of each look; the confidence level is 1-Level
}

// Decision is the outcome of a comparison.
type Decision int

// Decisions.
const (
	Undecided Decision = iota
	Different          // the interval excludes zero
	Equal              // the interval lies within the margin
)

const (
	firstLook = 8 // with fewer blocks, p cannot reach the stricter level
	paths     = 20000
)

const (
	// MaxLooks is the maximum number of blocks. Simulation time is quadratic in it.
	MaxLooks = 200
	// FirstLookEach is the number of blocks from which a comparison is usually tested after every block.
	FirstLookEach = 6
)

// PlanLooks plans the interim analyses for at most the given number of blocks: after 8
// blocks, then whenever the number has grown by a third, and after the last block.
func PlanLooks(maxBlocks int) (Looks, error) { return PlanLooksFor(maxBlocks, 1) }

// PlanLooksFor is like [PlanLooks] for several tests, which share the 5% equally (Bonferroni).
// It omits the early looks that have too few blocks to reach the level.
func PlanLooksFor(maxBlocks, tests int) (Looks, error) {
	if maxBlocks < FewestBlocks || maxBlocks > MaxLooks {
		return Looks{}, fmt.Errorf("cannot plan for %d blocks: want %d (the minimum for a verdict) to %d", maxBlocks, FewestBlocks, MaxLooks)
	}
	var at []int
	for n := firstLook; n < maxBlocks; n += max(2, n/3) {
		at = append(at, n)
	}
	at = append(at, maxBlocks)
	level := levelOf(at, 0, alpha/float64(max(tests, 1)))
	for len(at) > 1 && !Reachable(at[0], level) {
		at = at[1:]
	}
	return Looks{at, level}, nil
}

// LevelPerLookFrom returns the significance level at which [CompareAt] may be applied after every
// block from `first` to `last`, so that all looks together keep the given level. Such a
// comparison can end after any block without discarding one. The t-test of the early looks
// assumes normal noise. `first` must be at least [FewestPaired].
func LevelPerLookFrom(first, last int, level float64) float64 {
	if last <= first {
		return level
	}
	if last > MaxLooks {
		return level / float64(last-first+1)
	}
	var at []int
	for n := first; n <= last; n++ {
		at = append(at, n)
	}
	return levelOf(at, fewestRanked, level)
}

// Reachable reports whether a look after this many blocks can reach a significance level.
func Reachable(blocks int, level float64) bool { return math.Ldexp(2, -blocks) <= level }

// Decide compares two groups at the plan's level. A margin of 0.05 means ±5%. The result
// is Undecided unless the number of shared blocks matches a planned look. Each group must be
// within the margin of the other to be Equal, so the decision does not depend on the baseline.
func (l Looks) Decide(a, b []Value, margin float64) (Difference, Decision) {
	d := compareRanks(a, b, l.Level)
	if !d.Paired || !slices.Contains(l.At, d.A) {
		return d, Undecided
	}
	decision := d.Decide(margin)
	if decision == Equal && 1/(1+d.Low) > 1+margin {
		return d, Undecided
	}
	return d, decision
}

// simulated caches the sorted result of minPs by the first and last look and the test,
// because every comparison of a sequential experiment needs the level.
var simulated sync.Map

// levelOf returns the largest per-look level at which the simulated overall false positive
// rate is at least three standard errors below `rate`. If the rate is too small to simulate, it
// is divided among the looks.
func levelOf(at []int, rankedFrom int, rate float64) float64 {
	key := [3]int{at[0], at[len(at)-1], rankedFrom}
	cached, known := simulated.Load(key)
	if !known {
		cached = slices.Sorted(slices.Values(minPs(at, rankedFrom)))
		simulated.Store(key, cached)
	}
	sortedPs, _ := cached.([]float64)
	within := int((rate - 3*math.Sqrt(rate*(1-rate)/paths)) * paths)
	for within > 0 && sortedPs[within-1] == sortedPs[within] {
		within-- // equal p-values must fall on the same side of the level
	}
	divided := rate / float64(len(at))
	if within <= 0 {
		return divided
	}
	return max(sortedPs[within-1], divided)
}

// minPs simulates many comparisons with no true difference. For each comparison, it
// returns the smallest p-value of any look. Looks with fewer blocks than rankedFrom use the t-test.
func minPs(at []int, rankedFrom int) []float64 {
	noise := rand.New(rand.NewPCG(1977, 1984))
	ps := make([]func(sum int) float64, len(at))
	for i, n := range at {
		ps[i] = untiedP(n)
	}
	smallestPs, shifts := make([]float64, paths), make([]float64, at[len(at)-1])
	for path := range smallestPs {
		sum := 0
		look := 0
		p := 1.0
		for i := range shifts {
			shifts[i] = noise.NormFloat64()
			for _, earlier := range shifts[:i+1] {
				if earlier+shifts[i] > 0 { // the number of positive Walsh averages equals the rank sum
					sum++
				}
			}
			switch n := i + 1; {
			case n != at[look]:
				continue
			case n < rankedFrom:
				p = min(p, studentP(moremath.Mean(shifts[:n])/moremath.StdDev(shifts[:n])*math.Sqrt(float64(n)), pairedFreedom(n)))
			default:
				p = min(p, ps[look](sum))
			}
			look++
		}
		smallestPs[path] = p
	}
	return smallestPs
}

// untiedP returns a function that gives the two-sided p-value of a rank sum of n untied
// shifts.
func untiedP(n int) func(sum int) float64 {
	total, ranks := n*(n+1)/2, make([]int, n)
	for i := range ranks {
		ranks[i] = i + 1
	}
	if n > exactRanks {
		deviation := math.Sqrt(float64(n*(n+1)*(2*n+1)) / 24)
		return func(sum int) float64 {
			return normalP(math.Abs(float64(total)/2-float64(sum))-0.5, deviation)
		}
	}
	p := exactP(ranks)
	return func(sum int) float64 { return p[min(sum, total-sum)] }
}
