package results

import (
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// NewScheduler returns the scheduler of a plan.
func NewScheduler(from *archive.Archive, plan *experiment.Plan) (*schedule.Scheduler, error) {
	return progress{from: from, plan: plan}.newScheduler()
}

// progress judges an experiment that may have runs left, for its scheduler.
type progress struct {
	from *archive.Archive
	plan *experiment.Plan
	read *Result // the experiment, if it has just been read and is not being executed
}

func (p progress) newScheduler() (*schedule.Scheduler, error) {
	return schedule.New(p.from, p.plan, p, rulesOf(p.plan).remaining)
}

// Gate implements [schedule.Progress].
func (p progress) Gate(ctx context.Context, id int64) (*gate.Gate, error) {
	return InterimGate(ctx, p.from, id, p.plan)
}

// InterimGate checks the thresholds of a plan's gate on the runs that its experiment has so far.
func InterimGate(ctx context.Context, from comparison.Source, id int64, plan *experiment.Plan) (*gate.Gate, error) {
	criteria, err := CriteriaOf(plan.Gate)
	if err != nil {
		return nil, err
	}
	c, err := reader.Experiment(ctx, from, id, criteria.Needs(SetupKey))
	if _, none := errors.AsType[*reader.NoRuns](err); none {
		return gate.Of(criteria, nil), nil
	} else if err != nil {
		return nil, err
	}
	all, err := difference.By(c, []string{SetupKey}, plan.Gate.Baseline)
	if err != nil && !errors.Is(err, difference.ErrSides) {
		return nil, err
	}
	return gate.Of(criteria, all), nil
}

// Summary implements [schedule.Progress].
func (p progress) Summary(ctx context.Context, id int64) (*summary.Summary, error) {
	c, err := p.compare(ctx, id)
	if _, none := errors.AsType[*reader.NoRuns](err); none {
		return nil, nil
	}
	if err != nil || len(c.Workloads) == 0 {
		return nil, err
	}
	summary := c.Workloads[0].Summarize()
	if p.read != nil && p.read.Comparison == c {
		p.read.interim = summary
	}
	return summary, nil
}

// Runs implements [schedule.Progress].
func (p progress) Runs(ctx context.Context, id int64) ([]record.Run, error) {
	if p.read != nil {
		return p.read.runs, nil
	}
	return p.from.RunsOf(ctx, id)
}

// compare returns the latest attempts, without those that lost a node.
func (p progress) compare(ctx context.Context, id int64) (*concluded.Comparison, error) {
	if p.read != nil && !slices.ContainsFunc(p.read.runs, func(run record.Run) bool { return run.LostNodes > 0 }) {
		return p.read.Comparison, nil
	}
	return concluded.OfRead(reader.Experiment(ctx, p.from, id, difference.Needs{Latency: true}))
}

// readSizing returns the experiment as it is in the archive, without a verdict.
func (p progress) readSizing(ctx context.Context, id int64) (r *Result, err error) {
	if p.read != nil {
		return p.read, nil
	}
	r = &Result{Comparison: concluded.Empty(), Experiment: id, Plan: p.plan}
	if id == 0 {
		return r, nil
	}
	r.runs, err = p.from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	return r, r.read(ctx, p.from)
}

// Sizing implements [schedule.Progress].
func (p progress) Sizing(ctx context.Context, id int64) (s *sizing.Sizing, violated int, err error) {
	r, err := p.readSizing(ctx, id)
	if err != nil {
		return nil, 0, err
	}
	s, err = r.sizing(ctx, p.from)
	return s, r.Attempts.Violated, err
}

// Capacities implements [schedule.Progress].
func (p progress) Capacities(ctx context.Context, id int64) ([]*sizing.Capacity, error) {
	return Capacities(ctx, p.from, id, p.plan)
}
