package reader

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
)

// SingleRun computes the comparison of a single run, whether or not it completed.
func SingleRun(ctx context.Context, from comparison.Source, run int64, needs difference.Needs) (*comparison.Comparison, error) {
	of := comparison.Measured{Latency: needs.Latency, Incomplete: true}
	if err := read(ctx, &of, from, needs, []int64{run}); err != nil {
		return nil, err
	}
	return compare(&of, needs)
}
