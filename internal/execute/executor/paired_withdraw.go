package executor

import (
	"cmp"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// fewestSides is the number of sides that a round needs to go on.
const fewestSides = 2

// withdraw stops the loads on a failed side's cluster, and aborts the round if too few sides
// remain. It is safe for concurrent use.
func (s *side) withdraw() {
	for _, other := range s.round.sides {
		if other.owner() == s.owner() {
			other.stopLoading()
		}
	}
	// A kill at a memory limit is the result of its side, with which the others are compared.
	hasResult := func(other *side) bool { return !other.withdrawn() || other.killedForMemory() }
	if len(moreslices.Filter(s.round.sides, hasResult)) < fewestSides {
		s.round.abort()
	}
}

// withdrawn reports whether the side takes no more turns.
func (s *side) withdrawn() bool { return s.loading.Err() != nil }

// awaitWithdrawn waits until the loads of the withdrawn sides have returned.
func (r *round) awaitWithdrawn() {
	for _, s := range r.sides {
		if s.alive != nil && s.withdrawn() {
			<-s.alive.Done()
		}
	}
}

// failedOnCluster returns the first failed side on this side's cluster, or nil.
func (s *side) failedOnCluster() *side {
	for _, other := range s.round.sides {
		if other.failure != nil && other.owner() == s.owner() {
			return other
		}
	}
	return nil
}

// abandonedFor returns the side whose failure keeps a side from completing, or nil. No load may
// be running.
func (r *round) abandonedFor(s *side) *side {
	cause, intact := s.failedOnCluster(), 0
	if cause != nil {
		return cause
	}
	for _, other := range r.sides {
		failed := other.failedOnCluster()
		if failed == nil || failed.killedForMemory() {
			intact++
		}
		cause = cmp.Or(cause, failed)
	}
	if intact >= fewestSides {
		return nil
	}
	return cause
}
