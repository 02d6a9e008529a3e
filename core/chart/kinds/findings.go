package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// setupsOf returns a summary's comparison of setups, which is empty if it makes another claim.
func setupsOf(s *comparison.Summary) finding.Setups {
	claim, _ := finding.Of(s).Claim.(finding.Setups)
	return claim
}

// summarized returns a copy of a workload that keeps its summary, which is slow to compute.
func summarized(l *comparison.Workload) *comparison.Workload {
	own := *l
	own.Summary = l.Summarize()
	return &own
}

// hasMatrixFindings reports whether a summary compares the setups of a matrix.
func hasMatrixFindings(s *comparison.Summary) bool {
	claim := setupsOf(s)
	return claim.Hardware != nil || s.Matrix != nil && len(claim.All) > 1
}

// validFindings returns a workload's summary if it compares setups and a chart may state it, or else nil.
func validFindings(l *comparison.Workload) *comparison.Summary {
	if s := l.Summarize(); len(setupsOf(s).All) > 0 && len(s.Invalid) == 0 && mayConclude(l) {
		return s
	}
	return nil
}

// addFindings puts the findings about nodes and threads below a title that ranks the stores.
func addFindings(f *chart.Figure, l *comparison.Workload) {
	s := validFindings(l)
	if s == nil {
		return
	}
	noteOmissions(f, s)
	f.Findings = append(f.Findings, finding.Of(s).Qualifiers()...)
	claim := setupsOf(s)
	if len(claim.Stores) == 1 { // the title has all other findings
		return
	}
	for _, scaling := range claim.Scalings {
		if selection.Varies(l.Runs, finding.MatrixKeys[scaling.Dimension]) {
			f.Findings = append(f.Findings, scaling.Title(finding.Of(s))+".")
		}
	}
}

// stateFinding makes the finding about one key the title, if there is such a finding.
func stateFinding(f *chart.Figure, l *comparison.Workload, key string) {
	s := validFindings(l)
	if s == nil {
		return
	}
	if title := titleOf(s, key); title != "" {
		f.Title = title
		f.Finding = nil
		noteOmissions(f, s)
	}
}

func titleOf(s *comparison.Summary, key string) string {
	found := finding.Of(s)
	switch claim := setupsOf(s); {
	case key == "store" && claim.Hardware != nil: // the chart lacks the other latencies
		return mainTitle(s)
	case key == "store" && len(claim.Stores) > 1:
		return found.Title(found.TitleOf(key))
	}
	return found.TitleOf(key)
}

// noteOmissions names the results that are missing.
func noteOmissions(f *chart.Figure, s *comparison.Summary) {
	if text := setupsOf(s).Omissions(); text != "" && !slices.Contains(f.Missing, text) {
		f.Missing = append(f.Missing, text)
	}
}

func setupLabel(s finding.Setup) string {
	size := selection.Name([]string{"nodes", "threads"}, []string{s.Size[finding.Nodes], s.Size[finding.Threads]})
	return joinWords(size, strings.TrimPrefix(s.Settings, "with "))
}

// joinWords joins the non-empty words with commas.
func joinWords(words ...string) string { return chart.Series{Words: words}.Name() }
