package bisect

import (
	"errors"

	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Resumable reports whether running the same bisection again would continue it.
func (r *Result) Resumable() bool { return r.Reason == reasonBudget || r.Reason == reasonInterrupted }

// Err returns an error that matches [results.ErrRegression] if the bad end is worse than the good
// end. With [Request.FailOnInconclusive], undecided ends give [results.ErrInconclusive]. If a gate
// would reject the runs as failing, invalid or too few, the error matches [results.ErrNotJudged].
func (r *Result) Err() error {
	switch {
	case r.unjudged():
		return r.notJudged()
	case r.Direction == regression && r.Culprit != nil:
		return usererr.Errorf(results.ErrRegression, "%s regressed in %s", r.name, r.Culprit.Name)
	case r.Direction == regression:
		return usererr.Errorf(results.ErrRegression, "%s regressed after %s, up to %s", r.name, r.Revisions[r.good].Name, r.Revisions[r.bad].Name)
	case r.Outcome == string(culprit.EndsUndecided) && r.strict:
		return usererr.Errorf(results.ErrInconclusive, "it is not known whether the ends differ in %s", r.name)
	}
	return nil
}

func (r *Result) notJudged() error {
	kind := results.ErrNotJudged
	switch {
	case r.rejection.status == verdict.Violated:
		kind = errors.Join(kind, experiment.ErrViolated)
	case r.strict:
		kind = errors.Join(kind, results.ErrInconclusive)
	}
	err := usererr.Errorf(kind, "%s cannot be judged: %s", r.name, r.rejection.firstCause())
	switch {
	case r.Resumable():
		return err
	case r.Reason == string(culprit.NotMeasured):
		return usererr.With(usererr.LongerRuns, err)
	}
	return usererr.With(usererr.FreshBisection, err)
}
