package kinds

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
)

// matrixFindings returns the matrix of a workload if a chart may state its findings, or else nil.
func matrixFindings(l *comparison.Workload) *comparison.Matrix {
	if s := l.Summarize(); s.Matrix.HasFindings() && len(s.Invalid) == 0 && failedGate(l) == "" {
		return s.Matrix
	}
	return nil
}

// addFindings puts the findings about nodes and threads below a title that ranks the stores.
func addFindings(f *chart.Figure, l *comparison.Workload) {
	m := matrixFindings(l)
	if m == nil {
		return
	}
	noteOmissions(f, m)
	noteRaftembed(f, l)
	if m.Stores == nil { // the title has all findings
		return
	}
	for _, found := range m.Findings[1:] {
		f.Findings = append(f.Findings, found.Headline+".")
	}
}

// noteRaftembed explains the one store that a reader cannot look up.
func noteRaftembed(f *chart.Figure, l *comparison.Workload) {
	if slices.ContainsFunc(l.Series, func(s *comparison.Series) bool { return s.Store == "raftembed" }) {
		f.Subtitle += ". raftembed is a minimal store on hashicorp/raft"
	}
}

// stateFinding makes the finding about one key the title, if there is such a finding.
func stateFinding(f *chart.Figure, l *comparison.Workload, key string) {
	m := matrixFindings(l)
	if m == nil {
		return
	}
	if i := slices.IndexFunc(m.Findings, func(found comparison.MatrixFinding) bool { return found.Key == key }); i >= 0 {
		f.Title, f.Finding = m.Findings[i].Headline, nil
		noteOmissions(f, m)
	}
}

// noteOmissions says which of the drawn results the findings leave out.
func noteOmissions(f *chart.Figure, m *comparison.Matrix) {
	if m.Omissions != "" {
		f.Missing = append(f.Missing, m.Omissions)
	}
}

// findingsForest draws the findings of a matrix: the best store against each of the others, and
// each count of nodes and threads against the lowest.
func findingsForest(l *comparison.Workload, s *comparison.Summary) chart.Figure {
	m, noun := s.Matrix, nounOf(s.Metric.Name)
	title := cmp.Or(failedGate(l), summaryTitle(s), "Ratios of "+noun+", as measured")
	f := figure(title, fmt.Sprintf("ratios of %s, as geometric means over the operations and setups of %s", noun, format.Count(m.Rounds, "repeat")), l)
	f.Series = []chart.Series{{Words: []string{"findings"}, Hue: chart.Grey}}
	panel := chart.Panel{XLabel: "lead in " + noun}
	table := chart.Values{Title: noun, Columns: []string{"result", "confidence interval"}}
	var points []chart.Point
	var all []stats.Estimate
	findings := m.Findings
	if last := len(findings) - 1; hardwareOf(l) != nil { // its ratios belong with those of the stores
		findings = slices.Insert(slices.Clone(findings[:last]), 1, findings[last])
	}
	for _, found := range slices.Backward(findings) { // rows are numbered from the bottom
		for _, r := range slices.Backward(shownRatios(m, found)) {
			e := stats.Estimate{Value: r.Ratio.Value, Low: math.Inf(-1), High: math.Inf(1), N: m.Rounds}
			if r.Ratio.Bounded() && !r.Ratio.TooWide() {
				e.Low, e.High = r.Ratio.Low, r.Ratio.High
			}
			row := r.Text + afterComma(cmp.Or(r.Where, found.Scope)) + reservations(r)
			points, all = append(points, chart.Point{X: e.Value, Y: float64(len(points)), Across: e}), append(all, e)
			panel.Rows = append(panel.Rows, row)
			table.Rows = slices.Insert(table.Rows, 0, []string{row, cmp.Or(r.Ratio.Interval(), "–")})
		}
	}
	panel.X = ratioAxis(all, s.Margin)
	panel.Marks = []chart.Mark{forest{chart.Points{Series: [][]chart.Point{points}}}, chart.Spans{{From: 1 - s.Margin, To: 1 + s.Margin}}, chart.Rules{X: []chart.Rule{{At: 1, Label: "equal"}}}}
	f.Panels, f.Tables = []chart.Panel{panel}, []chart.Values{table}
	f.Notes = []string{fmt.Sprintf("shaded: equivalent, within ±%s %%; confidence level: 98 %% or higher", format.Exact(100*s.Margin))}
	if !slices.ContainsFunc(all, stats.Estimate.Known) {
		f.Notes = []string{noIntervals + format.NotEnoughData}
	}
	noteOmissions(&f, m)
	f.Warnings = append(slices.Clone(f.Warnings), sideWarnings(s.Differences, s.Metric.Name)...)
	return f
}

// shownRatios returns a finding's ratios. Of the pairs of stores, it keeps those with the best.
func shownRatios(m *comparison.Matrix, f comparison.MatrixFinding) []comparison.MatrixRatio {
	if f.Key == "hardware" { // the last condition's
		return slices.DeleteFunc(slices.Clone(f.Ratios), func(r comparison.MatrixRatio) bool { return r.Where != f.Ratios[len(f.Ratios)-1].Where })
	}
	if f.Key != "store" {
		return f.Ratios
	}
	best := m.Stores.Entries[0].Side
	shown := slices.DeleteFunc(slices.Clone(f.Ratios), func(r comparison.MatrixRatio) bool { return r.Ahead != best && r.Behind != best })
	slices.SortStableFunc(shown, func(a, b comparison.MatrixRatio) int { return cmp.Compare(a.Ratio.Value, b.Ratio.Value) })
	return shown
}

// reservations returns the reasons why a ratio does not show a lead, each after a comma.
func reservations(r comparison.MatrixRatio) (text string) {
	switch {
	case r.Ratio.TooWide():
		text = afterComma(format.NotEnoughData)
	case r.Ratio.Outcome != comparison.Differs:
		text = afterComma(string(r.Ratio.Outcome))
	}
	return text + afterComma(r.Incomparable)
}

func afterComma(text string) string {
	if text == "" {
		return ""
	}
	return ", " + text
}
