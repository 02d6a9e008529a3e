package driver

import "context"

// An EndpointChecker is a driver with its own health check for a single endpoint. Before a
// run on an external cluster, benchctl checks each endpoint, and needs the user's consent
// if one fails. By default it calls Open with each endpoint in turn. Implement this interface
// if Open can fail on a single healthy endpoint, such as a read-only replica.
type EndpointChecker interface {
	// CheckEndpoint returns nil if the node at one of the setup's endpoints is a healthy
	// member of the cluster, and otherwise the cause. It is called concurrently, and
	// returns when ctx ends.
	CheckEndpoint(ctx context.Context, setup Setup, endpoint string) error
}
