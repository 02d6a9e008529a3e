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

// StateMissedGoal gives the precision of the headline and the command that sharpens it, or returns "" if
// it is precise enough.
func (s *Summary) StateMissedGoal() string {
	if s.Precise(s.Goal.Precision) {
		return ""
	}
	// This rounds up, so that a missed goal never looks as if it had been reached.
	percent := 1 + sort.Search(widestPercent, func(i int) bool { return s.Precise(float64(i+1) / 100) })
	reached := fmt.Sprintf("The main ratios are known to ±%d %%", percent)
	if percent > widestPercent {
		reached = "The main ratios have no usable confidence interval"
	}
	if s.Goal.Command == "" || s.Undecided() { // an undecided summary has advice of its own
		return reached
	}
	return reached + "; to sharpen them, run `" + s.Goal.Command + "`"
}

// Precise reports whether the confidence intervals of the headline's ratios are within a fraction of
// them. It is true if that fraction is 0, or if the claim has no main setup.
func (s *Summary) Precise(fraction float64) bool {
	claim, bySetup := s.Claim.(Setups)
	if !bySetup || fraction == 0 {
		return true
	}
	return !slices.ContainsFunc(claim.MainPairs(), func(p Pair) bool {
		return p.Ratio.Known() && p.Ratio.High > (1+fraction)*p.Ratio.Value
	})
}
