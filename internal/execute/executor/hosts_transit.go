package executor

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// measureTransit pings the hosts of a deployed run.
func (r *running) measureTransit(ctx context.Context, p prepared) (monitor.Transit, error) {
	var t monitor.Transit
	var pinging errgroup.Group
	ping := func(on host.Host, into *time.Duration) {
		pinging.Go(func() (err error) {
			*into, err = monitor.OneWayDelay(ctx, on)
			return err
		})
	}
	if g := r.deployment.generator(); g.host != experiment.Local {
		ping(g.on, &t.Generator)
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
		t.Nodes = map[string]time.Duration{}
		for i, name := range r.deployment.cluster.Names() {
			t.Nodes[name] = byHost[i%len(byHost)] // nodes are assigned round-robin
		}
	}
	return t, err
}

// toInject returns the time from the request for a fault until it takes effect.
func toInject(t monitor.Transit, action load.Action, nodes []string) time.Duration {
	if handler := faultHandlers[action]; handler.operator && !handler.takesDown {
		return t.Generator
	}
	return t.ToNodes(nodes)
}

// toUndo returns the time from the request to remove a fault until that takes effect.
func toUndo(t monitor.Transit, action load.Action, nodes []string) time.Duration {
	if faultHandlers[action].takesDown {
		return 3 * t.ToNodes(nodes) // a round trip checks the node's ports first
	}
	return t.ToNodes(nodes)
}

// headStart returns how early the work on a fault must begin for it to take effect on time.
func headStart(t monitor.Transit, stage load.Stage, fault load.Fault, nodes []string) time.Duration {
	early := toInject(t, fault.Do, nodes)
	if looksUpLeader(fault, nodes) {
		early += 4 * t.ToNodes(nodes) // one round trip connects, and one asks
	}
	if stage.Failover {
		early += 2 * t.Generator // a round trip opens the probe
	}
	return early
}

// startClock starts the side's clock for a turn. It waits for a round trip to the load generator,
// whose own clock stands still for that long. Call the returned function when the turn has ended.
func (s *side) startClock() (settle func()) {
	if s.transit.Generator == 0 {
		s.clock.Start()
		return func() {}
	}
	started := make(chan struct{})
	timer := time.AfterFunc(2*s.transit.Generator, func() {
		s.clock.Start()
		close(started)
	})
	return func() {
		if !timer.Stop() {
			<-started
		}
	}
}
