package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/timeseries"
)

// tableView arranges a table of experiments by store or by threads.
type tableView struct {
	*historyChart
	table  overtime.Table // in the setup and the metric that the title names
	metric int            // an index of the table's Metrics
	stores map[string]string
}

// drawTable draws a table of experiments. `l` has only the table's runs.
func drawTable(c *comparison.Comparison, l *comparison.Workload, t *overtime.Table, o Options) chart.Figure {
	v := &tableView{historyChart: newHistoryChart(l, timeseries.AxisOfTable(t), len(t.Sides) > 1), stores: t.StoresOfSides()}
	v.table, v.metric = t.AtHeadline()
	claim, conditions := v.table.SlideTexts()
	v.Title = slideTitle(l, claim, historyQuestion)
	v.Subtitle = conditions
	if v.Title == historyQuestion {
		v.Subtitle = t.Sentences[0]
	}
	setup := ""
	if o.By == byThreads && !o.Brief {
		v.arrangeByThreads()
	} else {
		o.By = byStore // so that the chart is redrawn in this form
		v.arrangeByStore(!o.Brief)
		keepSetup(v.load, v.table.Setup)
		if !t.Marked() { // otherwise the subtitle has it
			setup = "The stores ran " + v.table.Setup.String() + "."
		}
		v.Subtitle = joinSentences(v.Subtitle, stateOtherSetups(len(t.ChangedSetups())-1))
		v.SlideFooter = []string{phrase.If(len(t.Sides) > 1, "If all lines move together, the cause is probably the machine.")}
	}
	if len(t.Comparisons) > 0 {
		newest := t.Comparisons[0]
		v.Subtitle = joinSentences(v.Subtitle, cmp.Or(t.Rows[newest.After].Failures, t.Rows[newest.Before].Failures))
	}
	v.explainMarks(setup)
	v.Missing = omittedFromTable(c, &v.table, l)
	v.Provenance = provenance("history", v.load, o, v.load)
	v.Caption = slices.Concat(v.Caption, t.Sentences, t.Limits)
	useBriefFooter(&v.Figure, v.load)
	return v.Figure
}

// value returns the track of a side's own values.
func (v *tableView) value(s chart.Series, setup overtime.Setup, op overtime.Operation, side string) *timeseries.Track {
	return timeseries.OfRows(s, v.table.Rows, func(row overtime.Row) stats.Estimate {
		return timeseries.WithoutInterval(row.Case(setup, op).Estimate(side, v.metric))
	})
}

// lead returns the track of the reference's lead over a rival.
func (v *tableView) lead(s chart.Series, setup overtime.Setup, op overtime.Operation, rival string) *timeseries.Track {
	t := timeseries.OfRows(s, v.table.Rows, func(row overtime.Row) stats.Estimate {
		return row.Case(setup, op).LeadEstimate(v.table.Reference, rival)
	})
	for place, p := range t.Points {
		p.Doubtful = p.Doubtful || !p.Known()
		t.Points[place] = p
	}
	return t
}

// valuePanel draws some tracks. A row without a value leaves a gap, and only the first row of panels names the events.
func (v *tableView) valuePanel(op overtime.Operation, tracks []*timeseries.Track, first bool) chart.Panel {
	p, lines, _ := v.panel(tracks, v.axis.All(), v.table.Metric.Unit)
	p.Title = phrase.Capitalize(overtime.ValueHeading(v.table.Metric, op))
	rules, notches := v.labelledRules(append(timeseries.EventsOfTable(&v.table), v.eventsOf(tracks)...))
	p.Marks = []chart.Mark{lines, rules, notches}
	if !first {
		p.Marks = p.Marks[:2]
		for i := range rules.X {
			rules.X[i].Label = ""
		}
	}
	return p
}

// leadPanel is like valuePanel, for leads over one rival, or over several if `rival` is empty.
func (v *tableView) leadPanel(op overtime.Operation, tracks []*timeseries.Track, first bool, rival string) chart.Panel {
	const mostWhiskers = 30
	reference := storename.Label(v.table.Reference)
	parity := chart.Parity{Above: reference + " ahead", Below: storename.Label(rival) + " ahead"}
	if rival == "" {
		parity.Below = reference + " behind"
	}
	p := v.valuePanel(op, tracks, first)
	p.Title = reference + "'s lead in " + op.Name
	p.Y = chart.Scale{Unit: chart.Ratio, Log: true}
	lines, _ := p.Marks[0].(chart.Lines)
	lines.Bands = len(v.table.Rows) > mostWhiskers
	p.Marks = append([]chart.Mark{lines, parity}, p.Marks[1:]...)
	return p
}

// lineOfLead returns the side in whose colour a lead is drawn: the reference if it has one rival, and otherwise the rival.
func (v *tableView) lineOfLead(rival string) string {
	if len(v.table.Rivals()) == 1 {
		return v.table.Reference
	}
	return rival
}

func (v *tableView) seriesOf(side string, words ...string) chart.Series {
	return chart.Series{Words: append([]string{side}, words...), Store: v.stores[side]}
}

// arrangeByStore gives each operation a column, with the leads above the sides' own values.
func (v *tableView) arrangeByStore(withLeads bool) {
	t := &v.table
	rivals := t.Rivals()
	withLeads = withLeads && len(rivals) > 0
	for _, side := range t.Sides {
		v.entry(v.seriesOf(side))
	}
	var leadPanels, valuePanels []chart.Panel
	for _, op := range t.Operations {
		var leads, values []*timeseries.Track
		for _, side := range t.Sides {
			values = append(values, v.value(v.seriesOf(side), t.Setup, op, side))
		}
		valuePanels = append(valuePanels, v.valuePanel(op, values, !withLeads))
		if !withLeads {
			continue
		}
		for _, rival := range rivals {
			leads = append(leads, v.lead(v.seriesOf(v.lineOfLead(rival)), t.Setup, op, rival))
		}
		leadPanels = append(leadPanels, v.leadPanel(op, leads, true, phrase.If(len(rivals) == 1, rivals[0])))
	}
	chart.Align(leadPanels)
	v.Panels = slices.Concat(leadPanels, valuePanels)
	v.Columns = len(t.Operations)
}

// arrangeByThreads gives each node count a column, and each thread count a line. A row has one operation
// and the leads over one rival or, if there are no leads, the values of one side.
func (v *tableView) arrangeByThreads() {
	t := &v.table
	var columns []overtime.Setup
	var threads []int
	for _, s := range t.Setups() {
		threads = append(threads, s.Threads)
		s.Threads = 0
		if !slices.Contains(columns, s) {
			columns = append(columns, s)
		}
	}
	slices.SortStableFunc(columns, func(a, b overtime.Setup) int { return cmp.Compare(a.Nodes, b.Nodes) })
	threads = slices.Compact(slices.Sorted(slices.Values(threads)))
	sides, trackOf := t.Rivals(), v.lead
	if len(sides) == 0 {
		sides, trackOf = t.Sides, v.value
	}
	seriesOf := func(side string, threads int) chart.Series {
		return v.seriesOf(v.lineOfLead(side), cmp.Or(nameCount(threads, "thread"), "unknown threads"))
	}
	for _, side := range sides {
		for _, n := range threads {
			v.entry(seriesOf(side, n))
		}
	}
	v.Columns = min(len(columns), mostPanels)
	for _, side := range sides {
		for i, op := range t.Operations {
			var panels []chart.Panel
			for _, column := range columns {
				var tracks []*timeseries.Track
				for _, n := range threads {
					tracks = append(tracks, trackOf(seriesOf(side, n), overtime.Setup{Nodes: column.Nodes, Threads: n, Settings: column.Settings}, op, side))
				}
				p := v.valuePanel(op, tracks, i == 0)
				p.Title += " of " + side
				if t.Reference != "" {
					p = v.leadPanel(op, tracks, i == 0, side)
				}
				p.Title = strings.TrimSpace(p.Title + " " + column.String())
				p.Set = side
				panels = append(panels, p)
			}
			chart.Match(panels)
			v.Panels = append(v.Panels, panels...)
		}
	}
}

// nameCount is like [format.Count], but returns "" for an unknown number, which is 0.
func nameCount(n int, noun string) string { return phrase.If(n > 0, format.Count(n, noun)) }

// keepSetup removes the series of other setups, and those of their caveats that invalidate nothing.
func keepSetup(l *comparison.Workload, setup overtime.Setup) {
	var kept claim
	for _, s := range l.Series {
		run := s.Rows[0].Run
		if (setup.Nodes == 0 || run.Nodes == setup.Nodes) && (setup.Threads == 0 || run.Threads == setup.Threads) {
			kept.series = append(kept.series, s.Name)
		}
	}
	l.Caveats = slices.DeleteFunc(l.Caveats, func(c comparison.Caveat) bool {
		return kept.severityOf(c) == "" && c.Severity != measured.SeverityInvalid
	})
	l.Series = slices.DeleteFunc(l.Series, func(s *comparison.Series) bool { return !slices.Contains(kept.series, s.Name) })
}

// omittedFromTable names the selected stores, operations and runs that the chart lacks. `l` has the table's runs.
func omittedFromTable(c *comparison.Comparison, t *overtime.Table, l *comparison.Workload) []string {
	omitted := storesOutside(c, t)
	for _, row := range t.Rows {
		for _, one := range row.Cases {
			if one.Setup == t.Setup && !slices.ContainsFunc(t.Operations, one.Is) && !slices.Contains(omitted, one.Name) {
				omitted = append(omitted, one.Name)
			}
		}
	}
	others := -l.Compared
	for _, whole := range c.Workloads {
		others += len(whole.Selected().Runs)
	}
	if others > 0 {
		omitted = append(omitted, format.Count(others, "run")+" outside this series of experiments")
	}
	if len(omitted) == 0 {
		return nil
	}
	return []string{"not shown: " + strings.Join(omitted, ", ")}
}
