package executor

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/plan/safety"
)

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
	var addresses []string
	for _, endpoint := range r.run.Endpoints {
		addresses = append(addresses, safety.RemoteAddress(endpoint))
	}
	if slices.Contains(addresses, "") {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, safety.EndpointTimeout)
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
