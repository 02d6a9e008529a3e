package search

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// closeToLimit is the fraction of a limit within which a passing value could miss it in another run.
const closeToLimit = 0.25

// IsClose reports whether a value that meets its limit leaves little room.
func IsClose(value, limit float64) bool {
	return limit > 0 && value > limit*(1-closeToLimit) && value < limit*(1+closeToLimit)
}

// HeadroomStep is one multiple of the load on one candidate.
type HeadroomStep struct {
	Multiple float64
	Runs     []judge.Status // in a pooled search, each run has the status of all together
	// Undecided means that another run may decide a step of a pooled search.
	Undecided bool
	// Close means that a value is close to its limit: see [IsClose].
	Close bool
	// Overloaded means that a run missed a target, whether the store or the test bed was the cause.
	Overloaded bool
	// Fatal means that a run failed or lost a node in this step, which voids its other steps.
	Fatal bool
}

func (s HeadroomStep) passed() bool { return judge.Worst(s.Runs...) == judge.Passed }

// Headroom is the state of one candidate.
type Headroom struct {
	Steps []HeadroomStep // in ascending order, including the stated load
	// Pooled means that the runs have a [ramp.Method].
	Pooled bool
	// MinRuns is the number of runs that measure the stated load, if that is more than [ramp.ConfirmingRuns].
	MinRuns int
	// FailoversLeft is the number of further runs that should kill the leader.
	FailoversLeft int
	// RunsLeft is the number of planned runs that have no result.
	RunsLeft int
}

// FailoversLeft returns how many more failovers to measure after those so far.
func FailoversLeft(measured int) int { return max(ramp.ConfirmingRuns-measured, 0) }

func (s Headroom) stated() int {
	return slices.IndexFunc(s.Steps, func(step HeadroomStep) bool { return step.Multiple == ramp.Stated })
}

// Best returns the index of the step that gives the headroom, or -1. If the stated load has passed,
// that is the last of the passing steps that follow it without a gap. Otherwise it is the largest
// smaller step that has passed, unless the store has missed the target at an even smaller one.
func (s Headroom) Best() int {
	best := s.stated()
	if s.Steps[best].passed() {
		for best+1 < len(s.Steps) && s.Steps[best+1].passed() {
			best++
		}
		return best
	}
	best = -1
	for i, step := range s.Steps[:s.stated()] {
		if slices.Contains(step.Runs, judge.TargetMissed) {
			break
		}
		if step.passed() {
			best = i
		}
	}
	return best
}

// Next returns the phases of the next run. It returns false if no run is left, or if none could
// change the answer. Unless the search is pooled, a miss is never undone.
func (s Headroom) Next() (choice ramp.Choice, needed bool) {
	stated := s.Steps[s.stated()]
	choice.Failover = s.FailoversLeft > 0
	switch {
	case s.RunsLeft == 0:
		return ramp.Choice{}, false
	case s.Pooled:
		return s.nextPooled()
	case len(stated.Runs) == 0:
		choice.Multiples = s.firstMultiples()
	case stated.passed():
		choice.Multiples = s.upperMultiples()
	default:
		choice.Multiples = s.lowerMultiples()
	}
	closePass := stated.passed() && stated.Close
	needed = closePass || len(stated.Runs) < ramp.ConfirmingRuns || len(choice.Multiples) > 0
	below := s.stated() - 1
	if closePass && below >= 0 && len(s.Steps[below].Runs) == 0 {
		// If this run misses the target, the step below saves another deployment.
		choice.Multiples = slices.Insert(choice.Multiples, 0, s.Steps[below].Multiple)
	}
	return choice, needed
}

// firstMultiples returns the steps above the stated load that precede any fatal one. The last run
// also measures those below, in case the stated load does not pass.
func (s Headroom) firstMultiples() (multiples []float64) {
	for _, step := range s.Steps {
		if step.Fatal {
			break
		}
		if step.Multiple > ramp.Stated || step.Multiple < ramp.Stated && s.RunsLeft == 1 {
			multiples = append(multiples, step.Multiple)
		}
	}
	return multiples
}

// upperMultiples returns the passing steps above the stated load that need another run.
func (s Headroom) upperMultiples() (multiples []float64) {
	best := s.Best()
	for i := s.stated() + 1; i <= best; i++ {
		step := s.Steps[i]
		if len(step.Runs) < ramp.ConfirmingRuns || i == best && step.Close {
			multiples = append(multiples, step.Multiple)
		}
	}
	return multiples
}

// lowerMultiples returns the steps that show which share of the stated load passes.
func (s Headroom) lowerMultiples() (multiples []float64) {
	if !s.Steps[s.stated()].Overloaded { // less load would not remove the obstacle
		return nil
	}
	best := s.Best()
	borderline := slices.Contains(s.Steps[s.stated()].Runs, judge.Passed) // which confirms a pass below
	for i, step := range s.Steps[:s.stated()] {
		if step.Fatal {
			break
		}
		unmeasured := len(step.Runs) == 0
		unconfirmed := len(step.Runs) < ramp.ConfirmingRuns && !borderline
		if i > best && unmeasured || i == best && unconfirmed {
			multiples = append(multiples, step.Multiple)
		}
	}
	return multiples
}

// Expected returns the runs that are likely to be needed: the next, and further ones if a result will
// still be unconfirmed after it.
func (s Headroom) Expected() (choices []ramp.Choice) {
	next, needed := s.Next()
	if !needed {
		return nil
	}
	measured := len(s.Steps[s.stated()].Runs)
	choices = []ramp.Choice{next}
	if measured == 0 && s.RunsLeft > 1 {
		choices = append(choices, next)
	}
	for len(choices) < min(s.MinRuns-measured, s.RunsLeft) {
		choices = append(choices, ramp.Choice{})
	}
	return choices
}

// DecideHeadroom returns the status of a whole experiment from those of its candidates. One candidate that
// meets the targets is enough, and a miss is certain only if all have missed them.
func DecideHeadroom(candidates []judge.Status) judge.Status {
	switch {
	case slices.Contains(candidates, judge.Passed):
		return judge.Passed
	case len(candidates) == 0 || slices.Contains(candidates, judge.TargetNotJudged):
		return judge.TargetNotJudged
	}
	return judge.TargetMissed
}
