package schedule

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// SizingRuns returns those of the pending runs that can still change the answer of a sizing
// experiment, each with only the steps that it needs.
func (s *Scheduler) SizingRuns(ctx context.Context, id int64, pending []experiment.PlannedRun) (needed []experiment.PlannedRun, err error) {
	judged, violated, err := s.progress.Sizing(ctx, id)
	if err != nil {
		return nil, err
	}
	s.noteMachineLimits(judged)
	index := func(position int) int {
		return slices.IndexFunc(pending, func(run experiment.PlannedRun) bool { return run.Position == position })
	}
	for _, run := range judged.Needed(func(position int) bool { return index(position) >= 0 }) {
		needed = append(needed, pending[index(run.Position)].WithStepsAndFailures(run.Multiples, run.Failover, run.Silence))
	}
	if len(needed) > 0 {
		s.noteSmallerClusters(*judged, needed[0].Nodes, violated)
	}
	return needed, nil
}

// noteSmallerClusters gives the verdict on the clusters below the size that comes next, once for each size.
func (s *Scheduler) noteSmallerClusters(judged sizing.Sizing, next, violated int) {
	judged.Candidates = moreslices.Filter(judged.Candidates, func(c *sizing.Candidate) bool { return c.Nodes < next })
	if s.Note == nil || len(judged.Candidates) <= s.concluded {
		return
	}
	s.concluded = len(judged.Candidates)
	s.Note("before the larger clusters: " + verdict.OfSizing(&judged, violated).Headline)
}

// noteMachineLimits names each candidate that this machine cannot carry, as soon as a run has shown that.
func (s *Scheduler) noteMachineLimits(judged *sizing.Sizing) {
	for _, c := range judged.Candidates {
		if s.Note != nil && c.Stated().MachineLimited() && !slices.Contains(s.limited, c.Name()) {
			s.limited = append(s.limited, c.Name())
			s.Note(finding.NameTestbed(judged.Remote()) + "'s cores cannot carry " + c.Label() + " at this load; a verdict on it needs other hosts")
		}
	}
}
