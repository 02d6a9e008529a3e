package driver

import "context"

// A LeaderFinder is a driver that can identify the leader of a cluster. benchctl needs the leader
// to inject a fault into it or into a follower, and to place clients by role. It asks the driver
// about an existing cluster, and about a deployed one unless every node has the probe [Node.Leads].
type LeaderFinder interface {
	// Leader returns the index of the leader in setup.Endpoints, or an error if it knows of none.
	// The endpoints may be in any order, and some nodes may be down or silent. On a deployed
	// cluster, each call has five seconds, and benchctl repeats it until there is a leader.
	Leader(ctx context.Context, setup Setup) (int, error)
}
