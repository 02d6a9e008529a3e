package executor

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// endpointTimeout bounds the wait for an endpoint that is down.
const endpointTimeout = 3 * time.Second

// remoteAddress returns the host and port of an endpoint, or "" if it has none or is on the loopback interface.
func remoteAddress(endpoint string) string {
	address := experiment.Address(endpoint)
	name, port, _ := net.SplitHostPort(address) // the port is empty after an error
	isUnixSocket := strings.HasPrefix(endpoint, "unix") && strings.Contains(endpoint, "://")
	if port == "" || isUnixSocket || net.ParseIP(name).IsLoopback() {
		return ""
	}
	return address
}

// distanceToEndpoints returns the round-trip time from the furthest load generator to its nearest
// endpoint of an existing cluster, or 0. It is called once the load has closed its connections, so that
// the probe stays within the number that the run was allowed.
func (r *running) distanceToEndpoints(ctx context.Context) (distance time.Duration) {
	if r.execution.executor.RoundTrip == nil || len(r.run.Endpoints) == 0 {
		return 0
	}
	for _, generator := range r.placedGenerators() {
		distance = max(distance, r.nearestEndpoint(ctx, generator.on))
	}
	return distance
}

// nearestEndpoint returns the round-trip time to the endpoint whose probe ends first, or 0.
func (r *running) nearestEndpoint(ctx context.Context, from host.Host) (nearest time.Duration) {
	addresses := moreslices.Map(r.run.Endpoints, remoteAddress)
	if slices.Contains(addresses, "") {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, endpointTimeout)
	defer cancel()
	var probes sync.WaitGroup
	var first sync.Once
	for _, address := range addresses {
		probes.Go(func() {
			took, err := r.execution.executor.RoundTrip(from, ctx, address)
			if err == nil {
				first.Do(func() { nearest = took })
				cancel()
			}
		})
	}
	probes.Wait()
	return nearest
}
