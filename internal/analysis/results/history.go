package results

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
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

// HistoryOf finds the changes in the selected runs, and judges their newest levels by the thresholds of the criteria.
// Without thresholds, a sizing is its table of candidates, unless the selection names a step.
func HistoryOf(ctx context.Context, from *archive.Archive, e *selection.Expression, c difference.Criteria) (*History, error) {
	if isGate(c) {
		return historyWithSteps(ctx, from, e, c)
	}
	ids, missing, err := reader.Find(ctx, from, e)
	if err != nil {
		return nil, err
	}
	source, err := historySource(ctx, from, ids, e)
	if err != nil {
		return nil, err
	}
	h, _, err := reader.History(ctx, c, source, e)
	if source.hidAll(err) {
		h = historygate.OfComparison(c.Margin, &comparison.Comparison{Selection: e.String()}, nil, nil)
	} else if err != nil {
		return nil, err
	}
	err = source.settleSizings(ctx, ids, e)
	h.OverTime = source.overTime
	h.Notes = append(h.Notes, finding.OmittedSearches(source.omitted)...)
	return &History{History: h, Missing: missing}, err
}

// HistoryForJSON is like [HistoryOf], but has the series of searches too, because scripts look them up.
func HistoryForJSON(ctx context.Context, from *archive.Archive, e *selection.Expression, c difference.Criteria) (*History, error) {
	h, err := historyWithSteps(ctx, from, e, c)
	if err != nil {
		return nil, err
	}
	return h, h.addSearches(ctx, from, e, c)
}

func isGate(c difference.Criteria) bool { return c.Nightly || len(c.Thresholds) > 0 }

// historyWithSteps has the steps of the searches that the selection names, or of all if it has no other runs.
func historyWithSteps(ctx context.Context, from *archive.Archive, e *selection.Expression, c difference.Criteria) (*History, error) {
	source := &withoutSearches{Archive: from} // a gate omits searches itself, together with bisections
	if !isGate(c) {
		ids, _, err := reader.Find(ctx, from, e)
		if err != nil {
			return nil, err
		}
		source, err = historySource(ctx, from, ids, e)
		if err != nil {
			return nil, err
		}
		source.hideSizings = false
	}
	h, missing, err := reader.History(ctx, c, source, e)
	if err != nil {
		return nil, err
	}
	h.Notes = append(h.Notes, finding.OmittedSearches(source.omitted)...)
	return &History{History: h, Missing: missing, acceptsInconclusive: !c.FailOnInconclusive, omitsSearches: len(source.omitted) > 0}, nil
}

// ForHistory reads the runs with the given ids for a chart over time, with the same runs and tables as [HistoryOf].
// If the steps of searches remain among them, their workloads get the verdicts of those searches.
func ForHistory(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression, needs difference.Needs) (*concluded.Comparison, error) {
	sorted := slices.Sorted(slices.Values(ids))
	source, err := historySource(ctx, from, sorted, e)
	if err != nil {
		return nil, err
	}
	c, err := concluded.OfRead(reader.Runs(ctx, source, ids, e, needs))
	if source.hidAll(err) {
		c = concluded.Empty()
	} else if err != nil {
		return nil, err
	}
	err = source.settleSizings(ctx, sorted, e)
	if err != nil {
		return nil, err
	}
	c.OmittedSearches = source.omitted
	c.OverTime = source.overTime
	searches, err := from.CapacitySearches(ctx)
	hasSteps := func(w *concluded.Workload) bool {
		return slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return slices.Contains(searches, r.Experiment) })
	}
	if err != nil || !slices.ContainsFunc(c.Workloads, hasSteps) {
		return c, err
	}
	return c, NewJudges(from, c, nil).judgeSearches(ctx, searches)
}

// historySource returns the source of a history of some runs, whose ids must be sorted, or of all runs.
func historySource(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression) (*withoutSearches, error) {
	tables, err := tablesOverTime(ctx, from, ids, e)
	return &withoutSearches{Archive: from, hide: !namesRuns(e.Keys()), hideSizings: !namesSteps(e.Keys()), overTime: tables}, err
}

// hidAll reports whether reading failed only because all runs are of sizings.
func (s *withoutSearches) hidAll(err error) bool {
	_, empty := errors.AsType[*reader.NoRuns](err)
	return empty && len(s.sizings) > 0
}

// settleSizings updates the tables and the omitted experiments, once the runs have been read.
// If the selection names steps, they replace the tables of sizings. An experiment with a table does not count
// as omitted. A selected sizing that no other repeats gets a table of its own.
func (s *withoutSearches) settleSizings(ctx context.Context, ids []int64, e *selection.Expression) error {
	if !s.hideSizings {
		s.overTime = slices.DeleteFunc(s.overTime, (*history.ResultTable).OfSizings)
	}
	s.omitted = slices.DeleteFunc(s.omitted, s.overTime.Has)
	lone := slices.DeleteFunc(s.sizings, s.overTime.Has)
	if len(lone) == 0 {
		return nil
	}
	occasions, err := occasionsOf(ctx, s.Archive, ids)
	if err != nil {
		return err
	}
	occasions = slices.DeleteFunc(occasions, func(o *occasion) bool { return !slices.Contains(lone, o.experiment) })
	reader := newResultReader(s.Archive, e)
	for i, o := range occasions {
		var own []*history.Measurement
		if i < maxSizings {
			own, err = reader.read(ctx, o)
		}
		if err != nil {
			return err
		}
		if own == nil || len(own[0].Candidates) == 0 {
			s.omitted = moreslices.InsertSorted(s.omitted, o.experiment)
			continue
		}
		table := history.SideBySide(own)
		noteUnlike(table)
		s.overTime = append(s.overTime, table)
	}
	return nil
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
	return errors.Join(err, ViolationError(h.Attempts))
}
