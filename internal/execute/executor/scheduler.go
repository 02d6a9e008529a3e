package executor

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// scheduler chooses the runs of an experiment. The implementations
// that depend on results adapt a [Decider], [Scheduler] or [StepScheduler].
type scheduler interface {
	// Start sets the needed runs before the first round.
	Start(ctx context.Context, q *queue) error
	// next chooses the next round from the needed runs, of which there is at least one.
	next(ctx context.Context, q *queue) (scheduledRound, error)
	// update revises the needed runs after a round, which has already left the queue.
	update(ctx context.Context, q *queue, done scheduledRound) error
}

// scheduledRound is a paired round, or a single run.
type scheduledRound struct {
	runs []experiment.PlannedRun
	step *capacityStep // nil unless the run is a step of a capacity search
	ends []runOutcome  // set once the runs have been executed
	// wasted is the time spent on void attempts and on reconnecting, which no budget pays for.
	wasted   time.Duration
	ceilings ceilings      // see executeUntilConfirmed
	longer   longerWarmUps // likewise
}

// queue holds the runs that an execution has yet to attempt.
type queue struct {
	experiment int64
	pending    []experiment.PlannedRun // needed or not, in the plan's order
	needed     []experiment.PlannedRun // to be executed if the results stay as they are
	spared     int                     // see Outcome.Spared
}

// remove removes executed runs.
func (q *queue) remove(runs []experiment.PlannedRun) {
	q.pending, q.needed = withoutRuns(q.pending, runs), withoutRuns(q.needed, runs)
}

// withoutRuns does not modify its arguments, which an observer may have retained.
func withoutRuns(all, runs []experiment.PlannedRun) []experiment.PlannedRun {
	for _, run := range runs {
		switch i := slices.IndexFunc(all, func(other experiment.PlannedRun) bool { return other.Position == run.Position }); {
		case i == 0:
			all = all[1:]
		case i > 0:
			all = slices.Concat(all[:i], all[i+1:])
		}
	}
	return all
}

// choose lets a Scheduler choose the needed runs from all pending runs.
func (q *queue) choose(ctx context.Context, s Scheduler) error {
	needed, err := s.Needed(ctx, q.experiment, q.pending)
	if err != nil {
		return err
	}
	q.needed, q.spared = needed, len(q.pending)-len(needed)
	return nil
}

// newScheduler returns the scheduler of the plan's kind.
func (e *execution) newScheduler() (scheduler, error) {
	fixed := fixedScheduler{e}
	switch k := e.plan.Kind(); {
	case k.Sequential:
		if e.executor.Decider == nil {
			return nil, errors.New("the plan runs until it is decided, but the executor has no decider: package runner supplies one")
		}
		return &sequentialScheduler{fixedScheduler: fixed}, nil
	case k == design.CapacityKind:
		steps, ok := e.executor.Scheduler.(StepScheduler)
		if !ok {
			return nil, errors.New("the plan is a capacity search, but the executor has no scheduler for it: package runner supplies one")
		}
		return &capacityScheduler{execution: e, steps: steps, timeSpent: map[string]time.Duration{}}, nil
	case k.StopsEarly:
		if e.executor.Scheduler == nil {
			return nil, errors.New("the results decide which runs of the plan are executed, but the executor has no scheduler: package runner supplies one")
		}
		return budgetScheduler{fixed}, nil
	}
	return fixed, nil
}

// fixedScheduler executes every run in the plan's order.
type fixedScheduler struct{ *execution }

func (fixedScheduler) Start(_ context.Context, q *queue) error {
	q.needed = q.pending
	return nil
}

func (s fixedScheduler) next(_ context.Context, q *queue) (scheduledRound, error) {
	return scheduledRound{runs: s.plan.FirstRound(q.needed)}, nil
}

func (fixedScheduler) update(context.Context, *queue, scheduledRound) error { return nil }
