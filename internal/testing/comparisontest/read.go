package comparisontest

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Source is a fake archive.
type Source struct {
	comparison.Source
	Measured    comparison.Measured
	Definitions []record.Workload
	Latency     bool // whether latency was requested
}

func (s *Source) Values(_ context.Context, keys []string, take func(int64, []string)) error {
	for _, run := range s.Measured.Runs {
		for _, summary := range s.Measured.Summaries {
			if summary.RunID != run.ID {
				continue
			}
			var values []string
			for _, key := range keys {
				values = append(values, map[string]string{"store": run.Store, "op": summary.Op, "nodes": strconv.Itoa(run.Nodes), "lost": strconv.Itoa(run.LostNodes)}[key])
			}
			take(run.ID, values)
		}
	}
	return nil
}

func (s *Source) Compared(_ context.Context, ids ...int64) ([]record.Run, error) {
	return slices.DeleteFunc(slices.Clone(s.Measured.Runs), func(r record.Run) bool { return len(ids) > 0 && !slices.Contains(ids, r.ID) }), nil
}

func (s *Source) RunsOf(context.Context, int64) ([]record.Run, error) {
	return slices.Clone(s.Measured.Runs), nil
}

func (s *Source) Verified(context.Context, ...int64) (map[int64]record.Result, error) {
	return s.Measured.Verified, nil
}

func (s *Source) Figures(_ context.Context, latency bool, ids ...int64) ([]record.Summary, error) {
	s.Latency = latency
	return slices.DeleteFunc(slices.Clone(s.Measured.Summaries), func(f record.Summary) bool { return len(ids) > 0 && !slices.Contains(ids, f.RunID) }), nil
}

func (s *Source) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return slices.Collect(maps.Values(s.Measured.Environments)), nil
}

func (s *Source) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return s.Measured.Offered, nil
}

func (s *Source) Failures(context.Context, ...int64) ([]record.Failure, error) {
	return s.Measured.Failures, nil
}

func (s *Source) Faults(context.Context, ...int64) ([]record.Fault, error) {
	return s.Measured.Faults, nil
}

func (s *Source) Workloads(context.Context) ([]record.Workload, error) { return s.Definitions, nil }
