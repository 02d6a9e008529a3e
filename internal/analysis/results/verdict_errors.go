package results

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Errors that [Result.Err] matches, besides [experiment.ErrViolated].
var (
	ErrRegression   = errors.New("a threshold is exceeded")
	ErrInconclusive = errors.New("inconclusive results fail this gate")
	ErrNotJudged    = errors.New("the gate cannot pass")
	ErrTargetMissed = errors.New("did not pass")
)

// Err returns nil if the runs have passed the thresholds and targets of the experiment or the
// query. A verdict that a query only displays, because it selects an experiment with a gate,
// is no error.
func (r *Result) Err() error { return r.Failure }

// failureOf returns the error that corresponds to a judgement's verdict.
func failureOf(v *verdict.Verdict, j verdict.Judgement) error {
	switch v.Status {
	case verdict.Pass:
		return nil
	case verdict.Regression:
		return errors.Join(resultsError(ErrRegression, j.Gate.With(gate.Regressed)), ViolationError(j.Attempts))
	case verdict.Inconclusive:
		if !j.Gate.FailOnInconclusive {
			return nil
		}
		return resultsError(ErrInconclusive, j.Gate.With(gate.Inconclusive), v.Obstacles...)
	}
	return cmp.Or(errors.Join(gateObstacle(j), ViolationError(j.Attempts)), missedTargets(j.Targets), missingRuns(j.Attempts), obstacles(v))
}

// obstacles returns the error of a verdict that is not judged.
func obstacles(v *verdict.Verdict) error {
	if len(v.Obstacles) == 0 {
		return ErrNotJudged
	}
	return fmt.Errorf("%w: %s", ErrNotJudged, strings.Join(v.Obstacles, "; "))
}

func resultsError(kind error, results []gate.Check, others ...string) error {
	var described []string
	for _, r := range results {
		described = append(described, fmt.Sprintf("%s (%s)", r, r.Threshold))
	}
	return fmt.Errorf("%w: %s", kind, strings.Join(append(described, others...), "; "))
}

// gateObstacle returns the reason why a gate, which may be nil, could not be judged.
func gateObstacle(j verdict.Judgement) error {
	switch {
	case j.Gate == nil:
		return nil
	case len(j.Gate.Unaccepted) > 0:
		return usererr.WithValue(usererr.AcceptDifference, strings.Join(j.Gate.Unaccepted, ","), notJudged{j.Gate.Err()})
	case len(j.Gate.Unjudged) > 0:
		return notJudged{j.Gate.Err()}
	}
	return missingRuns(j.Attempts)
}

func missingRuns(a verdict.Attempts) error {
	if a.Missing+a.Lost == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrNotJudged, strings.Join(a.Obstacles(), "; "))
}

// ViolationError returns an error that matches [experiment.ErrViolated] if any run failed verification, or else nil.
func ViolationError(a verdict.Attempts) error {
	if a.Violated == 0 {
		return nil
	}
	return fmt.Errorf("in %s, %w", format.Count(a.Violated, "run"), experiment.ErrViolated)
}

// notJudged makes an error match [ErrNotJudged].
type notJudged struct{ error }

func (e notJudged) Unwrap() []error { return []error{e.error, ErrNotJudged} }

// missedTargets returns an error that names the targets that did not pass, or nil.
func missedTargets(results []comparison.TargetResult) error {
	var all, missed []string
	for _, r := range results {
		if !slices.Contains(all, r.Target) {
			all = append(all, r.Target)
		}
		if r.Result != targetcheck.Pass && !slices.Contains(missed, r.Target) {
			missed = append(missed, r.Target)
		}
	}
	switch {
	case len(missed) == 0:
		return nil
	case len(all) == 1:
		return fmt.Errorf("the target %s %w", missed[0], ErrTargetMissed)
	}
	return fmt.Errorf("%d of %d targets %w: %s", len(missed), len(all), ErrTargetMissed, strings.Join(missed, ", "))
}

// noStep is the error for the searches in which no step passed.
type noStep struct{ searches string }

func (e noStep) Error() string { return "no step passed for " + e.searches }

func (noStep) Unwrap() error { return ErrTargetMissed }

// noCandidate is the error for a sizing experiment that has not passed.
type noCandidate struct{ status verdict.Status }

func (e noCandidate) Error() string {
	if e.status == verdict.TargetMissed {
		return "no candidate meets the targets"
	}
	return "no candidate is known to meet the targets"
}

func (noCandidate) Unwrap() error { return ErrTargetMissed }
