package reader

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
)

// Alone computes the comparison of a single run, whether or not it completed.
func Alone(ctx context.Context, from comparison.Source, run int64, needs difference.Needs) (*comparison.Comparison, error) {
	of := comparison.Measured{Latency: needs.Latency, Whatever: true}
	if err := read(&of, ctx, from, needs, []int64{run}); err != nil {
		return nil, err
	}
	return compare(&of, needs)
}
