package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/report"
)

// decider performs and prints the interim analyses of an experiment that uses
// --until-decided.
type decider struct {
	comparison.Deciding
	pairs []experiment.Pair
	names []string
	from  comparison.Source
	says  io.Writer
	said  []string // the last result printed for each pair
}

// newDecider returns a decider for a plan, or nil if the plan does not use
// --until-decided.
func newDecider(plan *experiment.Plan, from comparison.Source, says io.Writer) (*decider, error) {
	if plan.UntilDecided == 0 {
		return nil, nil
	}
	looks, err := plan.Looks()
	if err != nil {
		return nil, fmt.Errorf("check whether the comparison is decided: %w", err)
	}
	d := &decider{Deciding: comparison.Deciding{Sides: plan.Sides(), Looks: looks, Margin: plan.UntilDecided}, pairs: plan.Pairs(), from: from, says: says}
	for _, p := range d.pairs {
		d.Pairs = append(d.Pairs, comparison.Pair{A: p.A.Position, B: p.B.Position, NameOfA: p.NameOfA, NameOfB: p.NameOfB, Both: p.Both})
	}
	d.names, _ = report.NamesOf(d.Of(&comparison.Comparison{}))
	d.said = make([]string, len(d.pairs))
	return d, nil
}

// decided analyzes each pair using the experiment's archived runs.
func (d *decider) decided(ctx context.Context, id int64) ([]comparison.Decided, error) {
	c, err := comparison.Experiment(ctx, d.from, id, comparison.Needs{})
	var none *comparison.NoRuns
	if errors.As(err, &none) {
		c, err = &comparison.Comparison{}, nil
	}
	if err != nil {
		return nil, err
	}
	return d.Of(c), nil
}

// open returns the pairs that are not decided.
func (d *decider) open(decided []comparison.Decided) []experiment.Pair {
	var undecided []experiment.Pair
	for i, pair := range decided {
		if !pair.Decided {
			undecided = append(undecided, d.pairs[i])
		}
	}
	return undecided
}

// Undecided returns the pairs that are not yet decided, and prints the interim results
// that have changed since the last call.
func (d *decider) Undecided(ctx context.Context, id int64) ([]experiment.Pair, error) {
	decided, err := d.decided(ctx, id)
	if err != nil {
		return nil, err
	}
	for i, pair := range decided {
		looked := func(look comparison.Look) bool { return look.Difference != nil }
		if !slices.ContainsFunc(pair.Parts, looked) {
			continue
		}
		if said := report.Looked(d.names[i], pair); said != d.said[i] {
			d.said[i] = said
			fmt.Fprintf(d.says, "look: %s\n", said)
		}
	}
	return d.open(decided), nil
}

// missingOf returns the runs that a resumed experiment still needs.
func missingOf(ctx context.Context, plan *experiment.Plan, earlier experiment.Earlier, from comparison.Source) ([]experiment.Run, error) {
	missing := earlier.Missing(plan)
	d, err := newDecider(plan, from, io.Discard)
	if err != nil || d == nil {
		return missing, err
	}
	decided, err := d.decided(ctx, earlier.Experiment)
	return plan.Needed(missing, d.open(decided)), err
}

// decisionsOf returns the decisions for an experiment's pairs, or nil if the plan does not
// use --until-decided.
func decisionsOf(ctx context.Context, plan *experiment.Plan, from comparison.Source, id int64) (*report.Decisions, error) {
	d, err := newDecider(plan, from, io.Discard)
	if err != nil || d == nil {
		return nil, err
	}
	pairs, err := d.decided(ctx, id)
	if err != nil {
		return nil, err
	}
	return report.NewDecisions(d.Deciding, pairs), nil
}

// foretold describes the analyses that a plan will perform, or returns nil if the plan
// does not use --until-decided.
func foretold(plan *experiment.Plan) (*report.Decisions, error) {
	d, err := newDecider(plan, nil, io.Discard)
	if err != nil || d == nil {
		return nil, err
	}
	return report.NewDecisions(d.Deciding, d.Of(&comparison.Comparison{})), nil
}

// atMost returns the prefix for the run count of an experiment that may stop early.
func atMost(plan *experiment.Plan) string {
	if plan.UntilDecided == 0 {
		return ""
	}
	return "at most "
}
