package results

import (
	"cmp"
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Candidates returns the experiments of a selection that have a result: those of its review, then the valid
// ones, and then the rest, each the newest first. `c` is the comparison of the selected runs.
//
// Deprecated: Use [Result.Choose].
func Candidates(ctx context.Context, from *archive.Archive, c *comparison.Comparison, selected *selection.Expression) ([]Candidate, error) {
	r := Result{Comparison: c}
	choice, err := r.newReviewChoice(ctx, from, Query{Selection: selected})
	if err != nil {
		return nil, err
	}
	reviewed, err := choice.choose(ctx, false)
	if err != nil {
		return nil, err
	}
	var all []Candidate
	for _, e := range choice.all {
		hasResult, err := choice.readRuns(ctx, e)
		if err != nil {
			return nil, err
		}
		if !hasResult {
			continue
		}
		all = append(all, Candidate{
			Experiment: e.Experiment,
			Runs:       idsOfRuns(e.selected),
			Sizing:     e.sizing,
			Reviewed:   slices.Contains(reviewed, e),
			Invalid:    len(e.violated) > 0 || slices.ContainsFunc(e.selected, hasInvalidResult),
		})
	}
	slices.SortStableFunc(all, func(a, b Candidate) int { return cmp.Compare(a.rank(), b.rank()) })
	return all, nil
}

func (c Candidate) rank() int {
	switch {
	case c.Reviewed:
		return 0
	case c.Invalid:
		return 2
	}
	return 1
}

func hasInvalidResult(run record.Run) bool {
	invalidates := func(w record.Warning) bool { return w.Severity == record.SeverityInvalid }
	return run.State == record.Complete && slices.ContainsFunc(warning.Join(run.Warnings, run.WarningDetails), invalidates)
}
