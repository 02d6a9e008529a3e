package search

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
)

// This file computes the course and the result of a capacity search from the statuses of its
// runs.
//
// A step fails if it misses a target, loses a node, or fails because of the store. It is not judged
// if the test bed or the plugin can explain the miss. A step that does not pass is run again, and the
// search goes on only if one of its runs passes. The result is the largest step whose runs all
// passed, and that step is repeated too. Resuming measures the stopped and unjudged steps again.
//
// A growing axis keeps its cluster from step to step, and each step adds, overwrites and verifies
// only its new keys. A repeated or resumed step fills a fresh cluster.
//
// Nodes on one machine share its disk and page cache, which can slow down their maintenance.

// CapacityStep is one value of the raised parameter.
type CapacityStep struct {
	Runs []judge.Status
	// Pending holds the positions in the plan of the runs that have no result.
	Pending          []int
	GeneratorLimited bool // the load generator ran out of a resource
	Stopped          bool // time, memory or disk space ran out
}

// Status returns the status of the step's worst run.
func (s CapacityStep) Status() judge.Status { return judge.Worst(s.Runs...) }

// Capacity holds steps in ascending order.
type Capacity []CapacityStep

// Best returns the index of the largest step that passed, or -1.
func (s Capacity) Best() int {
	for i, step := range slices.Backward(s) {
		if step.Status() == judge.Passed {
			return i
		}
	}
	return -1
}

// Needed returns the positions of the runs that the search needs if all of them pass, in the
// order of execution.
func (s Capacity) Needed() (positions []int) {
	for _, step := range s {
		if slices.Contains(step.Runs, judge.Passed) {
			continue
		}
		if len(step.Pending) == 0 || step.GeneratorLimited {
			break
		}
		positions = append(positions, step.Pending[0])
	}
	if best := s.Best(); best >= 0 {
		positions = append(positions, s[best].Pending...)
	}
	return positions
}

// Status returns the status of the search. It has passed if it has ended and a step has passed.
func (s Capacity) Status() judge.Status {
	switch {
	case len(s.Needed()) > 0 && !slices.ContainsFunc(s, func(step CapacityStep) bool { return step.Stopped }):
		return judge.Incomplete
	case s.Best() >= 0:
		return judge.Passed
	case len(s) > 0 && s[0].Status() == judge.TargetMissed:
		return judge.TargetMissed
	}
	return judge.TargetNotJudged
}
