package executor

import (
	"context"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Scheduler chooses the runs of an experiment with a budget.
type Scheduler interface {
	// Needed returns those of the pending runs that the gate would execute if its results stayed
	// as they are: see [experiment.WithinBudget].
	Needed(ctx context.Context, experiment int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error)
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
