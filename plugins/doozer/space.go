package doozer

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// Space reports that Doozer has no quota. It does not publish its memory usage.
func (*store) Space(context.Context) (driver.Space, error) {
	return driver.Space{Unlimited: true}, nil
}

// WriteCost estimates the memory of a file. Each of the last 2,000 revisions also keeps its
// value and its mutation.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 2, Overhead: 512, Recent: 2000, RecentCopies: 2}
}
