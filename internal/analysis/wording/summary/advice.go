package summary

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// lacksClusters reports whether reused clusters leave some result of the summary without a verdict.
func (s *Summary) lacksClusters() bool {
	return s.Differences != nil && slices.ContainsFunc(s.Differences.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.FewClusters.Code })
}

// comparesReusedClusters reports whether the sides ran on different reused clusters. More runs on those add no repeats.
func (s *Summary) comparesReusedClusters() bool {
	if s.Differences == nil {
		return false
	}
	return slices.ContainsFunc(s.Differences.Compared(), func(c difference.Compared) bool {
		baseline := c.RowsOf(0)
		side := c.RowsOf(c.Side)
		return len(baseline) > 0 && len(side) > 0 &&
			!maps.Equal(difference.ClustersOf(comparison.RunsOf(baseline)), difference.ClustersOf(comparison.RunsOf(side)))
	})
}

// practicalRepeats is the largest number of repeats that is advised. Beyond it, reducing the
// noise is quicker.
const practicalRepeats = 100

// Advice returns a sentence on how to settle an inconclusive result, or "". If there is a
// Command, the sentence ends with a colon and the caller shows the command after it.
func (s *Summary) Advice() string {
	switch {
	case s.unfinished != nil:
		return s.unfinished.Advice()
	case s.Findings.MakesFair:
		return "To compare like for like:"
	case s.Command != "" && s.Command == s.Findings.SharpeningCommand():
		return finding.ToSharpen
	case s.RepeatsNeeded == 0 && s.lacksClusters() && s.Command == "":
		return "To settle it, run the experiment without reusing clusters."
	case s.RepeatsNeeded == 0 && s.lacksClusters():
		return "To settle it, run the experiment without reusing clusters" + format.If(s.Findings.Longer != "", ", and with "+s.Findings.Longer) + ":"
	case !s.needsAdvice():
		return ""
	case s.RepeatsNeeded > practicalRepeats:
		return "More repeats are unlikely to settle it: use " + format.If(!s.paired, "paired runs, ") + "a quieter machine or a wider margin."
	}
	if s.Command == "" {
		return "A new experiment with about " + format.Count(s.RepeatsNeeded, "repeat") + " in total should settle it, if it includes all setups."
	}
	return s.adviceToRepeat()
}

// needsAdvice reports whether an inconclusive result is worth settling. Once the main claim is
// decided, that holds only if few repeats would settle another case of two sides.
func (s *Summary) needsAdvice() bool {
	if s.Findings.MakesFair || s.ranksNoStores() {
		return false
	}
	found := s.Findings
	if s.RepeatsNeeded == 0 || !found.Decided() {
		return s.RepeatsNeeded > 0
	}
	return s.RepeatsNeeded <= practicalRepeats && len(found.Sides) == 2
}

// needsRerun reports whether a practical number of independent repeats could settle the result.
func (s *Summary) needsRerun() bool {
	if s.RepeatsNeeded == 0 {
		return s.lacksClusters() && !s.Findings.MakesFair && !s.ranksNoStores()
	}
	return s.needsAdvice() && s.RepeatsNeeded <= practicalRepeats
}

// adviseRerun advises a new experiment. `command` has measured all runs of the workload.
func (s *Summary) adviseRerun(w *comparison.Workload, command string) {
	repeats := s.RepeatsNeeded
	if repeats == 0 { // reused clusters have left no estimate
		repeats = stats.FewestBlocks
		for _, r := range w.Runs {
			repeats = max(repeats, r.Repeat+1)
		}
	}
	var pace design.Pace
	if w.Runs[0].Pace != nil {
		pace = *w.Runs[0].Pace
	}
	s.Command, s.Findings.Longer = nextcommand.Rerun(command, repeats, pace, tooShort(w)...)
}
