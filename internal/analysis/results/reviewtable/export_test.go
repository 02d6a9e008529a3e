package reviewtable

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// ReviewOfExperiments returns the review of some experiments without an archive. Each comparison has the runs of one, or of sizings that share their rows.
func ReviewOfExperiments(all ...*concluded.Comparison) *concluded.Review {
	return ReviewWithJointAnswer(all[0].With(nil), all...)
}

// ReviewWithJointAnswer is like ReviewOfExperiments. `joint` has the runs of all experiments.
func ReviewWithJointAnswer(joint *concluded.Comparison, all ...*concluded.Comparison) *concluded.Review {
	var chosen []*reviewedExperiment
	for _, c := range all {
		e := &reviewedExperiment{own: &results.Result{Comparison: c}, sizing: c.Workloads[0].AboutSizing(), joined: slices.Sorted(maps.Keys(c.SelectedOf()))}
		e.Experiment = slices.Max(e.joined)
		for _, r := range c.SelectedRuns {
			e.runs = append(e.runs, *r.Run)
		}
		e.selected = e.runs
		chosen = append(chosen, e)
	}
	b := reviewBuilder{Review: &concluded.Review{}}
	b.addExperiments(chosen, storename.Sides{})
	err := b.shareRows(func(e *reviewedExperiment) error {
		e.own = &results.Result{Comparison: joint}
		return nil
	})
	if err != nil {
		panic(err)
	}
	b.finish()
	return b.Review
}

// ShownWithNewest returns the comparisons that a review without a list shows with the last of some experiments.
func ShownWithNewest(all ...*concluded.Comparison) (ids []int64) {
	var choice reviewChoice
	for _, c := range slices.Backward(all) {
		e := &reviewedExperiment{compared: c.Workloads[0].Runs}
		e.Experiment = e.compared[0].Experiment
		choice.all = append(choice.all, e)
	}
	for _, e := range choice.comparisonsWith(choice.all[0]) {
		ids = append(ids, e.Experiment)
	}
	return ids
}

// ReviewOfWorkload returns the review of a comparison that has one workload, and no archive.
func ReviewOfWorkload(c *concluded.Comparison) *concluded.Review {
	p := &reviewPart{ReviewSource: &concluded.ReviewSource{Experiment: 1, Workload: c.Workloads[0]}, columns: map[string]int{}}
	p.of = &reviewedExperiment{own: &results.Result{Comparison: c}}
	b := reviewBuilder{Review: &concluded.Review{}, parts: []*reviewPart{p}}
	b.addComparedColumns(p)
	b.addRows(p)
	return b.Review
}
