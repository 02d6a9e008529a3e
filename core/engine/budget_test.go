package engine

import (
	"testing"
	"time"
)

// ExhaustReadBackBudget leaves the read-backs of a test no time. The test must not be parallel.
func ExhaustReadBackBudget(t *testing.T) {
	budget := readBackBudget
	readBackBudget = func(time.Duration) time.Duration { return -time.Second }
	t.Cleanup(func() { readBackBudget = budget })
}
