package difference

import (
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// An adaptive gate is a gate with a time budget. It looks at its results after every repeat, and
// stops repeating a workload when they are all decided. The intervals of all looks hold jointly
// (see stats.LevelPerLookFrom), so they are valid whenever and why ever the repeats end.

// maxRepeatsOf returns the most repeats that an adaptive gate allowed for the rows of two sides,
// or 0 unless both sides come from the same gate.
func maxRepeatsOf(a, b []*comparison.Row) (maxRepeats int) {
	for _, r := range a {
		sameExperiment := func(other *comparison.Row) bool { return other.ComparedRun != nil && other.Experiment == r.Experiment }
		if r.ComparedRun != nil && r.Adaptive > maxRepeats && slices.ContainsFunc(b, sameExperiment) {
			maxRepeats = r.Adaptive
		}
	}
	return maxRepeats
}

// levelPerLook returns the part of a significance level that each look of an adaptive gate gets.
func (c Compared) levelPerLook(level float64) float64 {
	maxRepeats := max(c.Adaptive, min(len(c.values[0]), len(c.values[1]))) // more if several experiments are pooled
	if c.Table.Unit == metric.Fraction {                                   // its rank-sum test is not simulated
		return level / float64(max(maxRepeats-c.firstLook()+1, 1))
	}
	return stats.LevelPerLookFrom(c.firstLook(), maxRepeats, level)
}

// ConcludeGated is like conclude for a cell with a threshold. It returns the level at which the
// cell was tested for a regression.
func (c Compared) ConcludeGated(t comparison.Threshold, level float64) (tested float64) {
	if c.ratios != nil {
		tested = c.levelOfRound(level)
		concluded := c.concludeSharingNoise(t.Limit(), tested, (2*comparison.Significance-level)/float64(c.ratios.looks))
		if concluded {
			c.Widened = true
			return tested
		}
	}
	blocks := c.sharedBlocks()
	if len(blocks[0]) == 0 {
		c.conclude(level)
		return 1 - c.Confidence
	}
	// One regression fails the gate, so that end of the interval has the gate's correction. A gate
	// passes only if all results do, which needs no correction (Berger 1982). The other end
	// therefore gets the rest of a 95 % interval's error rate.
	strict, lenient := c.levelPerLook(level), c.levelPerLook(2*comparison.Significance-level)
	look := func(n int) judge.Position {
		return c.lookAt(t, &[2][]stats.Value{blocks[0][:n], blocks[1][:n]}, c.cautious(strict, n), lenient)
	}
	first, last := min(c.firstLook(), c.Adaptive), len(blocks[0])
	decisive := decidingLook(first, last, look, func() bool { return t.Limit().ExceededBy(InUnitOf(t, c).Effect) })
	look(decisive)
	c.Confidence = stats.Confidence
	c.Widened = true
	if last < first {
		for _, d := range []*stats.Difference{c.Difference, InUnitOf(t, c)} {
			withdrawInterval(d, first)
		}
	}
	c.drawVerdict()
	return c.cautious(strict, decisive)
}

// cautious lowers the level of the early looks, which use the t-test. Its far tail is too thin if
// the noise has two modes, and the more so the fewer blocks there are.
func (c Compared) cautious(level float64, blocks int) float64 {
	const lastEarlyLook = 11
	if c.Table.Unit == metric.Fraction || blocks > lastEarlyLook {
		return level
	}
	return level / float64(lastEarlyLook-blocks+2)
}

// decidingLook returns the number of blocks at the look that decides a result, or else `last`. An
// interval beyond the threshold at any look is final. A pass stands unless the estimate has since moved
// beyond the threshold, which `beyond` reports for the most recent call of `look`.
func decidingLook(first, last int, look func(blocks int) judge.Position, beyond func() bool) int {
	passed, revoked := 0, false
	for n := last; n >= first; n-- {
		switch position := look(n); {
		case position == judge.Beyond:
			return n
		case position == judge.Within:
			passed = max(passed, n)
		case n == last:
			revoked = beyond()
		}
	}
	if passed == 0 || revoked {
		return last
	}
	return passed
}

// lookAt sets the cell's difference to that of some blocks, and returns its position. The end of the
// interval that can show a regression has the strict level. The other end has the lenient level,
// but excludes zero only if the strict interval does, so it claims no uncorrected improvement.
func (c Compared) lookAt(t comparison.Threshold, values *[2][]stats.Value, strict, lenient float64) judge.Position {
	narrow := Cell{Difference: &stats.Difference{}, values: values}
	wide := Cell{Difference: c.Difference, values: values}
	narrow.compare(c.Table.Unit, lenient)
	wide.compare(c.Table.Unit, strict)
	c.Absolute = wide.Absolute
	couldRegress, needed := wide.Difference.Enough, wide.Difference.Needed
	for _, d := range []struct{ wide, narrow *stats.Difference }{{wide.Difference, narrow.Difference}, {wide.Absolute, narrow.Absolute}} {
		switch {
		case d.wide == nil:
		case !d.wide.Enough: // a rank test can pass a result with fewer blocks than it needs to fail one
			*d.wide = *d.narrow
			d.wide.Low, d.wide.High = min(d.wide.Low, 0), max(d.wide.High, 0)
		case math.Signbit(t.Share): // the threshold limits a decrease
			d.wide.Low = max(d.wide.Low, min(d.narrow.Low, 0))
		default:
			d.wide.High = min(d.wide.High, max(d.narrow.High, 0))
		}
	}
	d := InUnitOf(t, c)
	position := t.Limit().Locate(d.Low, d.High, d.Low > 0 || d.High < 0)
	// A fraction has no t-test at the early looks, so no look so far could have shown a regression.
	// Unless the result has passed, it has too few repeats.
	if c.Absolute != nil && !couldRegress && position != judge.Within {
		for _, d := range []*stats.Difference{c.Difference, c.Absolute} {
			withdrawInterval(d, needed)
		}
	}
	return position
}

// withdrawInterval marks a difference as having fewer repeats than it needs.
func withdrawInterval(d *stats.Difference, needed int) {
	d.Low, d.High = math.Inf(-1), math.Inf(1)
	d.Enough = false
	d.Needed = max(d.Needed, needed)
}

// sharedBlocks returns the values of the blocks that both sides of an adaptive gate have, in the
// order of the blocks. It returns none if a side has several values in a block.
func (c *Cell) sharedBlocks() (blocks [2][]stats.Value) {
	if c.Adaptive == 0 || c.Merged {
		return blocks
	}
	byBlock := [2]map[int]stats.Value{{}, {}}
	for side, values := range c.values {
		for _, v := range values {
			byBlock[side][v.Block] = v
		}
		if len(byBlock[side]) < len(values) {
			return blocks
		}
	}
	for _, block := range slices.Sorted(maps.Keys(byBlock[0])) {
		if other, shared := byBlock[1][block]; shared {
			blocks[0], blocks[1] = append(blocks[0], byBlock[0][block]), append(blocks[1], other)
		}
	}
	return blocks
}

// firstLook returns the number of repeats from which an adaptive experiment looked at a cell.
func (c Compared) firstLook() int {
	if c.untilHeadline {
		return stats.FewestPaired
	}
	return stats.FirstLookEach
}
