package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// setupsOf returns a summary's comparison of setups, which is empty if it makes another claim.
func setupsOf(s *comparison.Summary) finding.Setups {
	claim, _ := s.Findings.Claim.(finding.Setups)
	return claim
}

// summarized returns a copy of a workload that keeps its summary, which is slow to compute.
func summarized(l *conclusion.Workload) *conclusion.Workload {
	own := l.Copy()
	own.Summary = l.Summarize()
	return own
}

// hasMatrixFindings reports whether a summary compares the setups of a matrix.
func hasMatrixFindings(s *comparison.Summary) bool {
	claim := setupsOf(s)
	return claim.Hardware != nil || s.Matrix != nil && len(claim.All) > 1
}

// noteOmissions names the results that are missing.
func noteOmissions(f *chart.Figure, s *comparison.Summary) {
	if text := setupsOf(s).Omissions(); text != "" && !slices.Contains(f.Missing, text) {
		f.Missing = append(f.Missing, text)
	}
}
