package raftembed

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// Space reports that the store has no quota.
func (*store) Space(context.Context) (driver.Space, error) {
	return driver.Space{Unlimited: true}, nil
}

// WriteCost counts a value in memory and in a snapshot. With the default snapshot-threshold,
// the log holds up to 200,000 writes.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 2, Overhead: 256, Recent: 200_000, RecentCopies: 1}
}
