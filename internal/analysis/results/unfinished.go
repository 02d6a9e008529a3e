package results

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// CountRemaining returns how many runs an experiment would still execute if it had not been stopped.
// Failed runs do not count, although a resume repeats them too.
func CountRemaining(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan, archived []record.Run) (int, error) {
	r := &Result{Experiment: id, Plan: plan, runs: archived}
	return r.countRemaining(ctx, from)
}

// pending returns the planned runs that have not ended, whether or not they are needed.
func (r *Result) pending() []experiment.PlannedRun {
	ended := map[int]bool{}
	for _, run := range r.runs {
		ended[run.Position] = design.HasResult(run.State)
	}
	return moreslices.Filter(r.Plan.Runs, func(run experiment.PlannedRun) bool { return !ended[run.Position] })
}

// countRemaining is like [CountRemaining], but reuses the result's comparison if it has one.
func (r *Result) countRemaining(ctx context.Context, from *archive.Archive) (int, error) {
	pending := r.pending()
	if len(pending) == 0 {
		return 0, nil
	}
	p := progress{from: from, plan: r.Plan}
	if r.Comparison != nil {
		p.read = r
	}
	scheduler, err := p.newScheduler()
	if err != nil {
		return 0, err
	}
	needed, err := scheduler.Needed(ctx, r.Experiment, pending)
	return len(needed), err
}

// describeUnfinished says how to finish an experiment that has runs left.
func describeUnfinished(ctx context.Context, from *archive.Archive, id int64) *summary.Unfinished {
	if errors.Is(from.CheckResumable(ctx, id), archive.ErrUnderWay) { // a resume reports any other error
		return &summary.Unfinished{Experiment: id}
	}
	return &summary.Unfinished{Experiment: id, Command: nextcommand.Resume(id, from.Path())}
}

// noteUnfinished marks each workload whose conclusion rests on an unfinished experiment. Of pooled
// experiments, only the newest counts. It returns the goals of the finished experiments.
func (r *Result) noteUnfinished(ctx context.Context, from *archive.Archive, experiments []record.Experiment) (headlineGoals, error) {
	workloads := map[int64][]*concluded.Workload{}
	for _, w := range r.Workloads {
		newest := slices.MaxFunc(w.Basis().Runs, func(a, b *comparison.ComparedRun) int { return cmp.Compare(a.Experiment, b.Experiment) })
		workloads[newest.Experiment] = append(workloads[newest.Experiment], w)
	}
	goals := headlineGoals{}
	for _, e := range experiments {
		if workloads[e.ID] == nil {
			continue
		}
		state, err := r.StateOf(ctx, from, e)
		if err != nil {
			return nil, err
		}
		if state == nil {
			continue
		}
		for _, w := range workloads[e.ID] {
			if state.Remaining > 0 {
				w.Unfinished = describeUnfinished(ctx, from, e.ID)
			} else if state.Plan.Precision > 0 && state.isBasisOf(w) {
				goals[w] = state.goal(e)
			}
		}
	}
	return goals, nil
}

// StateOf returns a result that has at least an experiment's plan, runs and remaining runs. It returns
// nil if the experiment cannot be resumed.
func (r *Result) StateOf(ctx context.Context, from *archive.Archive, e record.Experiment) (*Result, error) {
	if e.ID == r.Experiment {
		return r, nil
	}
	if r.states[e.ID] != nil {
		return r.states[e.ID], nil
	}
	if design.CountRuns(e.Plan) == 0 { // an import
		return nil, nil
	}
	runs, err := from.RunsOf(ctx, e.ID)
	if err != nil {
		return nil, ctx.Err()
	}
	plan, err := ParsePlanOf(ctx, from, e.ID, e.Plan, runs)
	if err != nil {
		return nil, ctx.Err()
	}
	state := &Result{Experiment: e.ID, Plan: plan, runs: runs}
	if plan.Kind() == design.SizingKind && len(state.pending()) > 0 { // only its verdict says which of them it needs
		state, err = ofSizing(ctx, from, e.ID, plan, runs)
	} else {
		state.Remaining, err = state.countRemaining(ctx, from)
	}
	if err != nil {
		return nil, err
	}
	if r.states == nil {
		r.states = map[int64]*Result{}
	}
	r.states[e.ID] = state
	return state, nil
}
