package kinds

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/storename"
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

// findingRow is one labelled ratio of a forest plot.
type findingRow struct {
	label string
	ratio finding.Ratio
}

func (r findingRow) estimate() stats.Estimate {
	e := stats.Estimate{Value: r.ratio.Value, Low: math.Inf(-1), High: math.Inf(1), N: 1}
	if r.ratio.Bounded() && !r.ratio.TooWide() {
		e.Low, e.High = r.ratio.Low, r.ratio.High
	}
	return e
}

// findingsForest draws the ratios behind the findings of a matrix. Each row names its setup.
func findingsForest(l *comparison.Workload, s *comparison.Summary) chart.Figure {
	noun := nounOf(s.Metric.Name)
	title := cmp.Or(forestTitle(l, s), "Ratios of "+noun+", as measured")
	f := figure(title, fmt.Sprintf("ratios of %s, from %s of each store and setup", noun, runsPerSeries(l)), l)
	f.Series = []chart.Series{{Words: []string{"findings"}, Hue: chart.Grey}}
	f.Columns = 1
	groups := [][]findingRow{storeRows(s), scalingRows(s)}
	all := slices.Concat(groups...)
	if len(all) <= mostForestRows {
		groups = [][]findingRow{all}
	}
	for i, group := range groups {
		for left := (len(group) + mostForestRows - 1) / mostForestRows; left > 0; left-- {
			n := len(group) / left
			panel := findingsPanel(group[:n], s)
			panel.Set = []string{"stores", "scaling"}[i]
			f.Panels = append(f.Panels, panel)
			group = group[n:]
		}
	}
	if len(groups) > 1 && len(groups[0]) > 0 && mayConclude(l) {
		f.Finding = func(shown chart.Figure, _ string) string {
			if shown.Panels[0].Set == "scaling" {
				return "How the " + noun + " of each store scales"
			}
			return title
		}
	}
	table := chart.Values{Title: noun, Columns: []string{"result", "confidence interval"}}
	for _, row := range all {
		table.Rows = append(table.Rows, []string{row.label, cmp.Or(row.ratio.Interval(), "–")})
	}
	f.Tables = []chart.Values{table}
	f.Notes = []string{fmt.Sprintf("shaded: equivalent, within ±%s %%; the intervals are corrected for the number of tests", format.Exact(100*s.Margin))}
	if !forestHasIntervals(f) {
		f.Notes = []string{noIntervals + format.NotEnoughData}
	}
	noteOmissions(&f, s)
	addCaveats(&f, l, claimOf(f, s), sideCaveats(s.Differences, s.Metric.Name))
	return f
}

func findingsPanel(rows []findingRow, s *comparison.Summary) chart.Panel {
	panel := chart.Panel{XLabel: "lead in " + nounOf(s.Metric.Name), Alone: true}
	var points []chart.Point
	var all []stats.Estimate
	for _, row := range slices.Backward(rows) { // rows are numbered from the bottom
		e := row.estimate()
		points = append(points, chart.Point{X: e.Value, Y: float64(len(points)), Across: e})
		all = append(all, e)
		panel.Rows = append(panel.Rows, row.label)
	}
	panel.X = ratioAxis(all, s.Margin)
	panel.Marks = []chart.Mark{
		forest{chart.Points{Series: [][]chart.Point{points}}},
		chart.Spans{{From: 1 - s.Margin, To: 1 + s.Margin}},
		chart.Rules{X: []chart.Rule{{At: 1, Label: "equal"}}},
	}
	return panel
}

// storeRows compares the best store of the main setup with each other store, and then the best store
// of every other setup with the runner-up.
func storeRows(s *comparison.Summary) (rows []findingRow) {
	claim := setupsOf(s)
	for i, setup := range slices.Concat([]finding.Setup{claim.MainSetup()}, claim.All[:claim.Main], claim.All[claim.Main+1:]) {
		for _, r := range setup.Results {
			if r.Case == nil {
				continue
			}
			rivals := slices.Concat(r.Case.Rivals, r.Case.Outsiders)
			if i > 0 {
				rivals = rivals[:1]
			}
			for _, rival := range rivals {
				wanted := finding.Pair{Ahead: claim.Stores[r.Case.Leader], Behind: claim.Stores[rival.Side]}
				for _, p := range r.Pairs {
					if (p.Matches(wanted) || p.Mirrors(wanted)) && p.Ratio.Known() {
						rows = append(rows, rowOf(s, finding.Stores, p, joinWords(setupLabel(setup), r.Name)))
					}
				}
			}
		}
	}
	return rows
}

// scalingRows compares each store's main setup with its other count of nodes, and of threads.
func scalingRows(s *comparison.Summary) (rows []findingRow) {
	claim := setupsOf(s)
	for _, scaling := range claim.Scalings {
		shared := claim.MainSetup()
		shared.Size[scaling.Dimension] = ""
		for _, p := range scaling.Pairs {
			rows = append(rows, rowOf(s, scaling.Dimension, p, joinWords(storename.Label(p.At[finding.Stores]), setupLabel(shared), p.Operation)))
		}
	}
	return rows
}

func setupLabel(s finding.Setup) string {
	size := selection.Name([]string{"nodes", "threads"}, []string{s.Size[finding.Nodes], s.Size[finding.Threads]})
	return joinWords(size, strings.TrimPrefix(s.Settings, "with "))
}

// rowOf labels a ratio with its setup, and with any reasons why it does not show a lead.
func rowOf(s *comparison.Summary, dim finding.Dimension, p finding.Pair, setup string) findingRow {
	outcome := ""
	switch {
	case p.Ratio.TooWide():
		outcome = format.NotEnoughData
	case p.Ratio.Outcome != finding.Differs:
		outcome = string(p.Ratio.Outcome)
	}
	return findingRow{setup + ": " + joinWords(finding.Of(s).StateMeasured(dim, p), outcome, p.Incomparable), p.Ratio}
}

// joinWords joins the non-empty words with commas.
func joinWords(words ...string) string { return chart.Series{Words: words}.Name() }
