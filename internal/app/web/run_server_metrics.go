package web

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// serverSections returns the section with a run's server metrics, if it has any.
func (s *Server) serverSections(ctx context.Context, a record.Account) ([]page.Section, error) {
	metrics, err := s.Archive.ServerMetrics(ctx, a.ID)
	if err != nil || len(metrics) == 0 {
		return nil, err
	}
	values, err := s.Archive.ServerPhases(ctx, a.ID)
	if err != nil {
		return nil, err
	}
	phases, err := s.Archive.Phases(ctx, a.ID)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(metrics, func(a, b record.ServerMetric) int { return cmp.Compare(a.Topic, b.Topic) })
	section := page.Section{
		ID: "server-metrics", Title: "Server metrics", Collapsed: "Server metrics of each phase",
		Text: []string{"The servers published these values during the measured phases. Metrics that stayed at zero are omitted."},
	}
	for _, phase := range phases {
		if table := serverTable(phase.Name, metrics, values); len(table.Rows) > 0 {
			section.Tables = append(section.Tables, table)
		}
	}
	if len(section.Tables) == 0 {
		return nil, nil
	}
	return []page.Section{section}, nil
}

// serverTable returns a phase's table, with a row for each metric and a column for each node.
func serverTable(phase string, metrics []record.ServerMetric, values []record.ServerPhase) tables.Named {
	table := tables.Named{
		Name:    "Server metrics in phase " + phase,
		Columns: []tables.Column{{Name: "topic"}, {Name: "metric"}, {Name: "statistic"}},
	}
	var nodes []string
	readings := map[[2]string]record.Reading{} // by node and metric
	for _, p := range values {
		if p.Phase != phase {
			continue
		}
		readings[[2]string{p.Node, p.Metric}] = p.Reading
		if !slices.Contains(nodes, p.Node) {
			nodes = append(nodes, p.Node)
			table.Columns = append(table.Columns, tables.Column{Name: p.Node, Right: true})
		}
	}
	for _, m := range metrics {
		row := []string{m.Topic, m.Label, "mean"}
		nonzero := false
		if m.Kind == record.Counter {
			row[2] = "total"
		}
		for _, node := range nodes {
			reading, known := readings[[2]string{node, m.Name}]
			cell := "–"
			if known && (m.Kind != record.Histogram || reading.Count > 0) {
				cell = serverCell(m, reading)
				nonzero = nonzero || reading.Value != 0
			}
			row = append(row, cell)
		}
		if nonzero {
			table.Rows = append(table.Rows, row)
		}
	}
	return table
}

// serverCell formats a counter's increase, or the mean of a gauge or a histogram.
func serverCell(m record.ServerMetric, r record.Reading) string {
	value := r.Value
	if m.Kind == record.Histogram {
		value /= r.Count
	}
	switch {
	case m.Unit == "seconds":
		return format.Duration(time.Duration(value * float64(time.Second)))
	case m.Unit == "bytes":
		return format.Size(int64(value))
	case value == float64(int64(value)):
		return format.Integer(int64(value))
	}
	return format.Number(value)
}
