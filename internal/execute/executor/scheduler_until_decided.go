package executor

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Decider performs the interim analyses of an experiment that runs until decided.
type Decider interface {
	// Undecided returns the plan's pairs that need more runs before they can be decided.
	Undecided(ctx context.Context, experiment int64) ([]Pair, error)
}

// Pair is two combinations of a plan to compare. A is the baseline.
type Pair struct {
	A, B             experiment.Run // each combination's run in the first block
	NameOfA, NameOfB string         // built from the settings that differ
	Both             string         // the settings that A and B share
}

// Pairs returns the comparisons that are made while the plan executes. There is a pair for
// any two combinations with the same workload, parameters, threads and nodes.
func Pairs(p *experiment.Plan) []Pair {
	var pairs []Pair
	groups, keys := p.Compared()
	for _, group := range groups {
		for i, a := range group {
			for _, b := range group[i+1:] {
				pairs = append(pairs, pairOf(a, b, keys))
			}
		}
	}
	return pairs
}

// pairOf builds a Pair and names the settings that differ and the settings that are
// shared.
func pairOf(a, b experiment.Planned, keys []string) Pair {
	pair := Pair{A: a.Run, B: b.Run}
	var apart, alike, valuesOfA, valuesOfB, values []string
	for _, key := range keys {
		if ofA, ofB := a.Value(key), b.Value(key); ofA != ofB {
			apart, valuesOfA, valuesOfB = append(apart, key), append(valuesOfA, ofA), append(valuesOfB, ofB)
		} else {
			alike, values = append(alike, key), append(values, ofA)
		}
	}
	pair.NameOfA, pair.NameOfB = a.NameAmong(apart, valuesOfA), b.NameAmong(apart, valuesOfB)
	pair.Both = selection.Name(alike, values)
	return pair
}

// Needed filters runs down to those that at least one of the pairs needs. If one side of a
// paired round is needed, all its sides are kept, so that all rounds of a comparison are
// measured under the same conditions.
func Needed(p *experiment.Plan, runs []experiment.Run, pairs []Pair) []experiment.Run {
	wanted := map[string]bool{}
	for _, pair := range pairs {
		wanted[pair.A.Combination()], wanted[pair.B.Combination()] = true, true
	}
	return p.WholeRounds(runs, func(run experiment.Run) bool { return wanted[run.Combination()] })
}

// sequentialScheduler performs an interim analysis after every block.
type sequentialScheduler struct {
	fixedScheduler
	failed []experiment.Run // did not complete, and an undecided pair needs them
}

func (s *sequentialScheduler) Start(ctx context.Context, q *queue) error {
	q.needed = q.pending
	if len(q.pending) == len(s.plan.Runs) {
		return nil // there are no results yet
	}
	return s.analyze(ctx, q)
}

func (s *sequentialScheduler) update(ctx context.Context, q *queue, done scheduledRound) error {
	for i, end := range done.ends {
		if end.state != record.Complete {
			s.failed = append(s.failed, done.runs[i])
		}
	}
	if len(q.needed) > 0 && q.needed[0].Repeat == done.runs[0].Repeat {
		return nil
	}
	if err := s.analyze(ctx, q); err != nil {
		return err
	}
	s.executor.Observer.Looked(q.needed)
	return nil
}

// analyze skips all runs except those that an undecided pair still needs. Decisions are final, so
// the skipped runs are no longer pending.
func (s *sequentialScheduler) analyze(ctx context.Context, q *queue) error {
	undecided, err := s.executor.Decider.Undecided(ctx, q.experiment)
	if err != nil {
		return err
	}
	before := len(q.needed) + len(s.failed)
	q.needed, s.failed = Needed(s.plan, q.needed, undecided), Needed(s.plan, s.failed, undecided)
	q.pending = q.needed
	q.spared += before - len(q.needed) - len(s.failed)
	return s.deployments.keepFor(q.needed)
}
