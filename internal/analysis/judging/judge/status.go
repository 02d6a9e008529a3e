// Package judge is the only judge. It holds the rules that decide one result, and the order in
// which the statuses of several results make a verdict. Comparisons, histories, targets and
// capacity searches only supply [Evidence].
package judge

import "slices"

// Status is the outcome of judging one result or many.
type Status int

// The statuses, from the worst to the best. The zero value is worse than all of them.
const (
	Regressed          Status = iota + 1
	Violated                  // a run failed verification
	Incomplete                // a run has no usable result
	NotJudged                 // a threshold could not be applied
	TargetMissed              // an absolute target
	FailedInconclusive        // inconclusive, in a gate that does not accept that
	TargetNotJudged           // an absolute target could not be applied
	Inconclusive              // the confidence interval includes the threshold
	Passed
	Skipped // a default threshold has nothing to say, or an operation was never used
)

// Fails reports whether a command with this status must not exit with 0.
func (s Status) Fails() bool { return s < Inconclusive }

// Worst returns the worst of some statuses. Nothing passes without evidence, so it returns
// [NotJudged] if there are none.
func Worst(statuses ...Status) Status {
	if len(statuses) == 0 {
		return NotJudged
	}
	return slices.Min(statuses)
}

// Tally holds everything that the status of a verdict depends on.
type Tally struct {
	Results  []Decision
	Selected []Selected
	Violated int // the runs that failed verification
	Unusable int // the runs that are missing, failed or lost a node
	Final    int // those of them that a repeat does not clear

	FailOnInconclusive bool
}

// Status returns the status of the verdict. It is a pass only if a result has passed a limit that
// the user set, no estimate is beyond such a limit, and every selected result is accounted for.
func (t Tally) Status() Status {
	var statuses []Status
	if t.Violated > 0 {
		statuses = append(statuses, Violated)
	}
	if t.Unusable > 0 {
		statuses = append(statuses, Incomplete)
	}
	somePassed := slices.ContainsFunc(t.Results, func(d Decision) bool { return d.Status == Passed && !d.Implied })
	results := slices.Clone(t.Results)
	for _, s := range t.Unaccounted() {
		results = append(results, Decision{Status: s.Status(), EstimateBeyond: true})
	}
	for _, d := range results {
		switch {
		case d.Status == Inconclusive && t.FailOnInconclusive:
			statuses = append(statuses, FailedInconclusive)
		case d.Implied && !d.Status.Fails(): // a default limit is no evidence for a pass
		case d.Status == Inconclusive && somePassed && !d.EstimateBeyond: // it does not prevent the pass
		default:
			statuses = append(statuses, d.Status)
		}
	}
	return Worst(statuses...)
}

// Count returns the number of results with a status.
func (t Tally) Count(status Status) (n int) {
	for _, d := range t.Results {
		if d.Status == status {
			n++
		}
	}
	return n
}
