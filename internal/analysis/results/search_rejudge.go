package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// rejudging limits a search that is judged by other targets to the runs that it has. A nil value, and a
// nil map, stand for all positions of the plan.
type rejudging struct {
	measured map[int]bool
	selected map[int]bool
}

// rejudge judges the archived steps of a search by other targets, if any of them applies to its workloads.
func (r *Result) rejudge(ctx context.Context, from *archive.Archive, require []string, selected *concluded.Comparison) error {
	plan := *r.Plan
	plan.Require = moreslices.Filter(require, func(text string) bool { return appliesTo(r.Plan, text) })
	if len(plan.Require) == 0 {
		return nil
	}
	r.again = &rejudging{}
	// Other targets would have taken the search another way, but a resume cannot add those runs.
	if r.Remaining == 0 && !slices.Equal(plan.Require, r.Plan.Require) {
		r.again.measured = map[int]bool{}
		for _, run := range r.runs {
			r.again.measured[run.Position] = true
		}
	}
	// A candidate that is not selected must not pass for one that is.
	if selected.SelectedOf()[r.Experiment] < len(design.DeleteRepeatedVoids(slices.Clone(r.runs))) {
		r.again.selected = selectedPositions(selected, r.Experiment)
	}
	r.Plan = &plan
	r.Failure = nil
	return r.judge(ctx, from)
}

func appliesTo(plan *experiment.Plan, text string) bool {
	t, err := target.Parse(text)
	return err == nil && slices.ContainsFunc(plan.Runs, func(run experiment.PlannedRun) bool {
		_, err := t.Resolve(target.ClientsOf(run.Load, run.Threads))
		return err == nil
	})
}

func selectedPositions(c *concluded.Comparison, id int64) map[int]bool {
	positions := map[int]bool{}
	for _, w := range c.Workloads {
		for _, run := range w.Selected().Runs {
			if run.Experiment == id {
				positions[run.Position] = true
			}
		}
	}
	return positions
}

// positions returns the positions of those planned runs that count.
func (r *rejudging) positions(planned []experiment.PlannedRun) (positions []int) {
	for _, run := range planned {
		if r == nil || r.measured == nil || r.measured[run.Position] {
			positions = append(positions, run.Position)
		}
	}
	return positions
}

// selects reports whether one of some planned runs is selected.
func (r *rejudging) selects(planned []experiment.PlannedRun) bool {
	return r == nil || r.selected == nil || slices.ContainsFunc(planned, func(run experiment.PlannedRun) bool { return r.selected[run.Position] })
}
