package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withHistories is an archive whose comparisons pool no runs across a change that [HistoryOf] lists.
type withHistories struct{ *withoutSearches }

var _ reader.HistorySource = withHistories{}

// History reads the runs again, so that their changes do not depend on the metrics that a command needs.
func (h withHistories) History(ctx context.Context, ids []int64, e *selection.Expression) (*historygate.History, error) {
	e = newResultReader(h.Archive, e).selection
	occasions, err := occasionsOf(ctx, h.Archive, ids)
	if err != nil {
		return nil, err
	}
	isSearch := func(o *occasion) bool { return o.search }
	tables, err := tablesOf(ctx, h.Archive, slices.DeleteFunc(occasions, isSearch), e)
	if err != nil {
		return nil, err
	}
	c, err := reader.Runs(ctx, &withoutSearches{Archive: h.Archive, hide: !namesRuns(e.Keys())}, ids, e, difference.Needs{Latency: true})
	if err != nil {
		return nil, err
	}
	return historygate.OfComparison(0, c, tables, nil), nil
}

// ForChart is like [reader.Again], and pools the same runs as [Of].
func ForChart(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression, needs difference.Needs) (*concluded.Comparison, error) {
	return concluded.OfRead(reader.Runs(ctx, withHistories{&withoutSearches{Archive: from}}, ids, e, needs))
}
