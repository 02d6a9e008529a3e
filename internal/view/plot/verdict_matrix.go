package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// findingRow is one lead of a matrix.
type findingRow struct {
	finding.Pair
	setup         finding.Setup
	result, store string
	over          string // says what is compared
}

// verdictOfMatrix draws the leads behind the findings of a matrix: those between stores, and then those
// between the counts of nodes and of threads.
func verdictOfMatrix(l *conclusion.Workload, s *summary.Summary, brief bool) chart.Figure {
	setups := setupsOfVerdict(s, brief)
	titles := finding.Titles{Setups: setups, Metric: definitionOf(l, workload.Figure(s.Metric.Name))}
	f := figure("", "", l)
	for _, store := range setups.Stores {
		f.Series = append(f.Series, chart.Series{Words: []string{l.Names.Name(store)}, Store: store})
		titles.Names = append(titles.Names, setups.StoreNames.Name(store))
	}
	heading := "Lead in " + nounOf(s.Metric.Name)
	addFindingsPanel(&f, heading, l, storeFindings(setups))
	for _, scaling := range setups.Scalings {
		by := " by " + keyPhrase(finding.MatrixKeys[scaling.Dimension])
		if scaling.SharedCores > 0 {
			by += ", on " + format.Count(scaling.SharedCores, "shared core")
		}
		addFindingsPanel(&f, heading+by, l, scalingFindings(setups, scaling))
	}
	shareScales(f.Panels)
	f.Stores = setups.Stores
	f, _ = f.WithoutEmpty() // a store that never leads has no bar, but was measured
	var ofAll []string
	ofMain := titles.OfStores()
	named := mainSetups(setups)
	if len(setups.All) > len(named) && len(setups.Stores) > 1 {
		ofAll = titlesOfAll(titles, l, setups.All)
		names := seriesOfSetups(named)
		main := withSeries(l, func(s *comparison.Series) bool { return slices.Contains(names, s.Name) })
		ofMain = limitTitles(titles, describeScope(l, main, setups.Sharing != nil), ofMain)
	}
	titleVerdict(&f, l, s, append(ofAll, ofMain...)...)
	title := describesValues
	if f.Title != verdictQuestion && mayConclude(l) {
		claimed := []finding.Setup{setups.MainSetup()}
		if slices.Contains(ofAll, f.Title) {
			claimed = setups.All
		}
		title = claim{series: seriesOfSetups(claimed), lead: math.Inf(1), included: s.Findings.OfOneRun}
		for _, setup := range claimed {
			title.lead = min(title.lead, leadOfCases(setup.Cases()))
		}
	}
	noteOmissions(&f, s.Findings.BySetup)
	Kind{omits: isOfIntervals}.footerOf(&f, l, title)
	addCaveats(&f, l, title, sideCaveats(s.Differences, s.Metric.Name))
	return f
}

// setupsOfVerdict returns the setups whose leads are drawn.
func setupsOfVerdict(s *summary.Summary, brief bool) finding.Setups {
	setups := s.Findings.BySetup
	if brief {
		setups.All = mainSetups(setups)
		setups.Main = 0
		setups.Scalings = nil
	}
	return setups
}

// addFindingsPanel draws each lead as one bar, in the colour of its store.
func addFindingsPanel(f *chart.Figure, heading string, l *conclusion.Workload, rows []findingRow) {
	for _, row := range rows {
		if !row.hasFactor() {
			f.Missing = append(f.Missing, joinWords(row.label(l), l.Names.Name(row.store)+" "+row.over)+": "+row.Ratio.Flaw.NoLead())
		}
	}
	rows = slices.DeleteFunc(rows, func(row findingRow) bool { return !row.hasFactor() })
	if len(rows) == 0 {
		return
	}
	panel := chart.Panel{YLabel: heading, Y: chart.Scale{Unit: chart.Ratio}}
	var bars chart.Bars
	for range f.Series {
		bars.Estimates = append(bars.Estimates, make([]stats.Estimate, len(rows)))
		bars.Texts = append(bars.Texts, make([]string, len(rows)))
		bars.Unjudged = append(bars.Unjudged, make([]bool, len(rows)))
	}
	for place, row := range rows {
		e := stats.Estimate{Value: row.Ratio.Value, Low: math.Inf(-1), High: math.Inf(1), N: l.Compared}
		interval := ""
		if row.Ratio.HasInterval() {
			e.Low, e.High = row.Ratio.Low, row.Ratio.High
			interval = row.Ratio.Interval()
			bars.LeadsTitle = "confidence interval"
			f.Notes = appendOnce(f.Notes, asSentence(allowsForTests))
		}
		i := slices.IndexFunc(f.Series, func(s chart.Series) bool { return s.Store == row.store })
		bars.Estimates[i][place] = e
		bars.Texts[i][place] = row.Ratio.Factor() + " " + row.over
		bars.Unjudged[i][place] = row.doubt() != ""
		bars.Leads = append(bars.Leads, joinWords(interval, row.doubt()))
		panel.Groups = append(panel.Groups, row.label(l))
	}
	panel.Marks = []chart.Mark{bars, chart.Rules{Y: []chart.Rule{{At: 1, Label: "equal"}}}}
	f.Panels = append(f.Panels, panel)
}

// label omits a node count that all runs share, because the subtitle states it.
func (r findingRow) label(l *conclusion.Workload) string {
	nodes := format.If(selection.Varies(l.Runs, "nodes"), r.setup.Size[finding.Nodes])
	size := selection.Name([]string{"nodes", "threads"}, []string{nodes, r.setup.Size[finding.Threads]})
	return joinWords(size, strings.TrimPrefix(r.setup.Settings, "with "), r.result)
}

func (r findingRow) hasFactor() bool { return r.Ratio.Flaw == "" }

// hasFactors reports whether the chart of a matrix would have any bar.
func hasFactors(setups finding.Setups) bool {
	rows := storeFindings(setups)
	for _, scaling := range setups.Scalings {
		rows = append(rows, scalingFindings(setups, scaling)...)
	}
	return slices.ContainsFunc(rows, findingRow.hasFactor)
}

// doubt returns any reasons why a ratio does not show a lead.
func (r findingRow) doubt() string {
	switch {
	case r.Ratio.TooWide():
		return joinWords(format.NotEnoughData, r.Incomparable)
	case r.Ratio.Outcome != finding.Differs:
		return joinWords(string(r.Ratio.Outcome), r.Incomparable)
	}
	return r.Incomparable
}

// storeFindings compares the best store of the main setup with each other store, and the best store
// of every other setup with the runner-up.
func storeFindings(claim finding.Setups) (rows []findingRow) {
	const fewSetups = 7 // beyond these, the main setup could be on a later page
	setups, main := claim.All, claim.Main
	if len(setups) > fewSetups {
		setups = slices.Concat(setups[main:main+1], setups[:main], setups[main+1:])
		main = 0
	}
	for i, setup := range setups {
		for _, r := range setup.Results {
			if r.Case == nil {
				continue
			}
			rivals := slices.Concat(r.Case.Rivals, r.Case.Outsiders)
			if i != main {
				rivals = rivals[:1]
			}
			for _, rival := range rivals {
				wanted := finding.Pair{Ahead: claim.Stores[r.Case.Leader], Behind: claim.Stores[rival.Side]}
				for _, p := range r.Pairs {
					if (p.Matches(wanted) || p.Mirrors(wanted)) && p.Ratio.Known() {
						rows = append(rows, findingRow{p, setup, r.Name, p.Ahead, "over " + claim.StoreNames.Name(p.Behind)})
					}
				}
			}
		}
	}
	return rows
}

// scalingFindings compares each store's main setup with its other count of nodes or threads.
func scalingFindings(setups finding.Setups, scaling finding.Scaling) (rows []findingRow) {
	shared := setups.MainSetup()
	shared.Size[scaling.Dimension] = ""
	for _, p := range scaling.Pairs {
		over := "for " + scaling.Dimension.Name(p.Ahead) + " over " + scaling.Dimension.Name(p.Behind)
		rows = append(rows, findingRow{p, shared, p.Operation, cmp.Or(p.At[finding.Stores], setups.Stores[0]), over})
	}
	return rows
}
