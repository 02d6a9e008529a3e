package runner

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkGrantedTimeouts rejects a comparison if servers have replaced a session timeout that decides a result, and fair
// settings could not give that timeout to the other stores. Gates and targets do not compare the stores' timeouts.
func (j *Job) checkGrantedTimeouts(ctx context.Context) error {
	if j.Plan.Gate != nil || len(j.Plan.Require) > 0 {
		return nil
	}
	runs := combinationsOf(j.Plan)
	planned := j.plannedRuns(runs)
	for _, p := range planned {
		if p.Guarantees.SessionTimeout == 0 {
			continue
		}
		other := storeWithOtherTimeout(p, planned)
		if other == "" {
			continue
		}
		advice := "to measure without ranking, add " + nextcommand.OnlySettings("", nil)
		if remedy := j.findRemedy(ctx, runs); remedy != nil {
			advice = "add " + nextcommand.SettingFlags(string(remedy.Reads), remedy.Options)
		}
		return usererr.Errorf(ErrRejected, "the servers of %s change the session timeout to %s, but %s has another one, so %s cannot compare them: %s",
			p.Store, format.ExactDuration(p.Guarantees.SessionTimeout), other, p.Definition.Ref(), advice)
	}
	return nil
}

// storeWithOtherTimeout returns a store of another driver that runs the workload of `own`, but never with the session
// timeout that decides the result of `own`. It returns "" if there is no such store.
func storeWithOtherTimeout(own difference.PlannedRun, planned []difference.PlannedRun) string {
	premise := own.Premise()
	for _, other := range planned {
		if other.Definition.Ref() != own.Definition.Ref() || premise.Timeout == 0 {
			continue
		}
		theirs := other.Premise()
		matches := func(p difference.PlannedRun) bool {
			return p.Store == other.Store && p.Definition.Ref() == own.Definition.Ref() && p.Premise().Timeout == premise.Timeout
		}
		if theirs.Driver != premise.Driver && theirs.Timeout != 0 && !slices.ContainsFunc(planned, matches) {
			return other.Store
		}
	}
	return ""
}

// plannedRuns returns checked runs with what their plugins have declared.
func (j *Job) plannedRuns(runs []experiment.PlannedRun) []difference.PlannedRun {
	return moreslices.Map(runs, func(run experiment.PlannedRun) difference.PlannedRun {
		return plannedRun(run, j.declared[run.Deployment()])
	})
}
