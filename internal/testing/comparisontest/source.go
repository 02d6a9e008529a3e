package comparisontest

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Source is a fake archive.
type Source struct {
	comparison.Source
	Measured    comparison.Measured
	Definitions []record.Workload
	Latency     bool // whether latency was requested
}

// Values supplies the keys store, op, nodes and lost. Other keys are empty.
func (s *Source) Values(_ context.Context, keys []string, take func(int64, []string)) error {
	for _, run := range s.Measured.Runs {
		for _, summary := range s.Measured.Summaries {
			if summary.RunID != run.ID {
				continue
			}
			known := map[string]string{"store": run.Store, "op": summary.Op, "nodes": strconv.Itoa(run.Nodes), "lost": strconv.Itoa(run.LostNodes)}
			var values []string
			for _, key := range keys {
				values = append(values, known[key])
			}
			take(run.ID, values)
		}
	}
	return nil
}

// Compared returns the runs with these ids, or all runs.
func (s *Source) Compared(_ context.Context, ids ...int64) ([]record.Run, error) {
	return moreslices.Filter(s.Measured.Runs, func(r record.Run) bool { return len(ids) == 0 || slices.Contains(ids, r.ID) }), nil
}

// RunsOf returns all runs, whichever experiment is requested.
func (s *Source) RunsOf(context.Context, int64) ([]record.Run, error) {
	return slices.Clone(s.Measured.Runs), nil
}

// Verified returns the verification results of all runs.
func (s *Source) Verified(context.Context, ...int64) (map[int64]record.Result, error) {
	return s.Measured.Verified, nil
}

// Figures returns the summaries of the runs with these ids, or of all runs, and notes whether latency was requested.
func (s *Source) Figures(_ context.Context, latency bool, ids ...int64) ([]record.Summary, error) {
	s.Latency = latency
	return moreslices.Filter(s.Measured.Summaries, func(summary record.Summary) bool { return len(ids) == 0 || slices.Contains(ids, summary.RunID) }), nil
}

// Environments returns all environments.
func (s *Source) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return slices.Collect(maps.Values(s.Measured.Environments)), nil
}

// Offered returns the offered rates of all runs.
func (s *Source) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return s.Measured.Offered, nil
}

// Failures returns the failures of all runs.
func (s *Source) Failures(context.Context, ...int64) ([]record.Failure, error) {
	return s.Measured.Failures, nil
}

// Faults returns the faults of all runs.
func (s *Source) Faults(context.Context, ...int64) ([]record.Fault, error) {
	return s.Measured.Faults, nil
}

// Workloads returns the definitions.
func (s *Source) Workloads(context.Context) ([]record.Workload, error) { return s.Definitions, nil }

// LenientSource is a fake archive that reports some of its runs as corrupt.
type LenientSource struct {
	*Source
	Corrupt []int64
}

// Costs returns no costs.
func (LenientSource) Costs(context.Context, ...int64) ([]record.Cost, error) { return nil, nil }

// LeftOut returns the corrupt runs.
func (l LenientSource) LeftOut() []int64 { return l.Corrupt }

// AccountSource serves the accounts of synthetic runs.
type AccountSource struct {
	targetcheck.Source
	Measured comparison.Measured
}

// Accounts returns the summaries and faults of all runs, whichever are requested.
func (s AccountSource) Accounts(context.Context, ...int64) (accounts []record.Account, _ error) {
	for _, run := range s.Measured.Runs {
		accounts = append(accounts, record.Account{
			Run:       run,
			Summaries: moreslices.Filter(s.Measured.Summaries, func(s record.Summary) bool { return s.RunID == run.ID }),
			Faults:    moreslices.Filter(s.Measured.Faults, func(f record.Fault) bool { return f.RunID == run.ID }),
		})
	}
	return accounts, nil
}

// Offered returns no offered rates.
func (AccountSource) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return nil, nil
}

// Costs returns no costs.
func (AccountSource) Costs(context.Context, ...int64) ([]record.Cost, error) {
	return nil, nil
}
