package results

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// headlineGoals holds the goal of each workload whose conclusion is that of one finished experiment.
type headlineGoals map[*concluded.Workload]finding.Goal

// addToSummaries makes each summary say if its goal was missed.
func (g headlineGoals) addToSummaries() {
	for w, goal := range g {
		found := w.Summary.Findings
		found.Goal = goal
		w.Summary.Sentences = found.Sentences()
		w.Summary.Command = cmp.Or(w.Summary.Command, found.SharpeningCommand())
	}
}

// isBasisOf reports whether a conclusion rests on all results of the experiment, and on no others. Only
// then is its headline the one for which the experiment had a goal.
func (r *Result) isBasisOf(w *concluded.Workload) bool {
	used := map[int]bool{}
	for _, run := range w.Basis().Runs {
		if run.Experiment != r.Experiment {
			return false
		}
		used[run.Position] = true
	}
	return !slices.ContainsFunc(r.runs, func(run record.Run) bool {
		return run.State == record.Complete && run.LostNodes == 0 && !used[run.Position]
	})
}

// sharpening is the factor for the rounds that halves a confidence interval.
const sharpening = 4

// goal returns the goal of a finished experiment. Such an experiment
// cannot be extended, so a sharper result needs a new one.
func (r *Result) goal(e record.Experiment) finding.Goal {
	goal := finding.Goal{Precision: r.Plan.Precision}
	repeats := 0
	for _, run := range r.runs {
		repeats = max(repeats, run.Repeat+1)
	}
	if repeats < stats.MaxLooks {
		goal.Command = rerun(e, min(sharpening*repeats, stats.MaxLooks), r.runs)
	}
	return goal
}

// rerun returns the command line that runs an experiment again with n repeats, or "".
func rerun(e record.Experiment, n int, archived []record.Run) string {
	plan, err := design.Decode(e.Plan)
	if err != nil {
		return ""
	}
	var runs []*record.Run
	for i := range archived {
		runs = append(runs, &archived[i])
	}
	command, _ := nextcommand.Rerun(nextcommand.WithShippedSuite(e.Command), n, plan.Pace(runs))
	return command
}
