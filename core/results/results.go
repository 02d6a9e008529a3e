// Package results compares and judges archived runs.
package results

import (
	"context"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/internal/analysis/results"
)

// Query selects runs, and says how to compare and judge them.
type Query = results.Query

// Result is what some runs show.
type Result = results.Result

// ErrRegression matches the error of a gate that found a regression.
var ErrRegression = results.ErrRegression

// Of compares and judges the selected runs.
func Of(ctx context.Context, from *archive.Archive, q Query) (*Result, error) {
	return results.Of(ctx, from, q)
}

// OfExperiment judges an experiment by its plan.
func OfExperiment(ctx context.Context, from *archive.Archive, id int64) (*Result, error) {
	return results.OfExperiment(ctx, from, id)
}
