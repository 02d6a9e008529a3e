// Package schedule decides which runs an experiment still needs, and when it stops. Each kind of experiment
// has a [Rule], which package results names in its table of kinds.
package schedule

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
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
	progress Progress
	rule     Rule

	// These are the results of the latest interim analysis.
	gate    *gate.Gate
	needed  []experiment.PlannedRun
	limited []string // the candidates of a sizing experiment that exceed this machine

	concluded int // the number of its candidates whose verdict was noted
}

// Progress judges the runs that an experiment has so far.
type Progress interface {
	// Runs returns all attempts.
	Runs(ctx context.Context, id int64) ([]record.Run, error)
	// Summary returns the conclusion that the experiment would have if it ended now, or nil.
	Summary(ctx context.Context, id int64) (*summary.Summary, error)
	// Gate checks the thresholds of the plan's gate.
	Gate(ctx context.Context, id int64) (*gate.Gate, error)
	// Capacities judges the plan's searches.
	Capacities(ctx context.Context, id int64) ([]*sizing.Capacity, error)
	// Sizing judges the candidates, and counts the runs that violated a guarantee. An id of 0 stands for a new experiment.
	Sizing(ctx context.Context, id int64) (s *sizing.Sizing, violated int, err error)
}

// Rule is the stopping rule of a kind of experiment. It is one of the scheduler's methods, such as [Scheduler.HeadlineRuns].
type Rule func(s *Scheduler, ctx context.Context, id int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error)

// New returns the scheduler of a plan.
func New(from *archive.Archive, plan *experiment.Plan, progress Progress, rule Rule) (*Scheduler, error) {
	deciding, err := Deciding(plan)
	return &Scheduler{from: from, plan: plan, deciding: deciding, progress: progress, rule: rule}, err
}

// Needed returns those of the pending runs that the experiment would execute if its results stayed as
// they are. The archive is not read if `id` is 0, which stands for a new experiment.
func (s *Scheduler) Needed(ctx context.Context, id int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error) {
	if id == 0 && !s.plan.Kind().Grows {
		return pending, nil
	}
	return s.rule(s, ctx, id, pending)
}

// AllRuns is the rule of an experiment that executes its whole plan.
func (*Scheduler) AllRuns(_ context.Context, _ int64, pending []experiment.PlannedRun) ([]experiment.PlannedRun, error) {
	return pending, nil
}
