package results

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Scheduler chooses the runs that one experiment still needs. Its first answer depends only on the
// archive. Later answers may reuse an interim analysis until the repeat has ended.
type Scheduler struct {
	Note     func(string)               // receives provisional results; may be nil
	Analyzed func([]difference.Decided) // receives each sequential analysis; may be nil

	from     *archive.Archive
	plan     *experiment.Plan
	deciding *difference.Deciding
	read     *Result // the experiment, if it has just been read and is not being executed

	// These are the results of the latest interim analysis.
	gate    *gate.Gate
	needed  []experiment.Run
	limited []string // the candidates of a sizing experiment that exceed this machine

	concluded int // the number of its candidates whose verdict was noted
}

// NewScheduler returns the scheduler of a plan.
func NewScheduler(from *archive.Archive, plan *experiment.Plan) (*Scheduler, error) {
	deciding, err := Deciding(plan)
	return &Scheduler{from: from, plan: plan, deciding: deciding}, err
}

// Needed returns those of the pending runs that the experiment would execute if its results stayed as
// they are. The archive is not read if `id` is 0, which stands for a new experiment.
func (s *Scheduler) Needed(ctx context.Context, id int64, pending []experiment.Run) ([]experiment.Run, error) {
	if id == 0 && !s.plan.Kind().Grows {
		return pending, nil
	}
	return rulesOf(s.plan).remaining(s, ctx, id, pending)
}

func (*Scheduler) allRuns(_ context.Context, _ int64, pending []experiment.Run) ([]experiment.Run, error) {
	return pending, nil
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
