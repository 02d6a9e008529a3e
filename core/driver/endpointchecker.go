package driver

import "context"

// An EndpointChecker is a driver that checks single endpoints itself, because Open can
// fail on a single healthy endpoint, such as a read-only replica. Before a run on an
// external cluster, benchctl checks each endpoint and warns about those that fail. For
// other drivers it calls Open with each endpoint in turn.
type EndpointChecker interface {
	// CheckEndpoint returns nil if the node at one of the setup's endpoints is a healthy
	// member of the cluster, and otherwise the cause. It is called concurrently, and
	// returns when ctx ends.
	CheckEndpoint(ctx context.Context, setup Setup, endpoint string) error
}
