package consul

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// Space reports that Consul has no storage limit of its own.
func (*store) Space(context.Context) (driver.Space, error) {
	return driver.Space{Unlimited: true, Recover: "free disk space on the servers"}, nil
}

// WriteCost returns the space that a write takes. A server holds the value in memory and in its
// Raft log, which keeps overwritten values until it is truncated after a snapshot. A deleted key
// leaves a tombstone for 15 minutes.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 3, Overhead: 2048, History: true}
}
