package compose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file gives single tables of the answer to pages and to callers of this package.

// FlatTable converts a document's table to the form that pages take.
func FlatTable(t document.Table) (flat tables.Table) {
	for _, c := range t.Columns {
		flat.Columns = append(flat.Columns, tables.Column(c))
	}
	flat.Rows = t.Rows
	return flat
}

// DetailedGrid returns a grid that stands alone: it names all its keys, and every value has its interval.
func DetailedGrid(s Subject) *Grid {
	g := newGrid(s, true)
	g.detailed = true
	return g
}

// Named returns a table for a page. Its name explains its cells.
func (g *Grid) Named(choice MetricChoice) tables.Named {
	g.shown = shownValues{}
	all := []answer.ValueTable{g.table(choice)}
	name := Paragraph(slices.Concat([]string{g.describeValues(all)}, g.describeChanges(all), g.legends(all))...)
	return tables.Named{Name: strings.TrimSuffix(name, "."), Table: FlatTable(all[0].Flat()), Folds: g.Sides != nil}
}

// Only chooses some metrics, of which the first has the rows.
func (g *Grid) Only(figures ...workload.MetricName) MetricChoice {
	choice := MetricChoice{rows: []metric.Metric{g.metricOf(figures[0])}}
	for _, f := range figures[1:] {
		choice.beside = append(choice.beside, answer.Column{Metric: g.metricOf(f), Need: answer.Kept})
	}
	return choice
}

// ResultsTable returns the results of all series in the workload's usual metrics.
func (g *Grid) ResultsTable() tables.Named {
	choice := g.operationMetrics(nil)
	choice.beside = append(choice.beside, answer.Column{Metric: runCount})
	return g.Named(choice)
}

// resultsBlock returns the tables of all series of a workload, without comparing them.
func resultsBlock(w *concluded.Workload) (doc document.Document) {
	for _, t := range DetailedGrid(Subject{Workload: w}).tables(nil) {
		doc.Add(t.Block())
	}
	return doc
}

// TablesByMetric returns a table for each metric in which the sides were compared, beginning with `first`.
func (g *Grid) TablesByMetric(first string) (tables []tables.Named) {
	for _, m := range g.metrics {
		t := g.Named(g.Only(workload.MetricName(m.Name)))
		t.Name = m.Name + ": " + m.Help + ". " + t.Name
		at := len(tables)
		if m.Name == first {
			at = 0
		}
		tables = slices.Insert(tables, at, t)
	}
	return tables
}

// GatedResults returns a section for each workload that a gate has judged, with only the gated rows. The last explains the cells of all.
func GatedResults(v *verdict.Verdict) (sections []answer.Section) {
	var g *Grid
	var all []answer.ValueTable
	var shown shownValues
	seen := map[*comparison.Workload]bool{}
	for _, r := range v.Gate.Results {
		if seen[r.Of.Workload] {
			continue
		}
		seen[r.Of.Workload] = true
		g = newGrid(Subject{Workload: concluded.OfWorkload(r.Of.Workload), Sides: r.Of, gate: v}, false)
		g.shown = shown
		s := answer.Section{Heading: cmp.Or(r.Of.Ref, r.Of.Workload.Name)}
		for _, ofFaults := range []bool{true, false} {
			var choice MetricChoice
			for _, m := range moreslices.Filter(g.metrics, func(m comparison.RunMetric) bool { return m.OfFaults() == ofFaults }) {
				choice.further = append(choice.further, g.metricOf(workload.MetricName(m.Name)))
			}
			if len(choice.further) > 0 {
				s.Tables = append(s.Tables, g.table(choice))
			}
		}
		s.Tables = moreslices.Filter(s.Tables, func(t answer.ValueTable) bool { return len(t.Rows) > 0 })
		all = append(all, s.Tables...)
		shown = g.shown
		sections = append(sections, s)
	}
	if g != nil {
		sections[len(sections)-1].Footer = Paragraph(append([]string{g.describeValues(all)}, g.describeChanges(all)...)...)
	}
	return sections
}

// PageTables returns the tables of a section for a page. The name of the last has the footer.
func PageTables(s answer.Section) (all []tables.Named) {
	for i, t := range s.Tables {
		footer := format.If(i == len(s.Tables)-1, s.Footer)
		name := strings.TrimSpace(format.If(i == 0, s.Heading+". ") + footer)
		all = append(all, tables.Named{Name: strings.TrimSuffix(name, "."), Table: FlatTable(t.Flat()), Folds: true})
	}
	if len(s.Differs) > 0 {
		all = append(all, tables.Named{Table: FlatTable(s.DiffersTable()), Folds: true})
	}
	return all
}
