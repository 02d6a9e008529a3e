package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// AdviseExtension makes the summary of a workload advise more repeats of its experiment instead of a
// new experiment. That advice stays if the phases must be lengthened, or the sides need fresh clusters.
func (s *Summary) AdviseExtension(w *comparison.Workload, e difference.Extension) {
	if s.Command == "" || s.Findings.MakesFair || s.comparesReusedClusters() {
		return
	}
	s.couldBePaired = e.CouldBePaired && !w.Answers.Has(metric.SlowestSecond) // paired runs have none
	repeats := max(s.repeatsToExtendTo(), e.Repeats+1)
	if s.Findings.Longer == "" && repeats <= practicalRepeats {
		s.extendTo = repeats
		s.Command = nextcommand.WithRepeats(e.Resume, repeats)
	}
}

// repeatsToExtendTo is like RepeatsNeeded, but allows for the present analysis, which an extension turns into an interim one.
func (s *Summary) repeatsToExtendTo() int {
	n := max(s.RepeatsNeeded, stats.FewestBlocks)
	if s.Differences == nil {
		return n
	}
	primary := slices.Clone(s.mainTests)
	if primary == nil {
		primary = moreslices.Filter(s.Differences.Compared(), func(c difference.Compared) bool { return c.Primary })
	}
	primary = slices.DeleteFunc(primary, func(c difference.Compared) bool { return !c.Difference.Enough || c.Confidence == 0 })
	for _, c := range primary {
		if c.Outcome == finding.Inconclusive {
			looks := append(slices.Clone(c.PastLooks()), stats.Sizes{A: c.Difference.A, B: c.Difference.B})
			nextLevel := looks.Level(c.Difference, comparison.Significance/float64(len(primary)))
			return max(n, stats.RepeatsAt(s.RepeatsNeeded, 1-c.Confidence, nextLevel))
		}
	}
	return n
}

// adviceToRepeat returns the advice of a summary that has a command.
func (s *Summary) adviceToRepeat() string {
	text := format.If(s.couldBePaired, "A new experiment with "+nextcommand.Paired+" usually needs fewer repeats. ")
	if s.extendTo > 0 {
		return text + "Extending this experiment to about " + format.Count(s.extendTo, "repeat") + " should settle it:"
	}
	longer := format.If(s.Findings.Longer != "", s.Findings.Longer+" and ")
	return text + "A new experiment with " + longer + "about " + format.Count(s.RepeatsNeeded, "repeat") + " in total should settle it:"
}
