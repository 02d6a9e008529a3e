package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withHistories is an archive that also gives package reader the history of the runs. A comparison then does
// not pool the runs before and after a change that [HistoryOf] lists.
type withHistories struct{ *withoutSearches }

var _ reader.HistorySource = withHistories{}

// History implements [reader.HistorySource]. It reads the runs again with a fixed set of metrics, so that every
// command finds the same changes.
func (h withHistories) History(ctx context.Context, ids []int64, e *selection.Expression) (*historygate.History, error) {
	e = orAll(e)
	occasions, err := occasionsOf(ctx, h.Archive, ids)
	if err != nil {
		return nil, err
	}
	isSearch := func(o *occasion) bool { return o.search }
	tables, err := tablesOf(ctx, h.Archive, slices.DeleteFunc(occasions, isSearch), e)
	if err != nil {
		return nil, err
	}
	source := &withoutSearches{Archive: h.Archive, hide: !namesRuns(e.Keys())}
	c, err := reader.Runs(ctx, source, ids, e, difference.Needs{Latency: true})
	if err != nil {
		return nil, err
	}
	return historygate.OfComparison(stats.DefaultMargin, c, tables, nil), nil
}

// ForChart reads the runs with the given ids for a chart. Unlike [reader.Runs], it pools the same runs as [Of].
func ForChart(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression, needs difference.Needs) (*concluded.Comparison, error) {
	return concluded.OfRead(reader.Runs(ctx, withHistories{&withoutSearches{Archive: from}}, ids, e, needs))
}
