package engine

import (
	"testing"
	"time"
)

// ExhaustReadBackBudget makes every read-back in a test run out of time. The test must not
// be parallel.
func ExhaustReadBackBudget(t *testing.T) {
	budget := readBackBudget
	readBackBudget = func(time.Duration) time.Duration { return -time.Second }
	t.Cleanup(func() { readBackBudget = budget })
}
