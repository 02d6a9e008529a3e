package reader

import (
	"context"
	"path"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// watchColumns show from when a watch delay counts, and let it be compared with one from the acknowledgement.
var watchColumns = slices.Concat(metric.Percentiles, []string{
	"mean_ns", "p95_ns",
	"service_mean_ns", "service_p50_ns", "service_p90_ns", "service_p95_ns", "service_p99_ns", "service_p999_ns", "service_max_ns",
})

// readWatchDelays adds watchColumns to the summaries of watch events. Those of client groups have every column.
func readWatchDelays(ctx context.Context, m *comparison.Measured, from comparison.Source, read inputs) error {
	var ids []int64
	watches := map[part]*record.Summary{}
	partOf := func(s *record.Summary) part { return part{s.RunID, comparison.Part{Phase: s.Phase, Op: s.Op}} }
	for i := range m.Summaries {
		if s := &m.Summaries[i]; s.Group == "" && comparison.IsWatchDelivery(path.Base(s.Op)) { // an import has GROUP/OP
			ids = append(ids, s.RunID)
			watches[partOf(s)] = s
		}
	}
	source, ok := from.(ColumnSource)
	if !ok || len(ids) == 0 {
		return nil
	}
	columns := slices.Compact(slices.Sorted(slices.Values(slices.Concat(watchColumns, read.columns))))
	full, err := source.FiguresWith(ctx, columns, slices.Compact(ids)...)
	for i := range full {
		if s := watches[partOf(&full[i])]; s != nil {
			*s = full[i]
		}
	}
	return err
}

// alignWatchQuantiles replaces the distributions of the watch delays that are compared by their service
// time. Only samples have the distribution of that.
func alignWatchQuantiles(ctx context.Context, w *comparison.Workload, from sizing.Detailed) error {
	for _, row := range w.Rows {
		if !comparison.IsWatchDelivery(row.Op) || row.WatchStart != comparison.FromIntendedStart || w.WatchStart == row.WatchStart {
			continue
		}
		if w.Details.Quantiles[row] == nil {
			continue
		}
		delete(w.Details.Quantiles, row)
		phases, err := from.Phases(ctx, row.RunID)
		if err != nil {
			return err
		}
		isRow := func(_ record.Phase, p comparison.Part) bool { return p == row.Part() }
		g := grid{width: 1, columns: 1, phases: phases, grouped: row.HasGroups, watchStart: w.WatchStart, wanted: isRow}
		parts, err := g.scan(ctx, from, row.RunID)
		if err != nil {
			return err
		}
		for _, p := range parts {
			for _, percent := range Percentiles {
				w.Details.Quantiles[row] = append(w.Details.Quantiles[row], p.Columns[0].Latency.Percentile(percent))
			}
		}
	}
	return nil
}
