package difference

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// An experiment can be extended after its verdict was seen. Each such look is another chance of a
// false verdict, so the later looks use a stricter level: see stats.LevelAfter.

// EarlierLooks holds the sizes of a comparison each time that its experiment was extended.
type EarlierLooks []stats.Sizes

// looksAt returns the earlier looks at the comparison of two groups of rows, which now have the
// given numbers of values.
func looksAt(a, b []*comparison.Row, now stats.Sizes) (looks EarlierLooks) {
	ofA, ofB := valuesAtLooks(a), valuesAtLooks(b)
	for i := range max(len(ofA), len(ofB)) {
		look := now
		if i < len(ofA) {
			look.A = min(look.A, ofA[i])
		}
		if i < len(ofB) {
			look.B = min(look.B, ofB[i])
		}
		looks = append(looks, look)
	}
	return reserveLooks(looks, a, b, now)
}

// valuesAtLooks returns how many repeats the rows had at each earlier look. If they come from
// several experiments, it considers the one that was extended most often.
func valuesAtLooks(rows []*comparison.Row) []int {
	var latest *comparison.Row
	for _, r := range rows {
		if r.ComparedRun != nil && len(r.Looks) > 0 && (latest == nil || len(r.Looks) > len(latest.Looks)) {
			latest = r
		}
	}
	if latest == nil {
		return nil
	}
	others := map[[2]int64]bool{}
	for _, r := range rows {
		if r.Experiment != latest.Experiment {
			others[[2]int64{r.Experiment, int64(r.Repeat)}] = true
		}
	}
	values := slices.Clone(latest.Looks)
	for i := range values {
		values[i] += len(others)
	}
	return values
}

// Level returns the part of a significance level that the earlier looks leave to a difference.
func (looks EarlierLooks) Level(d *stats.Difference, level float64) float64 {
	return stats.LevelAfter(looks, d.Paired, level)
}

// FollowsVerdict reports whether the cell could have had a verdict before its experiment was extended.
func (c *Cell) FollowsVerdict() bool {
	return c.looks.Level(c.Difference, comparison.Significance) < comparison.Significance
}

// EarlierRegression describes the look at which a result regressed, or returns "". Otherwise a
// short extension would pass a failed gate, only because its intervals are wider.
func (t ThresholdTest) EarlierRegression(c Compared, level float64) string {
	for i, look := range c.PastLooks() {
		var values [2][]stats.Value
		for side, n := range [2]int{look.A, look.B} {
			values[side] = slices.SortedStableFunc(slices.Values(c.values[side]), func(a, b stats.Value) int { return a.Block - b.Block })[:n]
		}
		cell := *c.Cell
		cell.Difference = &stats.Difference{Paired: c.Difference.Paired}
		cell.values = &values
		cell.looks = c.looks[:i]
		cell.Confidence = 0 // makes conclude compute the interval again
		then := c
		then.Cell = &cell
		then.conclude(level)
		if IsClearLoss(t.Threshold, then) || Locate(t.Threshold, then) == judge.Beyond {
			return fmt.Sprintf("it was a regression at %s, and the added repeats have not settled it", format.Count(min(look.A, look.B), "repeat"))
		}
	}
	return ""
}

// extendedAfterVerdict notes that the intervals of some results allow for earlier looks.
func (d *Differences) extendedAfterVerdict() []comparison.Caveat {
	var repeats []int
	for _, c := range d.Compared() {
		if c.FollowsVerdict() && !c.endsEarly() {
			last := c.looks[len(c.looks)-1]
			repeats = append(repeats, min(last.A, last.B))
		}
	}
	if len(repeats) == 0 {
		return nil
	}
	return comparison.NewCaveat(warning.Extended.New(warning.String("repeats", finding.CountRange(repeats))))
}

// Extension says how to add repeats to the experiment that measured all runs of a workload.
type Extension struct {
	Resume        string // the command line that resumes the experiment
	Repeats       int    // the workload's planned repeats
	CouldBePaired bool
}
