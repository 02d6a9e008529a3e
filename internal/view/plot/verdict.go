package plot

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ErrBy marks errors for keys that runs cannot be compared by.
var ErrBy = errors.New("compared by")

// verdictFigure draws the sides of a comparison as bars of the primary metric, with their leads.
// [Options.Metric] adds a panel for each further metric.
func verdictFigure(w *concluded.Workload, o Options) (chart.Figure, error) {
	keys := strings.Split(o.By, ",")
	if o.By == "" {
		keys = []string{difference.Contrast(w.Workload)}
	}
	if keys[0] == "" {
		return chart.Figure{}, usererr.Errorf(ErrBy, "the selected runs differ only in when they ran: there is nothing to compare them by")
	}
	for _, name := range keys {
		if key, known := selection.Lookup(name); !known || key.Of == selection.Operations {
			return chart.Figure{}, usererr.With(usererr.ChangeBy, usererr.Errorf(ErrBy, "cannot compare: %s", selection.NoKeyOfRuns(name)))
		}
	}
	by := keys
	if o.By == "" && o.Versus == "" {
		by = nil // the same sides as in an answer
	}
	d, err := w.Sides(by, o.Versus, o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	return verdictOfSides(w, d, o)
}

const verdictQuestion = "How large are the differences?"

func verdictOfSides(w *concluded.Workload, d *difference.Differences, o Options) (chart.Figure, error) {
	requested, err := comparison.ParseMetrics(o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	groups := shownCells(d, requested)
	if o.Brief && o.drawn != nil {
		groups = cellsOfSeries(d, groups, o.drawn.Series)
	}
	if len(groups) == 0 {
		return chart.Figure{}, usererr.Errorf(ErrBy, "no two groups have a measurement in common: the runs also differ in %s; "+
			"compare by that as well, or narrow the selection", strings.Join(d.Keys, ", "))
	}
	f := figure("", "compared with "+d.Label(0), w)
	byName := map[string]chart.Series{}
	for i, s := range legend(w) {
		byName[w.Series[i].Name] = s
	}
	rows := selection.Partition(groups[0], func(c difference.Compared) *difference.Cells { return c.Row })
	for side := range d.Sides {
		f.Series = append(f.Series, sideSeries(byName, d, rows, side))
	}
	f.Series = inTypedOrder(d, f.Series)
	var leading []difference.Compared
	for _, cells := range groups {
		f.Panels = append(f.Panels, sidesPanel(d, cells))
		f.Tables = append(f.Tables, leadsTable(d, withLeads(d, cells)))
		leading = append(leading, withLeads(d, cells)...)
	}
	addNotes(&f, intervalCaption(d, leading)...)
	if slices.ContainsFunc(leading, differsFromBars) {
		f.Notes = append(f.Notes, unlikeBars)
	}
	gaps := moreslices.Filter(d.Gaps, func(g difference.Gap) bool { return g.Metric == d.Primary || slices.Contains(requested, g.Metric) })
	if len(gaps) > 0 {
		g := gaps[0]
		f.Missing = append(f.Missing, fmt.Sprintf("%s not compared, such as %s of %s: %s", format.Count(len(gaps), "result"), g.Metric, g.Name, g.Reason))
	}
	s := w.SummaryOf(d)
	if text := s.Findings.BySetup.Omissions(); text != "" && len(gaps) == 0 {
		f.Missing = append(f.Missing, text)
	}
	titleVerdict(&f, w, s, sideTitles(s, d, groups[0])...)
	addCaveats(&f, w, claim{lead: leadOfRankings(s), included: s.Findings.OfOneRun}, sideCaveats(d, append(requested, groups[0][0].Table.Name)...))
	return f, nil
}

// withLeads returns those cells of one metric that get a lead.
func withLeads(d *difference.Differences, cells []difference.Compared) []difference.Compared {
	return moreslices.Filter(cells, func(c difference.Compared) bool { return !repeatsLead(d, cells, c) })
}

// repeatsLead reports whether a cell's throughput follows from a total among the cells.
func repeatsLead(d *difference.Differences, cells []difference.Compared, c difference.Compared) bool {
	return slices.ContainsFunc(cells, func(total difference.Compared) bool { return leadsFor(d, total, c) })
}

// leadsFor reports whether the lead of `total` stands for that of c, an operation of the same mix. The shares of a mix
// are fixed, so both leads are equal. This applies only between stores, and not to an import, whose operations may
// come from separate clients.
func leadsFor(d *difference.Differences, total, c difference.Compared) bool {
	isTotal := total.Row.Op == "" && !total.Row.RepeatsOperation() && metric.Of(total.Table.Name).Additive
	isShare := c.Row.Op != "" && c.Table == total.Table && c.Row.Phase == total.Row.Phase && c.Row.Group == total.Row.Group
	return isTotal && isShare && slices.Index(d.By, "store") == 0 && !condition.HasImports(d.Workload.Runs)
}

// inTypedOrder rearranges one item for each side. The baseline stays the same, wherever it is drawn.
func inTypedOrder[T any](d *difference.Differences, bySide []T) (sorted []T) {
	typed := func(a, b *difference.Side) int { return compareTyped(d.By, a.Members()[0], b.Members()[0]) }
	for _, side := range slices.SortedStableFunc(slices.Values(d.Sides[:len(bySide)]), typed) {
		sorted = append(sorted, bySide[slices.Index(d.Sides, side)])
	}
	return sorted
}

// sideSeries gives a side the colour of its store, or one of its own if it has several stores.
func sideSeries(byName map[string]chart.Series, d *difference.Differences, rows [][]difference.Compared, side int) chart.Series {
	var own []chart.Series
	for _, cells := range rows {
		for _, name := range d.SeriesOf(cells[0].Row, side) {
			if s, drawn := byName[name]; drawn {
				own = append(own, s)
			}
		}
	}
	series := chart.Series{Words: []string{d.Label(side)}}
	if len(own) == 0 || slices.ContainsFunc(own, func(s chart.Series) bool { return s.Store != own[0].Store }) {
		series.Hue = side + 1
		return series
	}
	series.Store = own[0].Store
	if !slices.ContainsFunc(own, func(s chart.Series) bool { return s.Shade != own[0].Shade }) {
		series.Shade = own[0].Shade
	}
	return series
}

// titleVerdict chooses the first claim that fits. A verdict that is not a pass replaces all claims.
func titleVerdict(f *chart.Figure, w *concluded.Workload, s *summary.Summary, claims ...string) {
	if len(s.Invalid) > 0 {
		claims = nil
	} else if mayConclude(w) {
		prependMark(f, s.Findings.StateTimer())
	}
	if !mayConclude(w) {
		claims = []string{w.Verdict.Headline}
	}
	f.Title = slide.Title(append(claims, verdictQuestion)...)
	if !mayConclude(w) && f.Title == verdictQuestion && w.Verdict.Headline != "" {
		f.Warnings = append(f.Warnings, w.Verdict.Headline)
	}
}

// sideTitles returns the summary's claims about the drawn cells. They have factors only if the chart prints those.
func sideTitles(s *summary.Summary, d *difference.Differences, cells []difference.Compared) []string {
	sameSides := s.Differences != nil && s.Differences.Workload == d.Workload && slices.Equal(s.Differences.By, d.By)
	if !sameSides || cells[0].Table.Name != d.Primary {
		return nil
	}
	drawn := map[string]bool{}
	for _, row := range selection.Partition(cells, func(c difference.Compared) *difference.Cells { return c.Row }) {
		for _, name := range d.SeriesOf(row[0].Row, 0) {
			drawn[name] = true
		}
	}
	showsAll := len(cells) == len(shownCells(d, nil)[0])
	if showsAll && len(s.Findings.Cases) == 0 {
		return []string{stateAnomaly(s)}
	}
	printsFactors := len(d.Sides) == 2 && cells[0].Absolute == nil
	var shown []finding.Case
	for _, r := range s.Results(d.Primary) {
		if !slices.ContainsFunc(slices.Concat(r.Series...), func(name string) bool { return drawn[name] }) {
			if !showsAll {
				continue
			}
			r.Rivals = nil // the baseline lacks this setup
		}
		printsFactors = printsFactors && len(r.Parts) == 1
		shown = append(shown, r.Case)
	}
	return s.Findings.Titles(shown, "", printsFactors)
}

// differsFromBars reports whether a lead is not the ratio of the two averages, as when a side lacks some rounds.
func differsFromBars(c difference.Compared) bool {
	if c.Absolute != nil {
		return changeDiffersFromBars(c)
	}
	return !c.Ratio().Follows(c.Row.Cells[0].Estimate.Value, c.Estimate.Value, c.Table.Better)
}

// changeDiffersFromBars is like differsFromBars, for a change in percent or in percentage points.
func changeDiffersFromBars(c difference.Compared) bool {
	before := c.Row.Cells[0].Estimate.Value
	var absolute *stats.Difference
	if c.Absolute != nil {
		absolute = &stats.Difference{Effect: c.Estimate.Value - before}
	}
	drawn, _ := finding.SignedChange(&stats.Difference{Effect: c.Estimate.Value/before - 1}, absolute)
	printed, _ := finding.SignedChange(c.Difference, c.Absolute)
	return c.NoLead == "" && drawn != "" && printed != drawn
}

func isDecided(c difference.Compared) bool {
	return c.Verdict == difference.Better || c.Verdict == difference.Worse
}

// sideCaveats returns the caveats of a comparison of sides that concern a chart of the given metrics.
func sideCaveats(d *difference.Differences, metrics ...string) []comparison.Caveat {
	showsUsage := slices.ContainsFunc(metrics, func(name string) bool { return metric.Of(name).Group == metric.Resources })
	return moreslices.Filter(d.Caveats, func(c comparison.Caveat) bool {
		return c.Code != warning.UsageUnknown.Code || showsUsage
	})
}

// shownCells returns the differences to draw, grouped by metric: first the primary metric,
// then the requested metrics. If the primary metric has no differences, the first metric
// with differences replaces it.
func shownCells(d *difference.Differences, requested []string) (groups [][]difference.Compared) {
	all := d.Compared()
	if len(all) == 0 {
		return nil
	}
	of := func(name string) []difference.Compared {
		return moreslices.Filter(all, func(c difference.Compared) bool { return c.Table.Name == name && !c.Row.RepeatsOperation() })
	}
	primary := moreslices.Filter(all, func(c difference.Compared) bool { return c.Primary })
	first := moreslices.Filter(all, func(c difference.Compared) bool {
		return c.Primary || slices.ContainsFunc(primary, func(share difference.Compared) bool { return leadsFor(d, c, share) })
	})
	if len(first) == 0 {
		first = of(all[0].Table.Name)
	}
	groups = selection.Partition(first, func(c difference.Compared) string { return c.Table.Name }) // client groups can differ in their primary metric
	for _, name := range requested {
		shown := slices.ContainsFunc(first, func(c difference.Compared) bool { return c.Table.Name == name })
		if cells := of(name); !shown && len(cells) > 0 {
			groups = append(groups, cells)
		}
	}
	return groups
}

const allowsForTests = "the verdicts allow for the number of tests"

// noIntervals starts the note of a verdict without intervals.
const noIntervals = "no confidence intervals: "

// intervalCaption gives the margin and the confidence levels of the intervals.
func intervalCaption(d *difference.Differences, cells []difference.Compared) []string {
	cells = moreslices.Filter(cells, func(c difference.Compared) bool { return c.NoLead == "" })
	if len(cells) == 0 { // each row says why
		return nil
	}
	var levels []string
	for _, c := range cells {
		if cmp.Or(c.Absolute, c.Difference).Known() {
			levels = appendOnce(levels, format.Confidence(c.Confidence))
		}
	}
	if len(levels) == 0 {
		if slices.ContainsFunc(cells, func(c difference.Compared) bool { return c.AtCeiling }) {
			return []string{noIntervals + "a rate search ended at its ceiling"}
		}
		if slices.ContainsFunc(cells, func(c difference.Compared) bool { return c.Outcome != finding.NotTested }) {
			return []string{noIntervals + "there are too few repeats"}
		}
		return []string{noIntervals + "the request rate is fixed, so throughput is not tested"}
	}
	return []string{
		"the leads have " + strings.Join(levels, " or ") + " confidence intervals; " + allowsForTests,
		"equivalent means within " + format.Exact(100*d.Margin) + " %",
	}
}

// sidesPanel has a row for each result of one metric, and a bar for each side.
func sidesPanel(d *difference.Differences, cells []difference.Compared) chart.Panel {
	table := cells[0].Table
	panel := chart.Panel{YLabel: table.Label(), Set: table.Name, Y: LinearScale(table.Unit)}
	bars := chart.Bars{Estimates: make(chart.Estimates, len(d.Sides)), Unjudged: make(chart.Flags, len(d.Sides))}
	leads := make([][]string, len(d.Sides))
	for i, c := range cells {
		if i == 0 || c.Row != cells[i-1].Row {
			panel.Groups = append(panel.Groups, resultName(d, c))
			panel.Results = append(panel.Results, resultsOf(workload.MetricName(table.Name), c.Row.Part())...)
			for side, cell := range c.Row.Cells {
				bars.Estimates[side] = append(bars.Estimates[side], cell.Estimate)
				bars.Unjudged[side] = append(bars.Unjudged[side], side > 0 && cell.Verdict == difference.Same)
				leads[side] = append(leads[side], "")
			}
		}
		leads[c.Side][len(panel.Groups)-1] = format.If(!repeatsLead(d, cells, c), stateCell(c))
	}
	bars.Leads = leads[0] // the baseline has none
	bars.Captions = leads
	if len(d.Sides) == 2 {
		bars.Leads = leads[1]
		bars.Captions = nil
	}
	bars.Estimates = inTypedOrder(d, bars.Estimates)
	bars.Unjudged = inTypedOrder(d, bars.Unjudged)
	bars.Captions = inTypedOrder(d, bars.Captions)
	bars.LeadsTitle = "lead"
	panel.Marks = []chart.Mark{bars}
	return panel
}

// resultName names a difference by the keys that vary within sides, and its operation.
func resultName(d *difference.Differences, c difference.Compared) string {
	name := c.Row.Name
	if name == "all" {
		name = "all operations"
	}
	return joinWords(comparison.Label(d.Workload.Names, d.Keys, c.Row.Values), name)
}

// stateCell gives a lead with its interval, and its verdict unless the lead already names the better side.
func stateCell(c difference.Compared) string {
	text, interval := c.Lead()
	if interval != "" {
		text += " (" + interval + ")"
	}
	switch {
	case c.NoLead != "":
		return text
	case c.Verdict == difference.Different && c.Incomparable() != "":
		return joinWords(text, c.Incomparable())
	case c.Absolute == nil && isDecided(c):
		return text
	}
	return joinWords(text, c.StateOutcome())
}

// leadsTable lists the differences of a panel.
func leadsTable(d *difference.Differences, cells []difference.Compared) chart.Values {
	table := chart.Values{
		Title:   nounOf(cells[0].Table.Name),
		Words:   1,
		Columns: []string{"result", "verdict", "compared with " + d.Label(0), "confidence interval"},
	}
	for _, c := range cells {
		effect, interval := c.Lead()
		name := joinWords(d.Label(c.Side), resultName(d, c))
		table.Rows = append(table.Rows, []string{name, c.StateOutcome(), effect, cmp.Or(interval, "–")})
	}
	return table
}
