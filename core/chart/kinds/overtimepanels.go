package kinds

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// tableView draws the panels of a table of experiments.
type tableView struct {
	*overtime.Table
	metric int               // the index of the metric that is drawn
	stores map[string]string // by side
	axis   *historyAxis
	x      *chart.Axis

	rules   chart.Rules
	notches chart.Notches

	hollow bool // some points are drawn that way
}

func newTableView(t *overtime.Table) *tableView {
	const mostNamed = 16 // more experiments get the ticks of a calendar
	v := &tableView{Table: t, stores: storesOfSides(t), axis: &historyAxis{}}
	v.followHeadline()
	var places []int
	for i, row := range t.Rows {
		places = append(places, i)
		v.axis.places = append(v.axis.places, historyPlace{name: t.ShortDate(i), first: row.Started})
	}
	v.axis.calendar = v.axis.spreadOut()
	closest := v.axis.length() / time.Duration(4*len(places))
	for i, row := range t.Rows[1:] {
		if row.Started.Sub(t.Rows[i].Started) < closest { // their points would hide each other
			v.axis.calendar = false
		}
	}
	v.x = v.axis.restricted(places)
	if len(places) <= mostNamed {
		v.x.Unit = chart.Count
	}
	v.markChanges()
	return v
}

// followHeadline chooses the setup, the operation and the metric that the title names. Only the primary metric has leads.
func (v *tableView) followHeadline() {
	if !v.Marked() {
		return
	}
	line, metric := v.Comparisons[0].Main()
	shown := *v.Table
	shown.Setup = line.Setup
	if !slices.ContainsFunc(shown.Operations, line.Is) {
		shown.Operations = []overtime.Operation{line.Operation}
	}
	if metric > 0 {
		shown.Reference = ""
	}
	shown.Metric = shown.Metrics[metric]
	v.Table = &shown
	v.metric = metric
}

// markChanges labels the rows in which something changed. If there are too many, those with a marked change come
// first, and then those of versions. The others get a notch.
func (v *tableView) markChanges() {
	const mostLabelled = 3
	var moved, upgraded, changed []int
	rowsOfKey := map[string]int{}
	for i, row := range v.Rows {
		if i == 0 || row.Marker() == "" {
			continue
		}
		changed = append(changed, i)
		keys := map[string]bool{}
		for _, c := range row.Changed {
			keys[c.Key] = true
		}
		for key := range keys {
			rowsOfKey[key]++
		}
		switch {
		case v.Marked() && slices.ContainsFunc(v.Comparisons, func(o *overtime.OldAndNew) bool { return o.After == i }):
			moved = append(moved, i)
		case keys[overtime.VersionKey] || len(row.Joined) > 0:
			upgraded = append(upgraded, i)
		}
	}
	labelled := moved[max(len(moved)-mostLabelled, 0):]
	for _, rows := range [][]int{slices.Concat(moved, upgraded), changed} {
		if len(rows) <= mostLabelled+1 {
			labelled = rows
		}
	}
	isRoutine := func(c overtime.Change) bool { return rowsOfKey[c.Key] > mostLabelled+1 && c.Key != overtime.VersionKey }
	for _, i := range changed {
		if !slices.Contains(labelled, i) {
			v.notches = append(v.notches, v.axis.x(i))
			continue
		}
		rare := v.Rows[i]
		rare.Changed = slices.DeleteFunc(slices.Clone(rare.Changed), isRoutine)
		v.rules.X = append(v.rules.X, chart.Rule{At: v.axis.x(i), Label: cmp.Or(rare.Marker(), v.Rows[i].Marker())})
	}
}

// markers returns the marks of the changes. Only a chart's first row of panels has their labels.
func (v *tableView) markers(first bool) []chart.Mark {
	if first {
		return []chart.Mark{v.rules, v.notches}
	}
	var lines chart.Rules
	for _, rule := range v.rules.X {
		lines.X = append(lines.X, chart.Rule{At: rule.At})
	}
	return []chart.Mark{lines}
}

// lines returns a line for each series. A row without an estimate leaves a gap.
func (v *tableView) lines(series int, ofLeads bool, estimate func(series int, row overtime.Row) stats.Estimate) chart.Lines {
	const mostWhiskers = 30
	lines := chart.Lines{Bands: ofLeads && len(v.Rows) > mostWhiskers}
	for i := range series {
		values := make([]stats.Estimate, len(v.Rows))
		pale := make([]bool, len(v.Rows))
		circled := make([]bool, len(v.Rows))
		for j, row := range v.Rows {
			values[j] = estimate(i, row)
			if values[j].N == 0 {
				continue
			}
			pale[j] = row.Invalid != "" || ofLeads && !values[j].Known()
			circled[j] = row.Incomplete
			v.hollow = v.hollow || pale[j] || circled[j]
			if !ofLeads { // these intervals include the machine's drift, which the leads cancel
				values[j].Low, values[j].High = math.Inf(-1), math.Inf(1)
			}
		}
		lines.Estimates = append(lines.Estimates, values)
		lines.Unjudged = append(lines.Unjudged, pale)
		lines.Flags = append(lines.Flags, circled)
	}
	return lines
}

// lead returns the lead of the reference over a rival.
func (v *tableView) lead(c overtime.Case, rival string) stats.Estimate {
	r := c.Lead(v.Reference, rival)
	if !r.Known() {
		return stats.Estimate{}
	}
	e := stats.Estimate{Value: r.Value, Low: math.Inf(-1), High: math.Inf(1), N: max(c.Value(rival).N, 1)}
	if r.Bounded() {
		e.Low, e.High = r.Low, r.High
	}
	return e
}

// leadPanel returns a panel of leads over one rival, or over several if `rival` is empty.
func (v *tableView) leadPanel(op overtime.Operation, rival string, lines chart.Lines) chart.Panel {
	reference := storename.Label(v.Reference)
	rival = storename.Label(rival)
	parity := chart.Parity{Above: reference + " ahead", Below: rival + " ahead"}
	if rival == "" {
		parity.Below = reference + " behind"
	}
	return chart.Panel{
		Title: reference + "'s lead in " + op.Name,
		X:     v.x,
		Y:     chart.Scale{Unit: chart.Ratio, Log: true},
		Marks: []chart.Mark{lines, parity},
	}
}

func (v *tableView) valuePanel(op overtime.Operation, lines chart.Lines) chart.Panel {
	return chart.Panel{Title: capital(overtime.ValueHeading(v.Metric, op)), X: v.x, Y: scaleFor(v.Metric.Unit, lines.Estimates), Marks: []chart.Mark{lines}}
}

// drawByStore draws a column for each operation, with the leads above the sides' own values. The lead over
// one rival has the colour of the reference, and those over several have the colours of the rivals.
func (v *tableView) drawByStore(f *chart.Figure, withLeads bool) {
	rivals := v.Rivals()
	rivalOfLine := map[string]string{}
	for _, rival := range rivals {
		rivalOfLine[rival] = rival
	}
	onlyRival := ""
	if len(rivals) == 1 {
		onlyRival = rivals[0]
		rivalOfLine = map[string]string{v.Reference: onlyRival}
	}
	for _, side := range v.Sides {
		f.Series = append(f.Series, chart.Series{Words: []string{side}, Store: v.stores[side]})
	}
	var leads, values []chart.Panel
	for _, op := range v.Operations {
		if withLeads && len(rivals) > 0 {
			leads = append(leads, v.leadPanel(op, onlyRival, v.lines(len(v.Sides), true, func(i int, row overtime.Row) stats.Estimate {
				return v.lead(row.Case(v.Setup, op), rivalOfLine[v.Sides[i]])
			})))
		}
		values = append(values, v.valuePanel(op, v.lines(len(v.Sides), false, func(i int, row overtime.Row) stats.Estimate {
			return row.Case(v.Setup, op).Estimate(v.Sides[i], v.metric)
		})))
	}
	chart.Align(leads)
	f.Panels = slices.Concat(leads, values)
	f.Columns = len(v.Operations)
	for i := range f.Panels {
		f.Panels[i].Marks = append(f.Panels[i].Marks, v.markers(i < f.Columns)...)
	}
}

// drawByThreads draws a column for each node count, and a line for each thread count. A row has one operation
// and the leads over one rival or, if there are no leads, the values of one side.
func (v *tableView) drawByThreads(f *chart.Figure) {
	var columns []overtime.Setup
	var threads []int
	for _, s := range v.Setups() {
		threads = append(threads, s.Threads)
		s.Threads = 0
		if !slices.Contains(columns, s) {
			columns = append(columns, s)
		}
	}
	slices.SortStableFunc(columns, func(a, b overtime.Setup) int { return cmp.Compare(a.Nodes, b.Nodes) })
	slices.Sort(threads)
	threads = slices.Compact(threads)
	sides := v.Rivals()
	if len(sides) == 0 {
		sides = v.Sides
	}
	f.Columns = min(len(columns), mostPanels)
	for _, side := range sides {
		owner := side // the colours are those of drawByStore
		if len(v.Rivals()) == 1 {
			owner = v.Reference
		}
		for _, n := range threads {
			name := cmp.Or(phrase.If(n > 0, format.Count(n, "thread")), "unknown threads")
			f.Series = append(f.Series, chart.Series{Words: []string{owner, name}, Store: v.stores[owner]})
		}
	}
	for _, side := range sides {
		for _, op := range v.Operations {
			var panels []chart.Panel
			for _, column := range columns {
				p := v.threadsPanel(column, threads, op, sides, side)
				p.Title = strings.TrimSpace(p.Title + " " + column.String())
				p.Set = side
				p.Marks = append(p.Marks, v.markers(op == v.Operations[0])...)
				panels = append(panels, p)
			}
			chart.Match(panels)
			f.Panels = append(f.Panels, panels...)
		}
	}
}

func (v *tableView) threadsPanel(setup overtime.Setup, threads []int, op overtime.Operation, sides []string, side string) chart.Panel {
	ofLeads := v.Reference != ""
	lines := v.lines(len(sides)*len(threads), ofLeads, func(i int, row overtime.Row) stats.Estimate {
		if sides[i/len(threads)] != side {
			return stats.Estimate{}
		}
		setup.Threads = threads[i%len(threads)]
		if ofLeads {
			return v.lead(row.Case(setup, op), side)
		}
		return row.Case(setup, op).Estimate(side, v.metric)
	})
	if ofLeads {
		return v.leadPanel(op, side, lines)
	}
	p := v.valuePanel(op, lines)
	p.Title += " of " + side
	return p
}
