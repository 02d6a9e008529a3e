package results

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/historygate"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// History is the changes of some runs over time.
type History struct {
	*historygate.History
	Missing []selection.Missing // selection terms that no run matches

	acceptsInconclusive bool
	omitsSearches       bool
}

// HistoryOf finds the changes in the selected runs, and judges their newest levels by the
// thresholds of the criteria.
func HistoryOf(ctx context.Context, from *archive.Archive, e *selection.Expression, k difference.Criteria) (*History, error) {
	gated := k.Nightly || len(k.Thresholds) > 0 // a gate omits searches itself, together with bisections
	source := &withoutSearches{Archive: from, hide: !gated && !namesRuns(e.Keys())}
	if !gated {
		ids, _, err := reader.Find(ctx, from, e)
		if err != nil {
			return nil, err
		}
		tables, err := tablesOverTime(ctx, from, ids, e)
		if err != nil {
			return nil, err
		}
		source.overTime = tables
	}
	h, missing, err := reader.History(ctx, k, source, e)
	if err != nil {
		return nil, err
	}
	h.Notes = append(h.Notes, finding.OmittedSearches(source.omitted)...)
	return &History{History: h, Missing: missing, acceptsInconclusive: !k.FailOnInconclusive, omitsSearches: len(source.omitted) > 0}, nil
}

// Err is like [Result.Err].
func (h *History) Err() error {
	v := h.Verdict
	if v == nil {
		return nil
	}
	var err error
	switch v.Status {
	case verdict.Regression:
		err = fmt.Errorf("%w by the newest level of %s", ErrRegression, format.Count(len(v.Regressions), "result"))
	case verdict.Inconclusive:
		if !h.acceptsInconclusive {
			err = ErrInconclusive
		}
	case verdict.NotJudged:
		err = notJudged{errors.New("the history cannot pass: " + v.Obstacles[0])}
		if len(h.Unaccepted) > 0 {
			err = usererr.WithValue(usererr.AcceptDifference, strings.Join(h.Unaccepted, ","), err)
		}
	}
	return errors.Join(err, violation(h.Attempts))
}
