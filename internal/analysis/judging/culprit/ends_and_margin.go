package culprit

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// comparison is the state of a group sequential test of two revisions.
type comparison struct {
	difference  *stats.Difference // at the latest look; nil before the first
	significant bool
	equal       bool // of the ends
	confirmed   bool // of a confirmation
	partial     bool // of a confirmation: significant, but clearly not most of the change
	more        int  // the rounds until the next look, or 0 if the test has ended
}

// test looks at the rounds of two revisions until ended returns true.
func (l looks) test(rounds [][]float64, ended func(c *comparison, rounds [][]float64) bool) comparison {
	var c comparison
	for _, n := range l.at {
		if n > len(rounds) {
			c.more = n - len(rounds)
			break
		}
		before, after := make([]stats.Value, n), make([]stats.Value, n)
		for i, round := range rounds[:n] {
			before[i], after[i] = stats.Value{Block: i, Value: round[0]}, stats.Value{Block: i, Value: round[1]}
		}
		d := stats.CompareAt(before, after, l.level)
		c = comparison{difference: &d, significant: d.Decide(Margin) == stats.Different, equal: d.Decide(Margin) == stats.Equal}
		if ended(&c, rounds[:n]) {
			break
		}
	}
	return c
}

func (s *Search) compareEnds() comparison {
	return endsLooks.test(s.ends, func(c *comparison, _ [][]float64) bool { return c.significant || c.equal })
}

// confirmation tests whether a range holds the change. Its revisions must differ significantly in
// the direction of the ends, and by most of the ends' difference: the estimate is at least
// 1-likeShare of it, and more than half of it with a one-sided confidence of 95%.
//
// A confirmation that is unlikely to succeed stops early. If the search then returns to the same
// range, it continues until it clearly cannot succeed.
func (a *analysis) confirmation(p pair) comparison {
	returned := slices.Contains(a.refuted, p)
	return confirmLooks.test(a.confirms[p], func(c *comparison, rounds [][]float64) bool {
		sameDirection := (c.difference.Effect > 0) == a.increased
		c.significant = c.significant && sameDirection
		e := estimateOf(a.differences(rounds))
		// excess returns how far the effect exceeds a share of the change, and the standard error.
		excess := func(share float64) (by, standardError float64) {
			return math.Copysign(1, a.change.mean) * (e.mean - share*a.change.mean), math.Hypot(e.standardError(), share*a.change.standardError())
		}
		overHalf, halfError := excess(0.5)
		overMost, mostError := excess(1 - likeShare)
		c.confirmed = c.significant && overMost >= 0 && overHalf >= halfError*stats.PooledCritical(e.df, 0.1)
		tooSmall := func(level float64) bool { return overMost < -mostError*stats.PooledCritical(e.df, level) }
		c.partial = c.significant && tooSmall(confirmLooks.level)
		return c.confirmed || tooSmall(confirmLooks.level) || !returned && tooSmall(0.05)
	})
}

// Margin is the fraction within which the ends count as equal.
const Margin = stats.DefaultMargin

// The comparisons of two revisions are group sequential tests. Their levels times their numbers
// of looks are at most 5% (Bonferroni).
var (
	endsLooks    = looks{at: []int{4, 7, 10, 14, 20, 28, 40}, level: 0.005}
	confirmLooks = looks{at: []int{6, 9, 13, 20, 32}, level: 0.01}
)

type looks struct {
	at    []int // total numbers of rounds
	level float64
}
