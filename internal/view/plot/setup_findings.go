package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// summarized returns a copy of a workload that keeps its summary, which is slow to compute.
func summarized(l *conclusion.Workload) *conclusion.Workload {
	own := l.Copy()
	own.Summary = l.Summarize()
	return own
}

// hasMatrixFindings reports whether a summary compares the setups of a matrix.
func hasMatrixFindings(s *summary.Summary) bool {
	claim := s.Findings.BySetup
	return claim.Hardware != nil || s.Matrix != nil && len(claim.All) > 1
}

// noteOmissions names the results that are missing.
func noteOmissions(f *chart.Figure, setups finding.Setups) {
	if text := setups.Omissions(); text != "" && !slices.Contains(f.Missing, text) {
		f.Missing = append(f.Missing, text)
	}
}
