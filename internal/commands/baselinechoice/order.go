package baselinechoice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

// side is a compared group, with its value for each key of the query.
type side struct {
	name   string
	values []string
	runs   []*comparison.Run
}

// sidesOf returns the sides of d. Each also gets those of the given runs that have its values.
func (c Comparison) sidesOf(d *comparison.Differences, runs []*comparison.Run) (sides []side) {
	for _, s := range d.Sides {
		own := s.Members()
		values := valuesOf(own[0], c.Query.By)
		for _, run := range runs {
			if slices.Equal(valuesOf(run, c.Query.By), values) {
				own = append(own, run)
			}
		}
		sides = append(sides, side{s.Name, values, own})
	}
	return sides
}

// firstSide returns the side that came first.
func (c Comparison) firstSide(ctx context.Context, sides []side) (side, error) {
	first := sides[0]
	for _, other := range sides[1:] {
		run, err := c.firstRun(ctx, first, other)
		if err != nil {
			return side{}, err
		}
		if slices.Contains(other.runs, run) {
			first = other
		}
	}
	return first, nil
}

// firstRun returns the run that the newest experiment of both sides lists first, or else the one that was measured first.
// An import lists nothing, because a table may be sorted in any way.
func (c Comparison) firstRun(ctx context.Context, a, b side) (*comparison.Run, error) {
	experiments := byExperiment(slices.Concat(a.runs, b.runs))
	for _, runs := range slices.Backward(experiments) {
		id := runs[0].Experiment
		belongs := func(run *comparison.Run) bool { return run.Experiment == id }
		if runs[0].Origin != nil || !slices.ContainsFunc(a.runs, belongs) || !slices.ContainsFunc(b.runs, belongs) {
			continue
		}
		e, err := c.From.Experiment(ctx, id)
		if err != nil {
			return nil, err
		}
		return listedFirst(e, runs)
	}
	return experiments[0][0], nil
}

// byExperiment groups runs. The groups, and the runs of each, are in the order of measurement.
func byExperiment(runs []*comparison.Run) (groups [][]*comparison.Run) {
	measured := func(a, b *comparison.Run) int {
		return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	}
	index := map[int64]int{}
	for _, run := range slices.SortedFunc(slices.Values(runs), measured) {
		i, known := index[run.Experiment]
		if !known {
			i = len(groups)
			index[run.Experiment] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], run)
	}
	return groups
}

// listedFirst returns the run that an experiment lists first. Runs are executed in a shuffled order, so only the plan
// knows it. Runs without a plan, such as imported ones, keep the given order.
func listedFirst(e record.Experiment, runs []*comparison.Run) (*comparison.Run, error) {
	var ranks []int
	plan, err := experimentplan.Decode(e.Plan)
	switch {
	case err == nil:
		ranks = plan.ListedRanks()
	case !errors.Is(err, experimentplan.ErrBareRuns):
		return nil, fmt.Errorf("%w: the plan of experiment %d: %w", comparison.ErrDocument, e.ID, err)
	}
	rank := func(run *comparison.Run) int {
		if run.Position < 0 || run.Position >= len(ranks) {
			return len(ranks)
		}
		return ranks[run.Position]
	}
	return slices.MinFunc(runs, func(a, b *comparison.Run) int { return rank(a) - rank(b) }), nil
}

// topOfTable returns the side of the first row, if one imported table holds all sides. Otherwise it returns sides[0].
func topOfTable(sides []side) side {
	top := sides[0]
	topRun := top.runs[0]
	for _, s := range sides {
		for _, run := range s.runs {
			if run.Origin == nil || run.Experiment != topRun.Experiment {
				return sides[0]
			}
			if run.ID < topRun.ID {
				top = s
				topRun = run
			}
		}
	}
	return top
}
