package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file gives single tables of the answer to pages and to callers of this package.

func flatTable(t document.Table) (flat Table) {
	for _, c := range t.Columns {
		flat.Columns = append(flat.Columns, Column(c))
	}
	flat.Rows = t.Rows
	return flat
}

// detailedGrid returns a grid that stands alone: it names all its keys, and every value has its interval.
func detailedGrid(s subject) *grid {
	g := newGrid(s, true)
	g.detailed = true
	return g
}

// named returns a table for a page. Its name explains its cells.
func (g *grid) named(choice metricChoice) Named {
	g.shown = shownValues{}
	tables := []answer.Table{g.table(choice)}
	name := paragraph(slices.Concat([]string{g.describeValues(tables)}, g.describeChanges(tables), g.legends(tables))...)
	return Named{Name: strings.TrimSuffix(name, "."), Table: flatTable(tables[0].Flat()), Folds: g.sides != nil}
}

// only chooses some metrics, of which the first has the rows.
func (g *grid) only(figures ...workload.Figure) metricChoice {
	choice := metricChoice{rows: []metric.Metric{g.metricOf(figures[0])}}
	for _, f := range figures[1:] {
		choice.beside = append(choice.beside, answer.Column{Metric: g.metricOf(f), Need: answer.Kept})
	}
	return choice
}

// resultsTable returns the results of all series in the workload's usual metrics.
func (g *grid) resultsTable() Named {
	choice := g.operationMetrics(nil)
	choice.beside = append(choice.beside, answer.Column{Metric: runCount})
	return g.named(choice)
}

// resultsBlock returns the tables of all series of a workload, without comparing them.
func resultsBlock(l *conclusion.Workload) (doc document.Document) {
	for _, t := range detailedGrid(subject{Workload: l}).tables(nil) {
		doc.Add(t.Block())
	}
	return doc
}

// tablesByMetric returns a table for each metric in which the sides were compared, beginning with `first`.
func (g *grid) tablesByMetric(first string) (tables []Named) {
	for _, m := range g.metrics {
		t := g.named(g.only(workload.Figure(m.Name)))
		t.Name = m.Name + ": " + m.Help + ". " + t.Name
		at := len(tables)
		if m.Name == first {
			at = 0
		}
		tables = slices.Insert(tables, at, t)
	}
	return tables
}

// gatedResults returns a section for each workload that a gate has judged, with only the gated rows. The last explains the cells of all.
func gatedResults(v *comparison.FinalVerdict) (sections []answer.Section) {
	var g *grid
	var all []answer.Table
	var shown shownValues
	seen := map[*comparison.Workload]bool{}
	for _, r := range v.Gate.Results {
		if seen[r.Of.Workload] {
			continue
		}
		seen[r.Of.Workload] = true
		g = newGrid(subject{Workload: conclusion.OfWorkload(r.Of.Workload), sides: r.Of, gate: v}, false)
		g.shown = shown
		s := answer.Section{Heading: cmp.Or(r.Of.Ref, r.Of.Workload.Name)}
		for _, ofFaults := range []bool{true, false} {
			var choice metricChoice
			for _, m := range without(g.metrics, func(m comparison.Metric) bool { return m.OfFaults() != ofFaults }) {
				choice.further = append(choice.further, g.metricOf(workload.Figure(m.Name)))
			}
			if len(choice.further) > 0 {
				s.Tables = append(s.Tables, g.table(choice))
			}
		}
		s.Tables = without(s.Tables, func(t answer.Table) bool { return len(t.Rows) == 0 })
		all = append(all, s.Tables...)
		shown = g.shown
		sections = append(sections, s)
	}
	if g != nil {
		sections[len(sections)-1].Footer = paragraph(append([]string{g.describeValues(all)}, g.describeChanges(all)...)...)
	}
	return sections
}

// pageTables returns the tables of a section for a page. The name of the last has the footer.
func pageTables(s answer.Section) (tables []Named) {
	for i, t := range s.Tables {
		footer := phrase.If(i == len(s.Tables)-1, s.Footer)
		name := strings.TrimSpace(phrase.If(i == 0, s.Heading+". ") + footer)
		tables = append(tables, Named{Name: strings.TrimSuffix(name, "."), Table: flatTable(t.Flat()), Folds: true})
	}
	if len(s.Differs) > 0 {
		tables = append(tables, Named{Table: flatTable(s.DiffersTable()), Folds: true})
	}
	return tables
}
