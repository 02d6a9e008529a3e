package executor

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Decider performs the interim analyses of an experiment that runs until decided.
type Decider interface {
	// Undecided returns the plan's pairs that need more runs before they can be decided.
	Undecided(ctx context.Context, experiment int64) ([]experiment.Pair, error)
}

// sequentialScheduler performs an interim analysis after every block.
type sequentialScheduler struct {
	fixedScheduler
	failed []experiment.PlannedRun // did not complete, and an undecided pair needs them
}

func (s *sequentialScheduler) Start(ctx context.Context, q *queue) error {
	q.needed = q.pending
	if len(q.pending) == len(s.plan.Runs) {
		return nil // there are no results yet
	}
	return s.analyze(ctx, q)
}

func (s *sequentialScheduler) update(ctx context.Context, q *queue, done scheduledRound) error {
	for i, end := range done.ends {
		if end.state != record.Complete {
			s.failed = append(s.failed, done.runs[i])
		}
	}
	if len(q.needed) > 0 && q.needed[0].Repeat == done.runs[0].Repeat {
		return nil
	}
	if err := s.analyze(ctx, q); err != nil {
		return err
	}
	s.executor.Observer.Looked(q.needed)
	return nil
}

// analyze skips all runs except those that an undecided pair still needs. Decisions are final, so
// the skipped runs are no longer pending.
func (s *sequentialScheduler) analyze(ctx context.Context, q *queue) error {
	undecided, err := s.executor.Decider.Undecided(ctx, q.experiment)
	if err != nil {
		return err
	}
	before := len(q.needed) + len(s.failed)
	q.needed, s.failed = experiment.NeededByPairs(s.plan, q.needed, undecided), experiment.NeededByPairs(s.plan, s.failed, undecided)
	q.pending = q.needed
	q.spared += before - len(q.needed) - len(s.failed)
	return s.deployments.keepFor(q.needed)
}
