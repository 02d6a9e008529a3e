// Package baselinechoice decides which side a comparison by keys starts from if its query names no baseline,
// and whether a gate may rely on the side that sorts first.
package baselinechoice

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

// Comparison is a query by keys without a baseline, and its result, which starts from the side that sorts first.
type Comparison struct {
	From   *archive.Archive
	Query  results.Query
	Result *results.Result
}

// FromNamed returns the result from the side that the first term selects. A workload that lacks this side starts
// from the next one, except in a gate, which accepts no substitute.
func (c Comparison) FromNamed(ctx context.Context, terms []string) (*results.Result, error) {
	isGate := len(c.Query.Criteria.Thresholds) > 0
	var names []string
	for _, text := range terms {
		term, err := selection.Parse(text)
		if err != nil {
			return nil, err
		}
		names = append(names, c.sidesMatching(term)...)
		if !isGate {
			continue
		}
		if len(names) == 0 {
			return nil, fmt.Errorf("%w: no workload has complete runs of both the baseline %s and another side", comparison.ErrSides, text)
		}
		return c.versus(ctx, names[0])
	}
	return c.preferring(ctx, names...)
}

func (c Comparison) sidesMatching(term *selection.Expression) (names []string) {
	keys := term.Keys()
	match := term.Matcher()
	selects := func(run *comparison.Run) bool { return match(valuesOf(run, keys)) }
	for _, d := range c.Result.Differences {
		for _, side := range d.Sides {
			if slices.ContainsFunc(side.Members(), selects) {
				names = append(names, side.Name)
			}
		}
	}
	return names
}

// versus returns the result of the query with a requested baseline.
func (c Comparison) versus(ctx context.Context, name string) (*results.Result, error) {
	q := c.Query
	q.Versus = name
	return results.Of(ctx, c.From, q)
}

// preferring returns the result in which each workload starts from the first of the named sides that it has.
func (c Comparison) preferring(ctx context.Context, names ...string) (*results.Result, error) {
	startsElsewhere := func(d *comparison.Differences) bool { return d.Sides[0].Name != names[0] }
	if len(names) == 0 || !slices.ContainsFunc(c.Result.Differences, startsElsewhere) {
		return c.Result, nil
	}
	q := c.Query
	q.Criteria.PreferredBaselines = names
	return results.Of(ctx, c.From, q)
}

func valuesOf(run *comparison.Run, keys []string) []string {
	values := make([]string, len(keys))
	for i, key := range keys {
		values[i] = run.Value(key)
	}
	return values
}
