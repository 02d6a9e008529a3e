package main

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// warnSkippedLatencies warns if an import skips runs that the archive holds with fewer latencies, as 0.12.0 read them.
// `holders` are the experiments of the skipped runs.
func (a *app) warnSkippedLatencies(ctx context.Context, into *archive.Archive, runs []archive.External, holders []int64) error {
	stated := map[string]int{} // the number of latencies, by alias
	for i := range runs {
		for _, uid := range runs[i].Aliases {
			stated[uid] = countLatencies(runs[i].Summaries...)
		}
	}
	if len(stated) == 0 {
		return nil
	}
	var lacking []int64
	for _, experiment := range holders {
		lacks, err := lacksLatencies(ctx, into, experiment, stated)
		if err != nil {
			return err
		}
		if lacks {
			lacking = append(lacking, experiment)
		}
	}
	if len(lacking) > 0 {
		report.Notes(a.stderr, "!", []string{"some latencies were not stored, because their rows are already in " + nameNumbers("experiment", lacking) +
			" without them: to store them, remove those rows from the archive and import again"})
	}
	return nil
}

// lacksLatencies reports whether an experiment has a run with fewer latencies than are stated for its UID.
func lacksLatencies(ctx context.Context, from *archive.Archive, experiment int64, stated map[string]int) (bool, error) {
	held, err := from.RunsOf(ctx, experiment)
	if err != nil {
		return false, err
	}
	missing := map[int64]int{} // by run
	var ids []int64
	for i := range held {
		if n := stated[held[i].UID]; n > 0 {
			missing[held[i].ID] = n
			ids = append(ids, held[i].ID)
		}
	}
	if len(ids) == 0 {
		return false, nil
	}
	summaries, err := from.FiguresWith(ctx, append([]string{"mean_ns", "p95_ns"}, metric.Percentiles...), ids...)
	if err != nil {
		return false, err
	}
	for _, s := range summaries {
		missing[s.RunID] -= countLatencies(s)
	}
	return slices.ContainsFunc(ids, func(id int64) bool { return missing[id] > 0 }), nil
}

// countLatencies counts the latencies that are stated for measured phases.
func countLatencies(summaries ...record.Summary) (n int) {
	for _, s := range summaries {
		for _, ns := range []int64{s.MeanNS, s.P50NS, s.P90NS, s.P95NS, s.P99NS, s.P999NS, s.MaxNS} {
			if ns != 0 && !s.Warmup {
				n++
			}
		}
	}
	return n
}
