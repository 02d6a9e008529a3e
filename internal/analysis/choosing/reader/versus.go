package reader

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Versus compares the runs of two selections. It also compares the metrics named in the
// criteria.
func Versus(ctx context.Context, criteria difference.Criteria, from comparison.Source,
	a, b *selection.Expression,
) ([]*difference.Differences, *comparison.Comparison, error) {
	ids, missing, err := findSides(ctx, from, a, b)
	if errors.Is(err, difference.ErrSides) { // `machine:1` against `machine:1001` asks for local against remote runs
		overlap := err
		ids, missing, err = findSides(ctx, comparison.WithoutControllers{Source: from}, a, b)
		if _, empty := errors.AsType[*NoRuns](err); empty {
			err = overlap
		}
	}
	if err != nil {
		return nil, nil, err
	}
	both := slices.Concat(ids...)
	slices.Sort(both)
	keep := []func(*comparison.Row) bool{rowsOf(a), rowsOf(b)}
	side := func(run int64) int {
		if _, is := slices.BinarySearch(ids[0], run); is {
			return 0
		}
		return 1
	}
	asked := slices.Concat(a.Keys(), b.Keys())
	asked = slices.DeleteFunc(asked, func(key string) bool { return key == comparison.StoredPhaseKey })
	of := comparison.Measured{Latency: true, Lost: slices.Contains(asked, selection.Lost), Alike: difference.SideNeedsBy(asked...).Alike}
	of.Gated = criteria.Needs().Gated
	of.Requested.Pooled = of.Gated
	of.TwoSelections = true
	of.Requested.Add(a)
	of.Requested.Add(b)
	of.UserOrder.Selections = []*selection.Expression{a, b}
	if a.OfOperations() || b.OfOperations() {
		of.Keep = func(r *comparison.Row) bool { return keep[side(r.RunID)](r) }
	}
	if err := read(ctx, &of, from, criteria.Needs(), both); err != nil {
		return nil, nil, err
	}
	if err := keepStoredValues(ctx, &of, from, asked); err != nil {
		return nil, nil, err
	}
	c, err := compare(&of, difference.SideNeeds)
	if err != nil {
		return nil, nil, err
	}
	err = surveyWith(ctx, c, from, nil)
	if err != nil {
		return nil, nil, err
	}
	c.Selection, c.Missing = fmt.Sprintf("(%s) and (%s)", a, b), missing
	if of.Gated {
		c = difference.ForGate(c, asked, side)
	} else if current := difference.Reconciled(c); !c.SharesSeries(side) && current.HasBothSides(side) { // otherwise the sides ask what changed
		c = current
	}
	all, err := difference.Between(c, a.String(), b.String(), asked, side)
	for _, d := range all {
		d.Split = difference.SplitBySelections
	}
	return all, c, err
}

// findSides returns the runs of two selections, which must not overlap, and the terms that match nothing.
func findSides(ctx context.Context, from comparison.Source, a, b *selection.Expression) ([][]int64, []selection.Missing, error) {
	var both []int64
	missing := []selection.Missing{}
	ids := make([][]int64, 2)
	for i, e := range []*selection.Expression{a, b} {
		if e.String() == "" {
			return nil, nil, fmt.Errorf("%w: one selection matches all runs, so it includes the other", difference.ErrSides)
		}
		found, lacking, err := Find(ctx, from, e)
		if err != nil {
			return nil, nil, err
		}
		if found == nil { // the expression selects all runs
			if err := from.Values(ctx, nil, func(run int64, _ []string) { found = append(found, run) }); err != nil {
				return nil, nil, err
			}
		}
		ids[i] = found
		missing = append(missing, lacking...)
		both = append(both, found...)
	}
	slices.Sort(both)
	for i := 1; i < len(both); i++ {
		if both[i] == both[i-1] {
			return nil, nil, fmt.Errorf("%w: run %d is on both sides, %q and %q: exclude it from one selection", difference.ErrSides, both[i], a, b)
		}
	}
	return ids, missing, nil
}
