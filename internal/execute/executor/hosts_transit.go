package executor

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// This file keeps the distance between benchctl and its hosts out of a run's times.

// transit holds the one-way delays from benchctl to a run's processes, which are 0 on this machine.
// Each is half a round trip. If the two directions differ, the errors cancel out: every measured
// period begins with a request and ends with a reply.
type transit struct {
	generator time.Duration
	nodes     map[string]time.Duration // only in a run with faults
}

// transitPings is the number of round trips of which the shortest counts.
const transitPings = 3

func oneWayDelay(ctx context.Context, on host.Host) (time.Duration, error) {
	roundTrips := make([]time.Duration, transitPings)
	for i := range roundTrips {
		sent := time.Now()
		err := on.CheckPorts(ctx) // with no ports, this is a ping
		if err != nil {
			return 0, err
		}
		roundTrips[i] = time.Since(sent)
	}
	return slices.Min(roundTrips) / 2, nil
}

// toNodes returns the delay to the nearest of the nodes, which a fault reaches first.
func (t transit) toNodes(names []string) time.Duration {
	if len(names) == 0 {
		return 0
	}
	nearest := t.nodes[names[0]]
	for _, name := range names {
		nearest = min(nearest, t.nodes[name])
	}
	return nearest
}

// measureTransit pings the hosts of a deployed run.
func (r *running) measureTransit(ctx context.Context, p prepared) (transit, error) {
	var t transit
	var pinging errgroup.Group
	ping := func(on host.Host, into *time.Duration) {
		pinging.Go(func() (err error) {
			*into, err = oneWayDelay(ctx, on)
			return err
		})
	}
	if g := r.deployment.generator(); g.host != experiment.Local {
		ping(g.on, &t.generator)
	}
	var byHost []time.Duration
	if r.run.HasFaults() {
		byHost = make([]time.Duration, len(p.site.hosts))
		for i, on := range p.site.hosts {
			ping(on, &byHost[i])
		}
	}
	err := pinging.Wait()
	if len(byHost) > 0 {
		t.nodes = map[string]time.Duration{}
		for i, name := range r.deployment.cluster.Names() {
			t.nodes[name] = byHost[i%len(byHost)] // nodes are assigned round-robin
		}
	}
	return t, err
}

// toInject returns the time from the request for a fault until it takes effect.
func toInject(t transit, action load.Action, nodes []string) time.Duration {
	if handler := faultHandlers[action]; handler.operator && !handler.takesDown {
		return t.generator
	}
	return t.toNodes(nodes)
}

// toUndo returns the time from the request to remove a fault until that takes effect.
func toUndo(t transit, action load.Action, nodes []string) time.Duration {
	if faultHandlers[action].takesDown {
		return 3 * t.toNodes(nodes) // a round trip checks the node's ports first
	}
	return t.toNodes(nodes)
}

// headStart returns how early the work on a fault must begin for it to take effect on time.
func headStart(t transit, stage load.Stage, fault load.PlannedFault, nodes []string) time.Duration {
	early := toInject(t, fault.Do, nodes)
	if looksUpLeader(fault, nodes) {
		early += 4 * t.toNodes(nodes) // one round trip connects, and one asks
	}
	if stage.Failover {
		early += 2 * t.generator // a round trip opens the probe
	}
	return early
}

// startClock starts the side's clock for a turn. It waits for a round trip to the load generator,
// whose own clock stands still for that long. Call the returned function when the turn has ended.
func (s *side) startClock() (settle func()) {
	if s.transit.generator == 0 {
		s.clock.Start()
		return func() {}
	}
	started := make(chan struct{})
	timer := time.AfterFunc(2*s.transit.generator, func() {
		s.clock.Start()
		close(started)
	})
	return func() {
		if !timer.Stop() {
			<-started
		}
	}
}
