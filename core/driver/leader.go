package driver

import "context"

// A LeaderFinder is a driver that can identify the leader of an existing cluster, so that
// a workload can connect a client group to the leader or to the followers. For a cluster
// that benchctl deploys, [Node.Leads] is enough.
type LeaderFinder interface {
	// Leader returns the index of the leader in setup.Endpoints.
	Leader(ctx context.Context, setup Setup) (int, error)
}
