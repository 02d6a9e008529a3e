package comparisontest

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
)

// AccountSource serves the accounts of synthetic runs.
type AccountSource struct {
	targetcheck.Source
	Measured comparison.Measured
}

func (s AccountSource) Accounts(context.Context, ...int64) (accounts []record.Account, _ error) {
	for _, run := range s.Measured.Runs {
		accounts = append(accounts, record.Account{
			Run:       run,
			Summaries: slices.DeleteFunc(slices.Clone(s.Measured.Summaries), func(s record.Summary) bool { return s.RunID != run.ID }),
			Faults:    slices.DeleteFunc(slices.Clone(s.Measured.Faults), func(f record.Fault) bool { return f.RunID != run.ID }),
		})
	}
	return accounts, nil
}

func (AccountSource) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return nil, nil
}

func (AccountSource) Costs(context.Context, ...int64) ([]record.Cost, error) {
	return nil, nil
}
