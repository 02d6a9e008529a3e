package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// UsableRuns returns the runs of an experiment that a resume does not repeat.
func UsableRuns(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan) ([]experiment.Completed, error) {
	complete, err := completeRuns(ctx, from, id)
	if err != nil || plan.Capacity == nil {
		return complete, err
	}
	searches, err := Capacities(ctx, from, id, plan)
	if err != nil {
		return nil, err
	}
	unjudged, err := schedule.DropUnjudged(ctx, from, id, searches, plan.Runs)
	return slices.DeleteFunc(complete, func(c experiment.Completed) bool { return slices.Contains(unjudged, c.Position) }), err
}

// stepAttempts is an archive in which a failed attempt replaces a complete one too. A capacity
// search repeats a complete run only if it was not judged, and a failure is then the step's result.
type stepAttempts struct{ *archive.Archive }

// RunsOf omits the runs that precede the last result at their position.
func (a stepAttempts) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	runs, err := a.Archive.RunsOf(ctx, experiment)
	last := map[int]int64{}
	for _, r := range runs {
		if design.HasResult(r.State) {
			last[r.Position] = r.ID
		}
	}
	return slices.DeleteFunc(runs, func(r record.Run) bool { return r.ID < last[r.Position] }), err
}

// completeRuns reads which runs of an experiment have a usable result.
func completeRuns(ctx context.Context, from *archive.Archive, id int64) (complete []experiment.Completed, err error) {
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	last := map[int]int64{} // a repeated paired round replaces its complete runs too
	for _, run := range runs {
		if run.State == record.Complete {
			last[run.Position] = run.ID
		}
	}
	environments := map[int64]record.Environment{}
	for _, run := range runs {
		if last[run.Position] != run.ID || run.LostNodes > 0 {
			continue
		}
		if _, known := environments[run.Environment]; !known {
			e, err := from.EnvironmentOf(ctx, run.Environment)
			if err != nil {
				return nil, err
			}
			environments[run.Environment] = record.Environment{CPU: e.CPU, Cores: e.Cores, MemoryBytes: e.MemoryBytes}
		}
		complete = append(complete, experiment.Completed{
			Position: run.Position, Store: run.Store, SHA256: run.PluginSHA256, Environment: environments[run.Environment],
		})
	}
	return complete, nil
}
