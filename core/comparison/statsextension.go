package comparison

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// An experiment can be extended after its verdict was seen. Each such look is another chance of a
// false verdict, so the later looks use a stricter level: see stats.LevelAfter.

// earlierLooks holds the sizes of a comparison each time that its experiment was extended.
type earlierLooks []stats.Sizes

// looksAt returns the earlier looks at the comparison of two groups of rows, which now have the
// given numbers of values.
func looksAt(a, b []*Row, now stats.Sizes) (looks earlierLooks) {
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
func valuesAtLooks(rows []*Row) []int {
	var latest *Row
	for _, r := range rows {
		if r.Run != nil && len(r.looks) > 0 && (latest == nil || len(r.looks) > len(latest.looks)) {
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
	values := slices.Clone(latest.looks)
	for i := range values {
		values[i] += len(others)
	}
	return values
}

// level returns the part of a significance level that the earlier looks leave to a difference.
func (looks earlierLooks) level(d *stats.Difference, level float64) float64 {
	return stats.LevelAfter(looks, d.Paired, level)
}

// looks returns the earlier looks at the cell.
func (c *Cell) looks() earlierLooks {
	if c.extended == nil {
		return nil
	}
	return *c.extended
}

// followsVerdict reports whether the cell could have had a verdict before its experiment was extended.
func (c *Cell) followsVerdict() bool {
	return c.looks().level(c.Difference, Significance) < Significance
}

// earlierRegression describes the look at which a result regressed, or returns "". Otherwise a
// short extension would pass a failed gate, only because its intervals are wider.
func (t thresholdTest) earlierRegression(c Compared, level float64) string {
	for i, look := range c.pastLooks() {
		var values [2][]stats.Value
		for side, n := range [2]int{look.A, look.B} {
			values[side] = slices.SortedStableFunc(slices.Values(c.values[side]), func(a, b stats.Value) int { return a.Block - b.Block })[:n]
		}
		cell, then := *c.Cell, c
		cell.Difference, cell.values, cell.extended, cell.Confidence = &stats.Difference{Paired: c.Difference.Paired}, &values, new(c.looks()[:i]), 0
		then.Cell = &cell
		then.conclude(level)
		if t.threshold.isClearLoss(then) || t.threshold.locate(then) == gate.Beyond {
			return fmt.Sprintf("it was a regression at %s, and the added repeats have not settled it", format.Count(min(look.A, look.B), "repeat"))
		}
	}
	return ""
}

// extendedAfterVerdict notes that the intervals of some results allow for earlier looks.
func (d *Differences) extendedAfterVerdict() []Caveat {
	var repeats []int
	for _, c := range d.Compared() {
		if c.followsVerdict() && !c.endsEarly() {
			last := c.looks()[len(c.looks())-1]
			repeats = append(repeats, min(last.A, last.B))
		}
	}
	if len(repeats) == 0 {
		return nil
	}
	return caveat(warning.Extended.New(warning.String("repeats", finding.CountRange(repeats))))
}

// Extension says how to add repeats to the experiment that measured all runs of a workload.
type Extension struct {
	Resume        string // the command line that resumes the experiment
	Repeats       int    // the workload's planned repeats
	CouldBePaired bool
}

// AdviseExtension makes the summary of a workload advise more repeats of its experiment instead of a
// new experiment. That advice stays if the phases must be lengthened, or the sides need fresh clusters.
func (s *Summary) AdviseExtension(l *Workload, e Extension) {
	if s.Command == "" || s.Findings.MakesFair || s.usesSuite || s.comparesReusedClusters() {
		return
	}
	s.couldBePaired = e.CouldBePaired && !l.Answers.Has(metric.SlowestSecond) // paired runs have none
	if n := max(s.repeatsToExtendTo(), e.Repeats+1); !s.Findings.Lengthens && n <= practicalRepeats {
		s.extendTo, s.Command = n, nextcommand.WithRepeats(e.Resume, n)
	}
}

// repeatsToExtendTo is like RepeatsNeeded, but allows for the present look.
func (s *Summary) repeatsToExtendTo() int {
	n := max(s.RepeatsNeeded, stats.FewestBlocks)
	if s.Differences == nil {
		return n
	}
	var primary []Compared
	for _, t := range s.mainTests {
		primary = append(primary, t.Compared)
	}
	if primary == nil {
		primary = slices.DeleteFunc(s.Differences.Compared(), func(c Compared) bool { return !c.Primary })
	}
	primary = slices.DeleteFunc(primary, func(c Compared) bool { return !c.Difference.Enough || c.Confidence == 0 })
	for _, c := range primary {
		if c.Outcome == finding.Inconclusive {
			looks := append(slices.Clone(c.pastLooks()), stats.Sizes{A: c.Difference.A, B: c.Difference.B})
			return max(n, stats.RepeatsAt(s.RepeatsNeeded, 1-c.Confidence, looks.level(c.Difference, Significance/float64(len(primary)))))
		}
	}
	return n
}

// adviceToRepeat returns the advice of a summary that has a command.
func (s *Summary) adviceToRepeat() string {
	text := phrase.If(s.couldBePaired, "A new experiment with "+nextcommand.Paired+" usually needs fewer repeats. ")
	if s.extendTo > 0 {
		return text + "Extending this experiment to about " + format.Count(s.extendTo, "repeat") + " should settle it:"
	}
	longer := phrase.If(s.Findings.Lengthens, "longer phases and ")
	return text + "A new experiment with " + longer + "about " + format.Count(s.RepeatsNeeded, "repeat") + " in total should settle it:"
}
