package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/limits"
)

// MostBlocks is the default maximum number of blocks for an experiment that runs until
// decided.
const MostBlocks = 40

// Decider performs the interim analyses of an experiment that runs until decided.
type Decider interface {
	// Undecided returns the plan's pairs that need more runs before they can be decided.
	Undecided(ctx context.Context, experiment int64) ([]Pair, error)
}

// Pair is two combinations of a plan to compare. A is the baseline.
type Pair struct {
	A, B             Run    // each combination's run in the first block
	NameOfA, NameOfB string // built from the settings that differ
	Both             string // the settings that A and B share
}

// ParseMargin parses a percentage within which two results count as equal, and returns it
// as a fraction.
func ParseMargin(text string) (float64, error) { return stats.ParseMargin(text) }

func isMargin(share float64) bool { return share > 0 && share < 1 }

// DecideWithin makes the experiment stop as soon as every pair is decided within the
// margin. A repeat count of 1 is raised to MostBlocks.
func (s *Spec) DecideWithin(margin float64) {
	s.UntilDecided = margin
	if s.Repeat == 1 {
		s.Repeat = MostBlocks
	}
}

// checkDecided rejects a repeat count for which interim analyses cannot be planned.
func (s Spec) checkDecided() error {
	if s.UntilDecided == 0 {
		return nil
	}
	if _, err := stats.PlanLooks(s.Repeat); err != nil {
		invalid := errkind.Errorf(ErrNumber, "invalid repeat count for an experiment that runs until decided (each repeat is one block): %w", err)
		return hint.With(hint.ChangeRepeat, invalid)
	}
	return nil
}

// ErrNoPair matches the error for a plan that has no pair to decide.
var ErrNoPair = errors.New("no pair to compare")

// maxPairs limits the number of pairs, so that an interim analysis takes negligible time.
var maxPairs = limits.Pairs.Int()

func (p *Plan) checkPairs() error {
	if p.UntilDecided == 0 {
		return nil
	}
	n := 0
	groups, _ := p.compared()
	for _, group := range groups {
		n += len(group) * (len(group) - 1) / 2
	}
	switch {
	case n == 0:
		return errkind.Errorf(ErrNoPair, "there is nothing to decide: "+
			"a comparison needs two stores or setups with the same workload, parameters, threads and nodes; name two stores or two setups")
	case n > maxPairs:
		return fmt.Errorf("the experiment has %d pairs to compare, and the limit is %d: shorten the lists or split the experiment", n, maxPairs)
	}
	return nil
}

// compared groups the plan's combinations by workload, parameters, threads and nodes. It
// also returns the selection keys that are needed to tell all combinations apart.
func (p *Plan) compared() (groups [][]planned, keys []string) {
	var first []planned
	for _, run := range p.Runs {
		if run.Repeat == 0 {
			first = append(first, run.planned(p.Labels))
		}
	}
	keys = selection.Series(first)
	at := map[string]int{}
	for _, named := range selection.GroupBy(first, keys...) {
		slices.SortFunc(named.Rows, func(a, b planned) int { return cmp.Compare(a.combination(), b.combination()) })
		for _, row := range named.Rows {
			alike := row.ComparisonKey()
			i, known := at[alike]
			if !known {
				i = len(groups)
				at[alike] = i
				groups = append(groups, nil)
			}
			groups[i] = append(groups[i], row)
		}
	}
	return groups, keys
}

// Pairs returns the comparisons that are made while the plan executes. There is a pair for
// any two combinations with the same workload, parameters, threads and nodes.
func (p *Plan) Pairs() []Pair {
	var pairs []Pair
	groups, keys := p.compared()
	for _, group := range groups {
		for i, a := range group {
			for _, b := range group[i+1:] {
				pairs = append(pairs, pairOf(a, b, keys))
			}
		}
	}
	return pairs
}

// Sides maps each position in the plan to the position of the same combination in the
// first block.
func (p *Plan) Sides() []int {
	sides, first := make([]int, len(p.Runs)), map[string]int{}
	for i, run := range p.Runs {
		id := run.combination()
		if _, known := first[id]; !known {
			first[id] = i
		}
		sides[i] = first[id]
	}
	return sides
}

// pairOf builds a Pair and names the settings that differ and the settings that are
// shared.
func pairOf(a, b planned, keys []string) Pair {
	pair := Pair{A: a.Run, B: b.Run}
	var apart, alike, valuesOfA, valuesOfB, values []string
	for _, key := range keys {
		if ofA, ofB := a.Value(key), b.Value(key); ofA != ofB {
			apart, valuesOfA, valuesOfB = append(apart, key), append(valuesOfA, ofA), append(valuesOfB, ofB)
		} else {
			alike, values = append(alike, key), append(values, ofA)
		}
	}
	pair.NameOfA, pair.NameOfB = a.nameAmong(apart, valuesOfA), b.nameAmong(apart, valuesOfB)
	pair.Both = selection.Name(alike, values)
	return pair
}

// nameAmong names a combination by the keys that distinguish it from the others. If none
// of those keys is set, the name is the endpoints or "default".
func (p planned) nameAmong(keys, values []string) string {
	switch name := selection.Name(keys, values); {
	case name != "":
		return name
	case len(p.Endpoints) > 0:
		return "at " + strings.Join(p.Endpoints, " ")
	}
	return "default"
}

// Needed filters runs down to those that at least one of the pairs needs. If one side of a
// paired round is needed, all its sides are kept, so that all rounds of a comparison are
// measured under the same conditions.
func (p *Plan) Needed(runs []Run, pairs []Pair) []Run {
	wanted := map[string]bool{}
	for _, pair := range pairs {
		wanted[pair.A.combination()], wanted[pair.B.combination()] = true, true
	}
	return p.wholeRounds(runs, func(run Run) bool { return wanted[run.combination()] })
}

// sequentialScheduler performs an interim analysis after every block.
type sequentialScheduler struct {
	fixedScheduler
	failed []Run // did not complete, and an undecided pair needs them
}

func (s *sequentialScheduler) start(ctx context.Context, q *queue) error {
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
	q.needed, s.failed = s.plan.Needed(q.needed, undecided), s.plan.Needed(s.failed, undecided)
	q.pending = q.needed
	q.spared += before - len(q.needed) - len(s.failed)
	return s.deployments.keepFor(q.needed)
}
