package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// An experiment with a budget but without a gate repeats until its headline is decided. Package difference
// judges its ratios. A difference that is no ratio gets the sequential test of an adaptive gate.

// Undecided reports whether more repeats are needed to tell which side is best.
func (s *Summary) Undecided() bool { return s.Findings.Undecided() }

// Provisional returns the ratio behind the headline as measured so far, as a clause.
func (s *Summary) Provisional() string { return s.Findings.Provisional() }

// adviseSuite replaces the advice to add repeats if the command that compared the stores had too few
// for any verdict, and a suite can choose their number instead.
func (s *Summary) adviseSuite(command string) {
	tooFew := !slices.ContainsFunc(s.of.Runs, func(r *comparison.Run) bool { return r.Repeat+1 >= stats.FewestPaired })
	if !tooFew || s.unlike || !s.Undecided() || !slices.Equal(s.Differences.By, []string{"store"}) {
		return
	}
	if suite := nextcommand.AsComparisonSuite(command); suite != "" {
		s.Command = suite
		s.usesSuite = true
	}
}
