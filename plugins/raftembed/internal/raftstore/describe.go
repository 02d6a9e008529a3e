package raftstore

import (
	"context"
	"fmt"
	"time"
)

// The durability values in the response to kindDescribe.
const (
	durabilityFsync  = "fsync"
	durabilityMemory = "memory"
)

// describe returns the node's durability and the number of cluster members.
func (n *node) describe() result {
	kept := durabilityFsync
	if !n.Sync {
		kept = durabilityMemory
	}
	return result{version: int64(len(n.Peers)), value: []byte(kept)}
}

// Syncs reports whether every member of an external cluster fsyncs its log before it
// acknowledges an entry.
func (c *Client) Syncs(ctx context.Context) (bool, error) {
	for _, endpoint := range c.Endpoints {
		to, err := dial(ctx, endpoint)
		if err != nil {
			return false, err
		}
		described, err := to.request(ctx, time.Now().Add(c.Timeout), &command{kind: kindDescribe}, 0)
		to.close()
		switch {
		case err != nil:
			return false, fmt.Errorf("probe %s: %w", endpoint, err)
		case string(described.value) != durabilityFsync:
			return false, nil
		case described.version != int64(len(c.Endpoints)):
			return false, fmt.Errorf("the cluster has %d members, but the endpoint count is %d", described.version, len(c.Endpoints))
		}
	}
	return true, nil
}
