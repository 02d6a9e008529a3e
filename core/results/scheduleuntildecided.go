package results

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/stats"
)

// Deciding returns the sequential test of a plan, or nil if the plan does not run until it is
// decided. Its pairs are in the order of [experiment.Plan.Pairs].
func Deciding(plan *experiment.Plan) (*comparison.Deciding, error) {
	if plan.UntilDecided == 0 {
		return nil, nil
	}
	d := &comparison.Deciding{Sides: plan.Sides(), Margin: plan.UntilDecided}
	most, tests := 0, 0
	for _, run := range plan.Runs {
		most = max(most, run.Repeat+1)
	}
	for _, p := range plan.Pairs() {
		d.Pairs = append(d.Pairs, comparison.Pair{A: p.A.Position, B: p.B.Position, NameOfA: p.NameOfA, NameOfB: p.NameOfB, Both: p.Both})
		tests += comparison.TestsPerPair(p.A.Definition(), p.A.Load(), p.A.Threads)
	}
	var err error
	if d.Looks, err = stats.PlanLooksFor(most, tests); err != nil {
		return nil, fmt.Errorf("check whether the comparison is decided: %w", err)
	}
	return d, nil
}

// Undecided analyzes each pair of an experiment that runs until it is decided.
func (s *Scheduler) Undecided(ctx context.Context, id int64) (undecided []experiment.Pair, err error) {
	c, err := comparison.Experiment(ctx, s.from, id, comparison.Needs{})
	if _, none := errors.AsType[*comparison.NoRuns](err); none {
		c = &comparison.Comparison{}
	} else if err != nil {
		return nil, err
	}
	decided := s.deciding.Of(c)
	if s.Analyzed != nil {
		s.Analyzed(decided)
	}
	pairs := s.plan.Pairs()
	for i, pair := range decided {
		if !pair.Decided {
			undecided = append(undecided, pairs[i])
		}
	}
	return undecided, nil
}

func (s *Scheduler) undecidedRuns(ctx context.Context, id int64, pending []experiment.Run) ([]experiment.Run, error) {
	undecided, err := s.Undecided(ctx, id)
	return s.plan.Needed(pending, undecided), err
}
