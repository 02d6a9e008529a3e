package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// MaxBlocks is the default maximum number of blocks for an experiment that runs until
// decided.
const MaxBlocks = 40

func isMargin(share float64) bool { return share > 0 && share < 1 }

// DecideWithin makes the experiment stop as soon as every pair is decided within the
// margin. A repeat count of 1 is raised to MaxBlocks.
func (s *Spec) DecideWithin(margin float64) {
	s.UntilDecided = margin
	if s.repeats() == 1 {
		s.Repeat = MaxBlocks
	}
}

// checkDecided rejects a repeat count for which interim analyses cannot be planned.
func (s Spec) checkDecided() error {
	if s.UntilDecided == 0 {
		return nil
	}
	if _, err := stats.PlanLooks(s.repeats()); err != nil {
		invalid := usererr.Errorf(ErrNumber, "invalid repeat count for an experiment that runs until decided (each repeat is one block): %w", err)
		return usererr.With(usererr.ChangeRepeat, invalid)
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
	groups, _ := p.Compared()
	for _, group := range groups {
		n += len(group) * (len(group) - 1) / 2
	}
	switch {
	case n == 0:
		return usererr.Errorf(ErrNoPair, "there is nothing to decide: "+
			"a comparison needs two stores or setups with the same workload, parameters, threads and nodes; name two stores or two setups")
	case n > maxPairs:
		return fmt.Errorf("the experiment has %d pairs to compare, and the limit is %d: shorten the lists or split the experiment", n, maxPairs)
	}
	return nil
}

// Compared groups the plan's combinations by workload, parameters, threads and nodes. It
// also returns the selection keys that are needed to tell all combinations apart.
func (p *Plan) Compared() (groups [][]Planned, keys []string) {
	var first []Planned
	for _, run := range p.Runs {
		if run.Repeat == 0 {
			first = append(first, run.Planned(p.Labels))
		}
	}
	keys = selection.Series(first)
	var sorted []Planned
	for _, named := range selection.GroupBy(first, keys...) {
		slices.SortFunc(named.Rows, func(a, b Planned) int { return cmp.Compare(a.Combination(), b.Combination()) })
		sorted = append(sorted, named.Rows...)
	}
	return selection.Partition(sorted, Planned.ComparisonKey), keys
}

// Sides maps each position in the plan to the position of the same combination in the
// first block.
func (p *Plan) Sides() []int {
	sides, first := make([]int, len(p.Runs)), map[string]int{}
	for i, run := range p.Runs {
		id := run.Combination()
		if _, known := first[id]; !known {
			first[id] = i
		}
		sides[i] = first[id]
	}
	return sides
}

// NameAmong names a combination by the keys that distinguish it from the others. If none
// of those keys is set, the name is the endpoints or "default".
func (p Planned) NameAmong(keys, values []string) string {
	switch name := selection.Name(keys, values); {
	case name != "":
		return name
	case len(p.Endpoints) > 0:
		return "at " + strings.Join(p.Endpoints, " ")
	}
	return "default"
}

// Pair is two combinations of a plan to compare. A is the baseline.
type Pair struct {
	A, B             PlannedRun // each combination's run in the first block
	NameOfA, NameOfB string     // built from the settings that differ
	Both             string     // the settings that A and B share
}

// Pairs returns the comparisons that are made while the plan executes. There is a pair for
// any two combinations with the same workload, parameters, threads and nodes.
func Pairs(p *Plan) []Pair {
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
func pairOf(a, b Planned, keys []string) Pair {
	pair := Pair{A: a.PlannedRun, B: b.PlannedRun}
	var apart, alike, valuesOfA, valuesOfB, values []string
	for _, key := range keys {
		if ofA, ofB := a.Value(key), b.Value(key); ofA != ofB {
			apart = append(apart, key)
			valuesOfA = append(valuesOfA, ofA)
			valuesOfB = append(valuesOfB, ofB)
		} else {
			alike, values = append(alike, key), append(values, ofA)
		}
	}
	pair.NameOfA, pair.NameOfB = a.NameAmong(apart, valuesOfA), b.NameAmong(apart, valuesOfB)
	pair.Both = selection.Name(alike, values)
	return pair
}

// NeededByPairs filters runs down to those that at least one of the pairs needs. If one side of a
// paired round is needed, all its sides are kept, so that all rounds of a comparison are
// measured under the same conditions.
func NeededByPairs(p *Plan, runs []PlannedRun, pairs []Pair) []PlannedRun {
	wanted := map[string]bool{}
	for _, pair := range pairs {
		wanted[pair.A.Combination()], wanted[pair.B.Combination()] = true, true
	}
	return p.WholeRounds(runs, func(run PlannedRun) bool { return wanted[run.Combination()] })
}
