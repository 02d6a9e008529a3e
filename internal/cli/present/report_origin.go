package present

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file records the runs of a draft, and finds them again.

// ErrAbsentRuns means that an archive lacks some runs of a review.
var ErrAbsentRuns = errors.New("the archive lacks some of its runs")

func originOf(ctx context.Context, from *archive.Archive, r Report, q results.Query) (reviewfile.Origin, error) {
	origin := reviewfile.Origin{
		Selection: q.Selection.String(),
		Title:     r.Title,
		Versus:    q.Versus,
		Margin:    r.Margin,
		Metrics:   q.Criteria.Metrics,
		Require:   q.Require,
		Names:     storename.SidesFrom(ctx).Record(nil),
	}
	selected, _, err := reader.Find(ctx, from, q.Selection)
	if err != nil {
		return origin, err
	}
	counted := map[int64]bool{}
	lastRuns := map[string]int64{}
	err = from.Values(ctx, []string{"experiment"}, func(run int64, experiment []string) {
		if _, found := slices.BinarySearch(selected, run); found || selected == nil {
			counted[run] = true
			lastRuns[experiment[0]] = max(lastRuns[experiment[0]], run)
		}
	})
	if err != nil {
		return origin, err
	}
	origin.Runs = len(counted)
	runs, err := from.Runs(ctx, slices.Sorted(maps.Values(lastRuns))...)
	for _, run := range runs {
		origin.Experiments = append(origin.Experiments, reviewfile.Experiment{Number: run.Experiment, LastRun: run.UID})
	}
	return origin, err
}

// RunsOfOrigin returns the runs that were selected for a draft. The selection only narrows its experiments, because it
// may match later runs too, or have the numbers of another archive.
func RunsOfOrigin(ctx context.Context, from *archive.Archive, o *reviewfile.Origin, e *selection.Expression) ([]int64, error) {
	lastRuns, err := findLastRuns(ctx, from, o)
	if err != nil {
		return nil, err
	}
	var earlier, matching []int64
	match := e.Matcher()
	err = from.Values(ctx, append([]string{"experiment"}, e.Keys()...), func(run int64, values []string) {
		if run > lastRuns[values[0]] {
			return
		}
		earlier = append(earlier, run)
		if match(values[1:]) {
			matching = append(matching, run)
		}
	})
	if err != nil {
		return nil, err
	}
	for _, ids := range [][]int64{matching, earlier} {
		ids = slices.Compact(slices.Sorted(slices.Values(ids)))
		if e.Last() > 0 {
			ids = ids[max(len(ids)-e.Last(), 0):]
		}
		if len(ids) == o.Runs {
			return ids, nil
		}
	}
	return nil, ErrAbsentRuns
}

// findLastRuns returns the last run of each recorded experiment, by the experiment's number in this archive.
func findLastRuns(ctx context.Context, from *archive.Archive, o *reviewfile.Origin) (map[string]int64, error) {
	var uids []string
	for _, e := range o.Experiments {
		uids = append(uids, e.LastRun)
	}
	ids, missing, err := from.Identified(ctx, uids)
	if err != nil {
		return nil, err
	}
	if len(missing) > 0 || len(ids) == 0 {
		return nil, ErrAbsentRuns
	}
	runs, err := from.Runs(ctx, ids...)
	lastRuns := map[string]int64{}
	for _, run := range runs {
		lastRuns[strconv.FormatInt(run.Experiment, 10)] = run.ID
	}
	return lastRuns, err
}
