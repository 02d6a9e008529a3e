package reader

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// ColumnSource is a [comparison.Source] that can read arbitrary columns of summaries. With any other
// source, a metric has no value if it needs a column that comparison.Source.Figures does not return.
type ColumnSource interface {
	FiguresWith(ctx context.Context, columns []string, ids ...int64) ([]record.Summary, error)
}

// request notes the metrics that are to be read and compared in addition to the default ones.
func request(m *comparison.Measured, needs difference.Needs) (err error) {
	m.Metrics, err = comparison.ParseMetrics(needs.Metrics)
	return err
}

// inputs is the data that some metrics need in addition to counts and throughput.
type inputs struct {
	percentiles    bool     // metric.Percentiles, which are read together
	columns        []string // other columns of summaries
	offered, costs bool
	values         bool // per-phase values
	nodeCPU        bool
}

func inputsOf(metrics []string, percentiles bool) inputs {
	in := inputs{percentiles: percentiles}
	for _, name := range metrics {
		in.add(name)
	}
	return in
}

func (in *inputs) add(name string) {
	m := metric.Of(name)
	in.offered = in.offered || m.Group == metric.Search || m.Group == metric.Arrivals
	in.costs = in.costs || m.Group == metric.Resources
	in.nodeCPU = in.nodeCPU || m.Name == metric.NodeCPU
	in.values = in.values || m.Recorded
	for _, column := range m.Columns {
		switch {
		case slices.Contains(metric.Percentiles, column):
			in.percentiles = true
		case !slices.Contains(metric.Counts, column) && !slices.Contains(in.columns, column):
			in.columns = append(in.columns, column)
		}
	}
}

// summaries reads the summaries of the runs with these ids, or of all runs if ids is
// empty.
func (in inputs) summaries(ctx context.Context, from comparison.Source, ids []int64) ([]record.Summary, error) {
	s, ok := from.(ColumnSource)
	switch {
	case !ok || len(in.columns) == 0:
		return from.Figures(ctx, in.percentiles, ids...)
	case in.percentiles:
		return s.FiguresWith(ctx, slices.Concat(metric.Percentiles, in.columns), ids...)
	}
	return s.FiguresWith(ctx, in.columns, ids...)
}
