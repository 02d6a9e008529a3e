package report

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// firstResults returns a table for each workload, or nil if any series has more than one result.
func (h History) firstResults() (doc document.Document) {
	all := h.Series
	if slices.ContainsFunc(all, func(s *history.Series) bool { return len(s.Points) != 1 }) {
		return nil
	}
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].Workload == all[0].Workload {
			n++
		}
		table, invalid := firstResultsTable(all[:n])
		title := document.Paragraph("Results of " + all[0].Workload + " so far:")
		doc.Add(document.Warnings(shortList(invalid)...), optionalTable(answer.RankTable, document.Document{title, table.keyedBlock(2)}))
		all = all[n:]
	}
	return doc
}

// firstResultsTable has a row for each operation of each series, and a column for each metric.
func firstResultsTable(series []*history.Series) (t Table, invalid []string) {
	t.Columns = []Column{{"series", false}, {"op", false}}
	var rows []map[string]string
	for _, s := range series {
		rowOf := map[string]map[string]string{}
		for _, l := range s.Lines {
			hasFailures := l.Metric.Name == "error-rate" && l.Values[0] > 0
			if !l.Listed() && !hasFailures {
				continue
			}
			row := rowOf[l.Part.Name]
			if row == nil {
				row = map[string]string{"series": s.Name, "op": l.Part.Name}
				rowOf[l.Part.Name] = row
				rows = append(rows, row)
			}
			column := Column{metric.Of(l.Metric.Name).Short, true}
			if !slices.Contains(t.Columns, column) {
				t.Columns = append(t.Columns, column)
			}
			row[column.Name] = "–"
			if !math.IsNaN(l.Values[0]) {
				row[column.Name] = l.Format(l.Values[0])
			}
			why := l.WhyInvalid(0)
			if why != "" {
				row["op"] = l.Part.Name + " (invalid)"
				invalid = append(invalid, "invalid result of "+s.Name+": "+why)
			}
		}
	}
	for _, row := range rows {
		var cells []string
		for _, column := range t.Columns {
			cells = append(cells, row[column.Name])
		}
		t.Rows = append(t.Rows, cells)
	}
	slices.Sort(invalid)
	return t, slices.Compact(invalid)
}
