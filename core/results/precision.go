package results

import (
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// headlineGoals holds the goal of each workload whose conclusion is that of one finished experiment.
type headlineGoals map[*comparison.Workload]finding.Goal

// addToSummaries makes each summary say if its goal was missed.
func (g headlineGoals) addToSummaries() {
	for l, goal := range g {
		found := finding.Of(l.Summary)
		found.Goal = goal
		l.Summary.Sentences = found.Sentences()
	}
}

// isBasisOf reports whether a conclusion rests on all results of the experiment, and on no others. Only
// then is its headline the one for which the experiment had a goal.
func (r *Result) isBasisOf(l *comparison.Workload) bool {
	used := map[int]bool{}
	for _, run := range l.Basis().Runs {
		if run.Experiment != r.Experiment {
			return false
		}
		used[run.Position] = true
	}
	return !slices.ContainsFunc(r.runs, func(run record.Run) bool {
		return run.State == record.Complete && run.LostNodes == 0 && !used[run.Position]
	})
}

// goal returns the goal of a finished experiment. Only its budget can have prevented a planned run.
func (r *Result) goal() finding.Goal {
	goal := finding.Goal{Precision: r.Plan.Precision, Repeats: plannedRepeats(r.Plan, r.Plan.Runs[0].Workload)}
	if len(r.pending()) > 0 {
		goal.Budget = r.Plan.Budget
		goal.Half = isFocused(r.Plan)
	}
	return goal
}
