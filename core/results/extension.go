package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/execution/rerun"
)

// adviseExtensions advises more repeats for each inconclusive workload whose runs belong to one
// experiment that can be extended.
func (r *Result) adviseExtensions(ctx context.Context, from *archive.Archive, experiments []record.Experiment) {
	for _, l := range r.Workloads {
		runs := l.Runs
		if d := l.Summary.Differences; d != nil {
			runs = d.Workload.Runs
		}
		id := runs[0].Experiment
		at := slices.IndexFunc(experiments, func(e record.Experiment) bool { return e.ID == id })
		if at < 0 || l.Unfinished != nil || l.Summary.Command == "" || slices.ContainsFunc(runs, func(run *comparison.Run) bool { return run.Experiment != id }) {
			continue
		}
		plan, err := ParsePlan(ctx, from, id, experiments[at].Plan)
		if err != nil || plan.StopsEarly() {
			continue // it cannot be extended, so the advice to start a new experiment stays
		}
		e := comparison.Extension{Resume: rerun.Resume(id, from.Path()), Repeats: plannedRepeats(plan, l.Ref()), CouldBePaired: plan.CouldBePaired()}
		l.AdviseExtension(e)
	}
}

// adviseGateExtension returns a note on how to double the repeats of a gate's inconclusive results.
func (r *Result) adviseGateExtension(from *archive.Archive, gate *comparison.Gate) []string {
	repeats := 0
	for _, d := range r.Differences {
		open := func(result comparison.GateResult) bool { return result.Of == d }
		tooFew := func(c comparison.Compared) bool {
			return c.Primary && c.Verdict == comparison.TooFew && c.RepeatsNeeded > 0
		}
		if slices.ContainsFunc(gate.With(comparison.GateInconclusive), open) || len(gate.Unjudged) > 0 && slices.ContainsFunc(d.Compared(), tooFew) {
			repeats = max(repeats, 2*plannedRepeats(r.Plan, d.Ref), stats.FewestBlocks)
		}
	}
	if repeats == 0 || r.Remaining > 0 {
		return nil
	}
	return []string{"to add repeats: " + rerun.WithRepeats(rerun.Resume(r.Experiment, from.Path()), repeats)}
}

func plannedRepeats(plan *experiment.Plan, workload string) (n int) {
	for _, run := range plan.Runs {
		if run.Workload == workload {
			n = max(n, run.Repeat+1)
		}
	}
	return n
}
