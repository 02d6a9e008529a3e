package finding

import (
	"fmt"
	"slices"
	"sort"
)

// widestPercent is the half-width from which a confidence interval no longer gives a precision.
const widestPercent = 1000

// Goal is the precision at which a finished experiment aimed.
type Goal struct {
	Precision float64 // a fraction; 0 if there is no goal
	Command   string  // repeats the experiment with more rounds; may be empty
}

// ToSharpen introduces [Findings.SharpeningCommand].
const ToSharpen = "To sharpen the main ratios:"

// SharpeningCommand returns the command line for a headline that is decided but not precise enough, or "".
func (s *Findings) SharpeningCommand() string {
	if s.Goal.Command == "" || s.Precise(s.Goal.Precision) || s.Undecided() { // an undecided summary has advice of its own
		return ""
	}
	return s.Goal.Command
}

// StateMissedGoal gives the precision of the headline, or returns "" if it is precise enough.
func (s *Findings) StateMissedGoal() string {
	if s.Precise(s.Goal.Precision) {
		return ""
	}
	// This rounds up, so that a missed goal never looks as if it had been reached.
	percent := 1 + sort.Search(widestPercent, func(i int) bool { return s.Precise(float64(i+1) / 100) })
	if percent > widestPercent {
		return "The main ratios have no usable confidence interval"
	}
	return fmt.Sprintf("The main ratios are known to ±%d %%", percent)
}

// Precise reports whether the confidence intervals of the headline's ratios are within a fraction of
// them. It is true if that fraction is 0, or if the claim has no main setup.
func (s *Findings) Precise(fraction float64) bool {
	if s.BySetup.All == nil || fraction == 0 {
		return true
	}
	return !slices.ContainsFunc(s.BySetup.MainPairs(), func(p Pair) bool {
		return p.Ratio.Flaw != AtTimer && p.Ratio.Known() && p.Ratio.High > (1+fraction)*p.Ratio.Value
	})
}
