package driver

import "context"

// An EndpointChecker is a driver whose store cannot be opened at every healthy endpoint
// alone, such as one with read-only replicas. Before a run on an external cluster benchctl
// checks each endpoint, and warns of those that fail. For other drivers it calls Open with
// that endpoint alone.
type EndpointChecker interface {
	// CheckEndpoint returns nil if the node at one of the setup's endpoints is a healthy
	// member of the cluster, and otherwise the cause. It is called concurrently, and
	// returns when ctx ends.
	CheckEndpoint(ctx context.Context, setup Setup, endpoint string) error
}
