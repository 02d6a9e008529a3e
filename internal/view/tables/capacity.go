package tables

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// CapacityCaption explains the cells of [Capacities].
const CapacityCaption = "Each value is the worst of the step's runs, and ✗ marks a missed target."

// CapacityFindings returns the sentence and the details of each search.
func CapacityFindings(all []*sizing.Capacity) (groups []Group) {
	for _, c := range all {
		groups = append(groups, Group{c.Sentence, c.Details})
	}
	return groups
}

// Capacities returns a table for each search that has runs, with a column for each step that ran.
func Capacities(all []*sizing.Capacity) (tables []Named) {
	for _, c := range all {
		steps := moreslices.Filter(c.Steps, func(s sizing.CapacityStep) bool { return len(s.Runs) > 0 })
		if len(steps) == 0 {
			continue
		}
		t := Table{Columns: []Column{{c.Param, false}, {"target", true}}}
		results := []string{"result", ""}
		for _, s := range steps {
			var each []string
			for _, r := range s.Runs {
				each = append(each, string(r.Result))
			}
			t.Columns = append(t.Columns, Column{c.Size(s.Size), true})
			results = append(results, strings.Join(each, ", "))
		}
		t.Rows = [][]string{results}
		for _, m := range c.Measures {
			row := []string{m.Name, m.FormatLimit()}
			for _, s := range steps {
				row = append(row, format.If(s.Misses(m), "✗ ")+worstCell(s, m))
			}
			t.Rows = append(t.Rows, row)
		}
		tables = append(tables, Named{Name: c.Label() + ", " + c.Workload, Table: t})
	}
	return tables
}

// CapacitySteps returns the steps of each search.
func CapacitySteps(all []*sizing.Capacity) (doc document.Document) {
	for _, n := range Capacities(all) {
		doc.Add(document.Paragraph(n.Name+":"), n.Block())
	}
	if len(doc) > 0 {
		doc.Add(document.Paragraph(CapacityCaption))
	}
	return doc
}
