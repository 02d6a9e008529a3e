package plot

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the marks that a form can choose.

// panel returns a panel with one mark, and with the targets on its metric.
func (b *builder) panel(v panelValues, mark chart.Mark) chart.Panel {
	of := v.figure
	title, plural := b.nameOperations(of, v.part)
	p := chart.Panel{Title: format.Capitalize(title), Set: string(of), Results: resultsOf(of, v.part), Marks: []chart.Mark{mark}}
	p.Groups = b.table.names
	p.Y = LinearScale(definitionOf(b.workload, of).Unit)
	heading := headingWithoutOperation(b.workload, of, v.part)
	switch {
	case heading != "":
		p.Title = heading
	case isThroughput(of):
		isOperation := slices.ContainsFunc(b.workload.Parts, func(p comparison.Part) bool { return p.Name == title })
		ofClients := v.part.Group != "" || title == v.part.Phase && !isOperation
		unit := format.If(ofClients, ":") + " requests" // the name of a client group or a phase is no adjective
		p.Title += format.If(!plural, unit) + " per second" + format.If(of == workload.FigurePerThread, " and thread")
	default:
		p.YLabel = label(b.workload, of)
	}
	addTargets(&p, b.workload, of, v.part)
	return p
}

// bars draws a panel for each result, with a row for each place. Along an axis, each store has a group of bars instead.
func (b *builder) bars() {
	for _, v := range b.results {
		var bars chart.Bars
		var leads []*shownCase
		for row := range b.table.names {
			leads = append(leads, b.addRow(&bars, row, v))
		}
		b.addLeads(&bars, leads)
		panel := b.panel(v, bars)
		if b.axis != "" {
			b.f.Brief = &chart.Brief{BySeries: true}
			panel.Groups = moreslices.Map(b.table.names, func(value string) string { return selection.Name([]string{b.axis}, []string{value}) })
		}
		b.f.Panels = append(b.f.Panels, panel)
	}
	figures, _ := b.drawn()
	for _, of := range figures {
		noteWorstRun(&b.f, b.shown, of)
	}
	b.noteSharedLeads()
}

// addRow appends a bar for each store. It returns the case whose lead stands beside them, or nil.
func (b *builder) addRow(bars *chart.Bars, row int, v panelValues) *shownCase {
	c := b.leads[leadPlace{row, v.figure, v.part}]
	for i, s := range b.table.at(row) {
		var value stats.Estimate
		if s != nil {
			value = v.of(s)
		}
		remark := ""
		switch {
		case s == nil && b.isUnsupported(row, i):
			remark = "not supported"
		case s == nil:
			remark = "no result"
		case v.isSparse(s):
			remark = tooFewSamples
		case c != nil && len(c.Outsiders) > 0 && c.SetsApart(slices.Index(c.sides, s)):
			remark = comparison.Unlike.String()
		}
		addBar(bars, i, value, joinWords(b.describeRange(v, s), v.remark(s), remark, nameSubstitute(b.workload, s, []comparison.Part{v.part})), v.marks(s))
	}
	if c == nil || !b.mayClaim() || len(c.results) > 1 { // see noteSharedLeads
		return nil
	}
	return c
}

// isUnsupported reports whether a store lacks a row because it cannot share connections.
func (b *builder) isUnsupported(row, entry int) bool {
	store := slices.Index(b.workload.Summary.Findings.BySetup.Stores, b.table.stores[entry].Store)
	return store >= 0 && slices.ContainsFunc(b.table.at(row), func(s *comparison.Series) bool {
		return s != nil && setupOf(b.workload, s).Unplanned != nil && setupOf(b.workload, s).Unplanned[store]
	})
}

// lines draws a panel for each result, with a line for each series.
func (b *builder) lines() {
	var labelled []int
	deciding := moreslices.Filter(b.shown.Runs, func(r *comparison.ComparedRun) bool { return !r.ShowsTrend })
	values := selection.ValuesOf(deciding, b.axis)
	if len(values) == 1 && len(b.table.names) > 1 && slices.Contains(b.table.names, values[0]) { // the other points only show a trend
		labelled = []int{slices.Index(b.table.names, values[0])}
	}
	for _, v := range b.results {
		panel := b.linePanel(v, labelled)
		panel.Groups = moreslices.Map(b.table.names, func(value string) string { return cmp.Or(value, dimension.Unset(b.axis, "")) })
		panel.X = axisOf(onScale(b.workload, b.axis, b.table.names), unitOf(b.workload, b.axis))
		b.f.Panels = append(b.f.Panels, panel)
	}
	b.f.XLabel = keyLabel(b.workload, b.axis)
	if b.axis == "threads" && len(b.table.names) == 1 {
		b.note("these runs have only one thread count, so they do not show scaling")
	}
}

func (b *builder) linePanel(v panelValues, labelled []int) chart.Panel {
	return withOwnScale(b.panel(v, chart.Lines{Estimates: inRows(b.table, v.of), Alerts: inRows(b.table, v.alert), Labelled: labelled, Ranges: true}))
}

// boxes draws a panel for each result, with the repeats of each series as a box.
func (b *builder) boxes() {
	for _, v := range b.results {
		boxes := inRows(b.table, func(s *comparison.Series) chart.Box {
			box := boxOf(repeats(v.figure, v.part, s.Rows))
			box.Alert = v.alert(s)
			return box
		})
		panel := b.panel(v, chart.Boxes{Boxes: boxes})
		panel.Y.Log = spansMagnitudes(knownValues(inRows(b.table, v.of)))
		b.f.Panels = append(b.f.Panels, panel)
	}
}

// boxOf returns a box with whiskers at the minimum and maximum, because there are too few
// repeats to identify outliers.
func boxOf(values []float64) chart.Box {
	if len(values) == 0 {
		return chart.Box{}
	}
	first, median, third := stats.Quartiles(values)
	return chart.Box{Low: slices.Min(values), Q1: first, Median: median, Q3: third, High: slices.Max(values), Beside: values, N: len(values)}
}

// points draws a panel for each result, against the throughput of its client group or phase.
func (b *builder) points() {
	b.f.XLabel = "requests per second"
	if len(b.table.names) > 1 {
		appendMark(&b.f, "a point's label is "+keyPhrase(b.axis))
	}
	for _, v := range b.results {
		throughput := b.valuesOf(workload.FigureThroughput, v.part)
		joined, apart := b.pointsOf(throughput, v)
		panel := b.panel(v, joined)
		if len(slices.Concat(apart.Series...)) > 0 {
			panel.Marks = append(panel.Marks, apart)
		}
		panel = withOwnScale(panel)
		panel.Groups = nil
		panel.X = throughputAxis(slices.Concat(joined.Series, apart.Series))
		addVerticalTargets(&panel, b.workload, throughput.figure, throughput.part)
		b.f.Panels = append(b.f.Panels, panel)
	}
}

// pointsOf returns a point for each series. Those of a line that skips a place are in a mark without lines.
func (b *builder) pointsOf(x, y panelValues) (joined, apart chart.Points) {
	joined.Joined = len(b.table.names) > 1
	joined.Series = inRows(b.table, func(s *comparison.Series) chart.Point {
		across := chart.WithRange(x.of(s))
		up := chart.WithRange(y.of(s))
		alert := y.alert(s)
		name := joinWords(format.If(joined.Joined, valueOf(b.workload, s, b.axis)), alert)
		return chart.Point{X: across.Value, Y: up.Value, Across: across, Up: up, Flagged: alert != "", Label: name}
	})
	apart.Series = make([][]chart.Point, len(joined.Series))
	missing := func(p chart.Point) bool { return p.Across.N == 0 || p.Up.N == 0 }
	for i, line := range joined.Series {
		first := slices.IndexFunc(line, func(p chart.Point) bool { return !missing(p) })
		joined.Series[i] = moreslices.Filter(line, func(p chart.Point) bool { return !missing(p) })
		if first >= 0 && slices.ContainsFunc(line[first:first+len(joined.Series[i])], missing) {
			apart.Series[i] = joined.Series[i]
			joined.Series[i] = nil
		}
	}
	return joined, apart
}

// latencyPanel returns a panel for several percentiles of one operation.
func (b *builder) latencyPanel(part comparison.Part, figures []workload.MetricName) chart.Panel {
	name, _ := b.nameOperations("", part)
	p := chart.Panel{Title: "Latency of " + name, Set: string(b.about), Y: chart.Scale{Unit: chart.Time}}
	for _, of := range figures {
		p.Results = append(p.Results, resultsOf(of, part)...)
	}
	return p
}

// percentileBars draws a panel for each operation, with a row for each setup and percentile.
func (b *builder) percentileBars() {
	b.f.Subtitle = joinSentences(b.f.Subtitle, "shorter is better")
	figures, parts := b.drawn()
	for _, part := range parts {
		panel := b.latencyPanel(part, figures)
		var bars chart.Bars
		var leads []*shownCase
		for row, setup := range b.table.names {
			for i, of := range figures {
				v := b.valuesOf(of, part)
				v.marked = i > 0
				leads = append(leads, b.addRow(&bars, row, v))
				for _, limit := range b.workload.TargetLimits(of, part) {
					addTarget(&panel, placedLimit{limit, []int{len(panel.Groups)}})
				}
				panel.Groups = append(panel.Groups, joinWords(setup, shortLabel(of)))
			}
		}
		b.addLeads(&bars, leads)
		panel.Marks = slices.Insert(panel.Marks, 0, chart.Mark(bars))
		b.f.Panels = append(b.f.Panels, panel)
	}
	b.noteSharedLeads()
}

// percentileLines draws a panel for each operation, with a line through the percentiles of each series.
func (b *builder) percentileLines() {
	b.f.Series = legend(b.shown)
	for _, own := range selection.Partition(b.results, func(v panelValues) comparison.Part { return v.part }) {
		panel := b.latencyPanel(own[0].part, b.metrics)
		n := len(b.shown.Series)
		mark := chart.Lines{Estimates: make(chart.Estimates, n), Alerts: make(chart.Alerts, n), Ranges: true, Labelled: []int{}}
		for place, v := range own {
			if v.figure == workload.FigureP50 || v.figure == workload.FigureP99 {
				mark.Labelled = append(mark.Labelled, place)
			}
			panel.Groups = append(panel.Groups, shortLabel(v.figure))
			for i, s := range b.shown.Series {
				mark.Estimates[i] = append(mark.Estimates[i], v.of(s))
				mark.Alerts[i] = append(mark.Alerts[i], v.alert(s))
			}
		}
		panel.Marks = []chart.Mark{mark}
		for _, of := range b.metrics {
			addTargets(&panel, b.workload, of, own[0].part)
		}
		b.f.Panels = append(b.f.Panels, withOwnScale(panel))
	}
}
