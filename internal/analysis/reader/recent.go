package reader

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// recentSource is a Source that can read its newest runs without reading the others.
type recentSource interface {
	NewestRuns(ctx context.Context, skip, n int) ([]int64, error)
	ValuesOf(ctx context.Context, ids []int64, keys []string, take func(run int64, values []string)) error
}

// findRecent evaluates an expression with last:N on ever more of the newest runs. It returns nil
// if all runs have to be searched, because matches are rare, a term may be misspelled or a read
// failed. That search then skips corrupt runs or reports the error.
func findRecent(ctx context.Context, from comparison.Source, e *selection.Expression) []int64 {
	const most = 1 << 14
	source, ok := from.(recentSource)
	n := e.Last()
	if !ok || n == 0 || n >= most {
		return nil
	}
	var found []int64
	seen, match := e.Seen(), e.Matcher()
	for done, more := 0, n+1; done+more <= most; done, more = done+more, 4*more {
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
