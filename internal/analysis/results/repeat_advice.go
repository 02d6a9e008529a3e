package results

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// adviseExtensions advises more repeats for each inconclusive workload whose runs belong to one
// experiment that can be extended.
func (r *Result) adviseExtensions(ctx context.Context, from *archive.Archive, experiments []record.Experiment) {
	for _, w := range r.Workloads {
		runs := w.Runs
		if d := w.Summary.Differences; d != nil {
			runs = d.Workload.Runs
		}
		id := runs[0].Experiment
		at := slices.IndexFunc(experiments, func(e record.Experiment) bool { return e.ID == id })
		fromAnother := func(run *comparison.ComparedRun) bool { return run.Experiment != id }
		if at < 0 || w.Unfinished != nil || w.Summary.Command == "" || slices.ContainsFunc(runs, fromAnother) {
			continue
		}
		state, _ := r.StateOf(ctx, from, experiments[at])
		if state == nil || state.Plan.StopsEarly() {
			continue // it cannot be extended, so the advice to start a new experiment stays
		}
		plan := state.Plan
		e := difference.Extension{Resume: nextcommand.Resume(id, from.Path()), Repeats: plannedRepeats(plan, w.Ref()), CouldBePaired: plan.CouldBePaired()}
		w.AdviseExtension(e)
	}
}

// adviseGateExtension returns a note on how to double the repeats of a gate's inconclusive results.
func (r *Result) adviseGateExtension(from *archive.Archive, g *gate.Gate) []string {
	repeats := 0
	for _, d := range r.Differences {
		open := func(result gate.Check) bool { return result.Of == d }
		tooFew := func(c difference.Compared) bool {
			return c.Primary && c.Verdict == difference.TooFew && c.RepeatsNeeded > 0
		}
		if slices.ContainsFunc(g.With(gate.Inconclusive), open) || len(g.Unjudged) > 0 && slices.ContainsFunc(d.Compared(), tooFew) {
			repeats = max(repeats, 2*plannedRepeats(r.Plan, d.Ref), stats.FewestBlocks)
		}
	}
	if repeats == 0 || r.Remaining > 0 {
		return nil
	}
	return []string{toAddRepeats + nextcommand.WithRepeats(nextcommand.Resume(r.Experiment, from.Path()), repeats)}
}

// adviseRepeats returns a note for each experiment that has too few repeats for the thresholds of a query.
func adviseRepeats(ctx context.Context, from *archive.Archive, g *gate.Gate) (notes []string, err error) {
	needed := g.RepeatsNeeded
	if len(needed) == 0 {
		return nil, nil
	}
	experiments, err := from.Experiments(ctx, slices.Sorted(maps.Keys(needed))...)
	if err != nil {
		return nil, err
	}
	for _, e := range experiments {
		plan, err := ParsePlan(ctx, from, e.ID, e.Plan)
		if err != nil || len(plan.Runs) == 0 {
			continue // it cannot be resumed either
		}
		planned := plan.Runs[len(plan.Runs)-1].Repeat + 1
		repeats := max(needed[e.ID], stats.FewestBlocks, planned)
		var command string
		switch {
		case plan.Kind().Search:
			notes = append(notes, fmt.Sprintf("experiment %d is %s, which repeats only the runs that its targets need: "+
				"gate a benchmark of its workload instead", e.ID, plan.Kind().Noun))
		case !plan.StopsEarly() && !plan.ReuseClusters:
			command = nextcommand.WithRepeats(nextcommand.Resume(e.ID, from.Path()), repeats)
		case repeats > planned || plan.ReuseClusters:
			runs, err := from.RunsOf(ctx, e.ID)
			if err != nil {
				return nil, err
			}
			command = rerun(e, repeats, runs)
		default: // it cannot be extended, but a gate pools a second execution with it
			command = nextcommand.WithShippedSuite(e.Command)
		}
		if command != "" && !slices.Contains(notes, toAddRepeats+command) {
			notes = append(notes, toAddRepeats+command)
		}
	}
	return notes, nil
}

const toAddRepeats = "to add repeats: "

func plannedRepeats(plan *experiment.Plan, workload string) (n int) {
	for _, run := range plan.Runs {
		if run.Workload == workload {
			n = max(n, run.Repeat+1)
		}
	}
	return n
}
