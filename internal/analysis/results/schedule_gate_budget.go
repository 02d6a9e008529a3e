package results

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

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

// countUnfinished counts as missing the runs that an adaptive gate has yet to execute, which only
// an interrupted gate has. It returns notes on how the gate has spent its budget.
func countUnfinished(plan *experiment.Plan, gate *gate.Gate, runs []record.Run, attempts *verdict.Attempts) (notes []string) {
	ended, repeats := map[int]bool{}, map[string]map[int]bool{}
	for _, r := range runs {
		if r.State == record.Complete || r.State == record.Failed {
			ended[r.Position] = true
		}
	}
	var pending []experiment.Run
	for _, run := range plan.Runs {
		if repeats[run.Workload] == nil {
			repeats[run.Workload] = map[int]bool{}
		}
		if ended[run.Position] {
			repeats[run.Workload][run.Repeat] = true
		} else {
			pending = append(pending, run)
		}
	}
	needed := experiment.WithinBudget(plan, pending, runs, gate.Undecided)
	attempts.Missing += len(needed)
	var counts []string
	for _, ref := range plan.Workloads() {
		name, _, _ := strings.Cut(ref, "@")
		counts = append(counts, fmt.Sprintf("%s %d", name, len(repeats[ref])))
	}
	notes = []string{fmt.Sprintf("each workload was repeated until its results were decided, within a budget of %s: %s",
		format.ExactDuration(plan.Gate.Budget), strings.Join(counts, ", "))}
	unmeasured := func(run experiment.Run) bool { return gate.Undecided(run.Workload) || len(repeats[run.Workload]) == 0 }
	if len(needed) == 0 && slices.ContainsFunc(pending, unmeasured) {
		notes = append(notes, "the budget ended before all results were decided: start the gate again with a larger budget")
	}
	return notes
}

// gateRuns checks the budget of an adaptive gate on every call. It analyzes the results only when a
// repeat has ended, because that takes time from the budget.
func (s *Scheduler) gateRuns(ctx context.Context, id int64, pending []experiment.Run) ([]experiment.Run, error) {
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
	s.gate, err = InterimGate(ctx, s.from, id, s.plan)
	if err != nil {
		return nil, err
	}
	s.needed = experiment.WithinBudget(s.plan, pending, archived, s.gate.Undecided)
	return s.needed, nil
}
