package executor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Scheduler chooses the runs of an experiment with a budget.
type Scheduler interface {
	// Needed returns those of the pending runs that the gate would execute if its results stayed
	// as they are: see [WithinBudget].
	Needed(ctx context.Context, experiment int64, pending []experiment.Run) ([]experiment.Run, error)
}

// step identifies runs that a gate executes all or none of: the sides of one repeat.
type step struct {
	repeat int
	round  string
}

func stepOf(r experiment.Run) step { return step{r.Repeat, r.Round()} }

// timeSpent returns how long the archived runs have taken in total, and how long each step has.
// Interrupted runs do not count.
func timeSpent(p *experiment.Plan, archived []record.Run) (total time.Duration, steps map[step]time.Duration) {
	var planned []*record.Run
	for i, r := range archived {
		if r.Position >= 0 && r.Position < len(p.Runs) {
			planned = append(planned, &archived[i])
		}
	}
	steps = map[step]time.Duration{}
	for r, took := range design.TimeSpent(planned) {
		total += took
		steps[stepOf(p.Runs[r.Position])] += took
	}
	return total, steps
}

// WithinBudget returns those of the pending runs that an adaptive gate still needs, given its
// archived runs and the workloads (name@version) whose results are undecided.
//
// A repeat of a workload is needed if the first interim analysis is still to come or the workload
// is undecided, and if it fits into the budget even when it takes as long as its slowest repeat.
// A repeat in which a run has ended is always completed. Times come from the archive, so a later
// reader can tell a gate whose budget has ended from one that was interrupted.
func WithinBudget(p *experiment.Plan, pending []experiment.Run, archived []record.Run, undecided func(workload string) bool) (needed []experiment.Run) {
	spent, steps := timeSpent(p, archived)
	slowest, repeats, chosen := map[string]time.Duration{}, map[string]int{}, map[step]bool{}
	for s, took := range steps {
		slowest[s.round], chosen[s] = max(slowest[s.round], took), true
		repeats[s.round]++
	}
	for _, run := range pending {
		s := stepOf(run)
		wanted := repeats[s.round] < stats.FirstLookEach || undecided(run.Workload)
		if !chosen[s] && wanted && spent+slowest[s.round] < p.Gate.Budget {
			chosen[s], spent = true, spent+slowest[s.round]
		}
		if chosen[s] {
			needed = append(needed, run)
		}
	}
	return needed
}

// budgetScheduler chooses the runs of a gate with a budget, or of a sizing experiment, again after
// every round.
type budgetScheduler struct{ fixedScheduler }

func (s budgetScheduler) Start(ctx context.Context, q *queue) error {
	return q.choose(ctx, s.executor.Scheduler)
}

func (s budgetScheduler) update(ctx context.Context, q *queue, _ scheduledRound) error {
	if err := q.choose(ctx, s.executor.Scheduler); err != nil {
		return err
	}
	s.executor.Observer.Looked(q.needed)
	return nil
}
