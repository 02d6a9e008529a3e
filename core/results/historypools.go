package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
)

// withHistories is an archive whose comparisons pool no runs across a change that [HistoryOf] lists.
type withHistories struct{ *withoutSearches }

var _ comparison.HistorySource = withHistories{}

// History reads the runs again, so that their changes do not depend on the metrics that a command needs.
func (a withHistories) History(ctx context.Context, ids []int64, e *selection.Expression) (*comparison.History, error) {
	e = newResultReader(a.Archive, e).selection
	occasions, err := occasionsOf(ctx, a.Archive, ids)
	if err != nil {
		return nil, err
	}
	isSearch := func(o *occasion) bool { return o.search }
	tables, err := tablesOf(ctx, a.Archive, slices.DeleteFunc(occasions, isSearch), e)
	if err != nil {
		return nil, err
	}
	c, err := comparison.Again(ctx, &withoutSearches{Archive: a.Archive, hide: !namesRuns(e.Keys())}, ids, e, comparison.Needs{Latency: true})
	if err != nil {
		return nil, err
	}
	return comparison.Criteria{}.HistoryIn(c, tables, nil), nil
}

// ForChart is like [comparison.Again], and pools the same runs as [Of].
func ForChart(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression, needs comparison.Needs) (*conclusion.Comparison, error) {
	return conclusion.OfRead(comparison.Again(ctx, withHistories{&withoutSearches{Archive: from}}, ids, e, needs))
}
