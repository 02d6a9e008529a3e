package results

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Shorthand returns the expander of short selections, such as `etcd` or `last`, for an archive.
// It calls `open` whenever a short form needs the archive.
func Shorthand(ctx context.Context, open func() (*archive.Archive, error), now time.Time) selection.Shorthand {
	return selection.Shorthand{
		Now: now,
		Newest: func(key string) ([]int64, error) {
			from, err := open()
			if err != nil {
				return nil, err
			}
			if key == "run" {
				return from.NewestRuns(ctx, 0, 2) // for `last` and `previous`
			}
			ids, err := from.NewestExperiments(ctx)
			if err != nil {
				return nil, err
			}
			// A measured experiment without runs stays, or a gate on `last` would pass on older results.
			empty, err := from.EmptyImports(ctx)
			return slices.DeleteFunc(ids, func(id int64) bool { return slices.Contains(empty, id) }), err
		},
		Given: func() ([]string, error) {
			from, err := open()
			if err != nil {
				return nil, err
			}
			return from.GivenKeys(ctx)
		},
		Values: func(keys []string, take func([]string)) error {
			from, err := open()
			if err != nil {
				return err
			}
			return from.Values(ctx, keys, func(_ int64, values []string) { take(values) })
		},
	}
}
