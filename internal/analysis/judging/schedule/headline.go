package schedule

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// HeadlineRuns chooses the runs of an experiment that repeats until its headline is decided. It analyzes
// the results only between repeats, so that all setups get equally many.
func (s *Scheduler) HeadlineRuns(ctx context.Context, id int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error) {
	if id == 0 {
		return experiment.HeadlineRuns(s.plan, pending, nil, false), nil
	}
	if len(s.needed) > 0 && len(pending) > 0 && pending[0].Repeat == s.needed[0].Repeat {
		last := s.needed[len(s.needed)-1].Position
		return moreslices.Filter(pending, func(run experiment.PlannedRun) bool { return run.Position <= last }), nil
	}
	archived, err := s.progress.Runs(ctx, id)
	if err != nil {
		return nil, err
	}
	summary, err := s.progress.Summary(ctx, id)
	if err != nil {
		return nil, err
	}
	previous := s.needed
	s.needed = s.furtherRuns(pending, archived, summary)
	if s.Note != nil && summary != nil && len(previous) > 0 && len(s.needed) > 0 {
		s.Note(fmt.Sprintf("provisional, after %s: %s", format.Count(previous[0].Repeat+1, "repeat"), summary.Findings.Provisional()))
	}
	return s.needed, nil
}

// furtherRuns applies the stopping rule. A plan that focuses on its main setup is meant to be quick, so
// it spends only the first half of its budget on the precision of a decided headline.
func (s *Scheduler) furtherRuns(pending []experiment.PlannedRun, archived []record.Run, summary *summary.Summary) []experiment.PlannedRun {
	decided := summary != nil && !summary.Findings.Undecided()
	settled := decided && summary.Findings.Precise(s.plan.Precision)
	if settled || !decided || !isFocused(s.plan) {
		return experiment.HeadlineRuns(s.plan, pending, archived, settled)
	}
	required := experiment.HeadlineRuns(s.plan, pending, archived, true)
	if len(required) > 0 {
		return required
	}
	refining := *s.plan
	refining.Budget /= 2
	return experiment.HeadlineRuns(&refining, pending, archived, false)
}

func isFocused(plan *experiment.Plan) bool {
	return slices.ContainsFunc(plan.Runs, experiment.PlannedRun.IsFocused)
}
