package compose

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// firstResults returns a table for each workload, or nil if any series has more than one result.
func (h History) firstResults() (doc document.Document) {
	if slices.ContainsFunc(h.Series, func(s *history.Series) bool { return len(s.Points) != 1 }) {
		return nil
	}
	workloads := selection.Partition(h.Series, func(s *history.Series) string { return s.Workload })
	compare := h.CompareWorkloads()
	slices.SortStableFunc(workloads, func(a, b []*history.Series) int { return compare(a[0].Workload, b[0].Workload) })
	for _, series := range workloads {
		table, invalid := firstResultsTable(series)
		title := document.Paragraph("Results of " + series[0].Workload + " so far:")
		doc.Add(document.Warnings(tables.ShortList(invalid)...), optionalTable(answer.RankTable, document.Document{title, table.KeyedBlock(2)}))
	}
	return doc
}

// firstResultsTable has a row for each operation of each series, and a column for each metric.
func firstResultsTable(series []*history.Series) (t tables.Table, invalid []string) {
	t.Columns = []tables.Column{{Name: "series"}, {Name: "op"}}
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
				row = map[string]string{"series": s.Label, "op": l.Part.Name}
				rowOf[l.Part.Name] = row
				rows = append(rows, row)
			}
			column := tables.Column{Name: metric.Of(l.Metric.Name).Short, Right: true}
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
				invalid = append(invalid, "invalid result of "+s.Label+": "+why)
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
