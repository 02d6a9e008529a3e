package schedule

import (
	"context"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// GateRuns checks the budget of an adaptive gate on every call. It analyzes the results only when a
// repeat has ended, because that takes time from the budget.
func (s *Scheduler) GateRuns(ctx context.Context, id int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error) {
	archived, err := s.from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	if len(s.needed) > 0 {
		needed := experiment.WithinBudget(s.plan, pending, archived, s.gate.Undecided)
		if len(needed) > 0 && needed[0].Repeat == s.needed[0].Repeat {
			return needed, nil
		}
	}
	s.gate, err = s.progress.Gate(ctx, id)
	if err != nil {
		return nil, err
	}
	s.needed = experiment.WithinBudget(s.plan, pending, archived, s.gate.Undecided)
	return s.needed, nil
}
