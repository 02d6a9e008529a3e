package runner

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/results"
)

// decider performs the interim analyses of an experiment that runs until it is decided.
type decider struct {
	deciding *comparison.Deciding
	pairs    []experiment.Pair
	from     comparison.Source
	analyzed func([]comparison.Decided) // may be nil
}

// newDecider returns nil if the plan does not run until it is decided.
func newDecider(plan *experiment.Plan, from comparison.Source, analyzed func([]comparison.Decided)) (experiment.Decider, error) {
	deciding, err := results.Deciding(plan)
	if deciding == nil {
		return nil, err
	}
	return &decider{deciding, plan.Pairs(), from, analyzed}, nil
}

// Undecided analyzes each pair using the experiment's archived runs.
func (d *decider) Undecided(ctx context.Context, id int64) (undecided []experiment.Pair, err error) {
	c, err := comparison.Experiment(ctx, d.from, id, comparison.Needs{})
	if _, none := errors.AsType[*comparison.NoRuns](err); none {
		c = &comparison.Comparison{}
	} else if err != nil {
		return nil, err
	}
	decided := d.deciding.Of(c)
	if d.analyzed != nil {
		d.analyzed(decided)
	}
	for i, pair := range decided {
		if !pair.Decided {
			undecided = append(undecided, d.pairs[i])
		}
	}
	return undecided, nil
}

// missingRuns returns the runs that a resumed experiment still needs.
func missingRuns(ctx context.Context, plan *experiment.Plan, earlier experiment.Earlier, from *archive.Archive) ([]experiment.Run, error) {
	missing := earlier.Missing(plan)
	if plan.Budget > 0 {
		return (&headlineScheduler{plan: plan, from: from}).Needed(ctx, earlier.Experiment, missing)
	}
	if plan.Capacity != nil {
		return stepScheduler{plan, from}.Needed(ctx, earlier.Experiment, missing)
	}
	if plan.Sizing != nil {
		return sizingScheduler{plan, from}.Needed(ctx, earlier.Experiment, missing)
	}
	if plan.Adaptive() {
		return (&scheduler{plan: plan, from: from}).Needed(ctx, earlier.Experiment, missing)
	}
	d, err := newDecider(plan, from, nil)
	if d == nil {
		return missing, err
	}
	undecided, err := d.Undecided(ctx, earlier.Experiment)
	return plan.Needed(missing, undecided), err
}
