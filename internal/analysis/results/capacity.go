package results

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Capacities judges the searches of a plan on the runs that its experiment has so far.
func Capacities(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan) ([]*sizing.Capacity, error) {
	c, err := concluded.OfRead(reader.Experiment(ctx, stepAttempts{from}, id, difference.Needs{Latency: true, Lost: true}))
	if _, none := errors.AsType[*reader.NoRuns](err); none {
		c = concluded.Empty()
	} else if err != nil {
		return nil, err
	}
	return capacitiesOf(ctx, from, c, plan, nil)
}

func (r *Result) readCapacity(ctx context.Context, from *archive.Archive) (*concluded.Comparison, error) {
	return concluded.OfRead(reader.Experiment(ctx, stepAttempts{from}, r.Experiment, difference.Needs{Latency: true, Lost: true}))
}

func capacitiesOf(
	ctx context.Context, from *archive.Archive, c *concluded.Comparison, plan *experiment.Plan, again *rejudging,
) (all []*sizing.Capacity, err error) {
	for _, search := range plan.Searches() {
		if !slices.ContainsFunc(search.Steps, func(step experiment.Step) bool { return again.selects(step.Runs) }) {
			continue
		}
		run := experiment.Masked([]experiment.PlannedRun{search.First()})[0]
		capacity := &sizing.Capacity{
			Axis: search.Name, Workload: run.Workload, Store: run.Store, Setup: search.Series, Param: search.Param,
			Unit: search.Unit(), Noun: search.Noun, Where: placeOf(run),
		}
		for _, step := range search.Steps {
			if positions := again.positions(step.Runs); len(positions) > 0 {
				capacity.Steps = append(capacity.Steps, sizing.CapacityStep{Size: step.Size, Positions: positions})
			}
		}
		all = append(all, capacity)
	}
	return all, sizing.JudgeCapacities(ctx, c.Comparison, from, all, plan.Require)
}

// placeOf returns the words with which a sentence says where a run's nodes are.
func placeOf(run experiment.PlannedRun) string {
	switch {
	case len(run.Endpoints) > 0:
		return "At " + strings.Join(run.Endpoints, ", ")
	case !run.Here() && !run.Networked():
		return "On " + strings.Join(run.NodeHosts, ", ")
	}
	return "On this machine"
}

// judgeCapacity sets the verdict of a capacity search. Failed steps are its result, not an error.
func (r *Result) judgeCapacity(ctx context.Context, from *archive.Archive) error {
	all, err := capacitiesOf(ctx, from, r.Comparison, r.Plan, r.again)
	if err != nil {
		return err
	}
	r.Attempts = verdict.Attempts{Violated: r.Attempts.Violated}
	var without []string
	for _, c := range all {
		r.Attempts.Missing += len(c.Needed())
		if c.Carries == nil {
			without = append(without, c.Store+" on the axis "+c.Axis)
		}
	}
	r.Verdict = verdict.OfCapacities(Title(r.Plan), all, r.Attempts.Violated)
	r.Verdict.Experiment = r.Experiment
	r.Failure = ViolationError(r.Attempts)
	if r.Failure == nil && len(without) > 0 {
		r.Failure = noStep{strings.Join(without, ", ")}
	}
	return nil
}
