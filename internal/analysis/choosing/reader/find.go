package reader

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// NoRuns is the error for a selection that matches no run.
type NoRuns struct {
	Selection string
	In        string // the archive's name, if two are compared
	Of        int    // the number of runs in the archive
	Missing   []selection.Missing
	Alone     []string // terms that match no run even on their own
}

func (e *NoRuns) Error() string {
	if e.Of == 0 {
		return "there are no runs"
	}
	return fmt.Sprintf("no run of %d matches %q", e.Of, e.Selection)
}

// Find returns the ids of the runs that an expression selects, in ascending order, or nil
// if it selects all runs. It also returns the terms whose values occur in no run. A run is
// selected if any of its operations is selected.
func Find(ctx context.Context, from comparison.Source, e *selection.Expression) ([]int64, []selection.Missing, error) {
	if len(e.Keys()) == 0 && e.Last() == 0 && e.Match(nil) { // NOT * has no key either
		return nil, nil, nil
	}
	if ids := findRecent(ctx, from, e); ids != nil {
		return ids, nil, nil
	}
	seen := e.Seen()
	ids, runs, err := matching(ctx, from, e, seen)
	missing := seen.Missing()
	switch {
	case err != nil:
		return nil, nil, err
	case len(ids) == 0:
		none := &NoRuns{Selection: e.String(), Of: runs, Missing: missing}
		for _, term := range e.Terms() {
			some, _, err := matching(ctx, from, term, term.Seen())
			if err != nil {
				return nil, nil, err
			}
			if len(some) == 0 {
				none.Alone = append(none.Alone, term.String())
			}
		}
		return nil, nil, none
	}
	if n := e.Last(); n > 0 && n < len(ids) {
		if ids, err = newestOf(ctx, from, ids, n); err != nil {
			return nil, nil, err
		}
	}
	if len(ids) == runs {
		return nil, missing, nil
	}
	return ids, missing, nil
}

// newestOf returns the ids of the n most recently started runs, in ascending order. It uses
// start times because the ids of imported runs are not chronological.
func newestOf(ctx context.Context, from comparison.Source, ids []int64, n int) ([]int64, error) {
	began := map[int64]string{} // sortable timestamps
	err := from.Values(ctx, []string{selection.Started}, func(run int64, values []string) { began[run] = values[0] })
	slices.SortStableFunc(ids, func(a, b int64) int { return strings.Compare(began[a], began[b]) })
	newest := ids[len(ids)-n:]
	slices.Sort(newest)
	return newest, err
}

// matching returns the ids of the runs that an expression matches, and the total number of
// runs. It records all values in `seen`.
func matching(ctx context.Context, from comparison.Source, e *selection.Expression, seen *selection.Seen) (ids []int64, runs int, err error) {
	last := int64(0)
	match := e.Matcher()
	err = from.Values(ctx, runchoice.ArchiveKeys(e), func(run int64, values []string) {
		if run != last {
			runs, last = runs+1, run
		}
		seen.Add(values)
		if (len(ids) == 0 || ids[len(ids)-1] != run) && match(values) {
			ids = append(ids, run)
		}
	})
	return ids, runs, err
}

// RecentSource is a Source that can read its newest runs without reading the others.
type RecentSource interface {
	NewestRuns(ctx context.Context, skip, n int) ([]int64, error)
	ValuesOf(ctx context.Context, ids []int64, keys []string, take func(run int64, values []string)) error
}

// findRecent evaluates an expression with last:N on ever more of the newest runs. It returns nil
// if all runs have to be searched, because matches are rare, a term may be misspelled or a read
// failed. That search then skips corrupt runs or reports the error.
func findRecent(ctx context.Context, from comparison.Source, e *selection.Expression) []int64 {
	const maxSearched = 1 << 14
	source, ok := from.(RecentSource)
	n := e.Last()
	if !ok || n == 0 || n >= maxSearched {
		return nil
	}
	var found []int64
	seen, match := e.Seen(), e.Matcher()
	for done, more := 0, n+1; done+more <= maxSearched; done, more = done+more, 4*more {
		newest, err := source.NewestRuns(ctx, done, more)
		if err != nil || len(newest) < more {
			return nil
		}
		matches := map[int64]bool{}
		err = source.ValuesOf(ctx, newest, e.Keys(), func(run int64, values []string) {
			seen.Add(values)
			matches[run] = matches[run] || match(values)
		})
		if err != nil {
			return nil
		}
		// A run that starts meanwhile shifts the others, so a run can be read twice.
		for _, run := range found {
			delete(matches, run)
		}
		found = append(found, slices.DeleteFunc(newest, func(run int64) bool { return !matches[run] })...)
		if len(found) >= n && len(seen.Missing()) == 0 {
			return slices.Sorted(slices.Values(found[:n]))
		}
	}
	return nil
}
