package web

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

func TestServerMetricsTable(t *testing.T) {
	table := serverTable("put", []record.ServerMetric{
		{Name: "commits", Kind: record.Counter, Topic: "batching", Label: "backend commits"},
		{Name: "elections", Kind: record.Counter},
		{Name: "fsync", Kind: record.Histogram, Unit: "seconds", Topic: "disk", Label: "WAL fsync time"},
	}, []record.ServerPhase{
		{Phase: "get", Node: "node-3", Metric: "elections", Value: 1},
		{Phase: "put", Node: "node-1", Metric: "commits", Value: 12},
		{Phase: "put", Node: "node-1", Metric: "elections"},
		{Phase: "put", Node: "node-1", Metric: "fsync", Value: 1, Count: 4},
		{Phase: "put", Node: "node-2", Metric: "commits"},
		{Phase: "put", Node: "node-2", Metric: "fsync"},
	})
	want := [][]string{
		{"batching", "backend commits", "total", "12", "0"},
		{"disk", "WAL fsync time", "mean", format.Duration(250 * time.Millisecond), "–"},
	}
	if len(table.Columns) != 5 || !slices.EqualFunc(table.Rows, want, slices.Equal[[]string]) {
		t.Errorf("got %v and %q, want %q", table.Columns, table.Rows, want)
	}
}
