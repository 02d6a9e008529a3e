package results

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// History is the changes of some runs over time.
type History struct {
	*comparison.History
	Missing []selection.Missing // selection terms that no run matches

	acceptsInconclusive bool
	omitsSearches       bool
}

// HistoryOf finds the changes in the selected runs, and judges their newest levels by the
// thresholds of the criteria.
func HistoryOf(ctx context.Context, from *archive.Archive, e *selection.Expression, k comparison.Criteria) (*History, error) {
	gated := k.Nightly || len(k.Thresholds) > 0 // a gate omits searches itself, together with bisections
	source := &withoutSearches{Archive: from, hide: !gated && !namesRuns(e.Keys())}
	if !gated {
		ids, _, err := comparison.Find(ctx, from, e)
		if err != nil {
			return nil, err
		}
		tables, err := tablesOverTime(ctx, from, ids, e)
		if err != nil {
			return nil, err
		}
		source.overTime = tables
	}
	h, missing, err := k.History(ctx, source, e)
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
	case comparison.StatusRegression:
		err = fmt.Errorf("%w by the newest level of %s", ErrRegression, format.Count(len(v.Regressions), "result"))
	case comparison.StatusInconclusive:
		if !h.acceptsInconclusive {
			err = ErrInconclusive
		}
	case comparison.StatusNotJudged:
		err = notJudged{errors.New("the history cannot pass: " + v.Obstacles[0])}
		if len(h.Unaccepted) > 0 {
			err = hint.WithValue(hint.AcceptDifference, strings.Join(h.Unaccepted, ","), err)
		}
	}
	return errors.Join(err, violation(h.Attempts))
}
