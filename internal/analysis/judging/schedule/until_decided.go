package schedule

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Deciding returns the sequential test of a plan, or nil if the plan does not run until it is
// decided. Its pairs are in the order of [experiment.Pairs].
func Deciding(plan *experiment.Plan) (*difference.Deciding, error) {
	if plan.UntilDecided == 0 {
		return nil, nil
	}
	d := &difference.Deciding{Sides: plan.Sides(), Margin: plan.UntilDecided}
	maxRepeats, tests := 0, 0
	for _, run := range plan.Runs {
		maxRepeats = max(maxRepeats, run.Repeat+1)
	}
	for _, p := range experiment.Pairs(plan) {
		d.Pairs = append(d.Pairs, difference.Pair{A: p.A.Position, B: p.B.Position, NameOfA: p.NameOfA, NameOfB: p.NameOfB, Both: p.Both})
		tests += difference.TestsPerPair(p.A.Definition, p.A.Load, p.A.Threads)
	}
	var err error
	if d.Looks, err = stats.PlanLooksFor(maxRepeats, tests); err != nil {
		return nil, fmt.Errorf("check whether the comparison is decided: %w", err)
	}
	return d, nil
}

// Undecided analyzes each pair of an experiment that runs until it is decided.
func (s *Scheduler) Undecided(ctx context.Context, id int64) (undecided []experiment.Pair, err error) {
	c, err := reader.Experiment(ctx, s.from, id, difference.Needs{})
	if _, none := errors.AsType[*reader.NoRuns](err); none {
		c = &comparison.Comparison{}
	} else if err != nil {
		return nil, err
	}
	decided := s.deciding.Of(c)
	if s.Analyzed != nil {
		s.Analyzed(decided)
	}
	pairs := experiment.Pairs(s.plan)
	for i, pair := range decided {
		if !pair.Decided {
			undecided = append(undecided, pairs[i])
		}
	}
	return undecided, nil
}

// UndecidedRuns returns the pending runs of the pairs that are still undecided.
func (s *Scheduler) UndecidedRuns(ctx context.Context, id int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error) {
	undecided, err := s.Undecided(ctx, id)
	return experiment.NeededByPairs(s.plan, pending, undecided), err
}
