package executor

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// fakeNetwork records its calls.
type fakeNetwork struct {
	*world
	hosts   []host.Host
	closing func() error
}

func (w *world) makeNetwork(ctx context.Context, names []string) (Network, error) {
	n := &fakeNetwork{world: w}
	for _, name := range names {
		n.hosts = append(n.hosts, host.NewLocal(host.About{Name: name, Here: true}))
	}
	if err := w.call(ctx, "make %v", names); err != nil {
		return nil, err
	}
	n.closing = w.opened("network")
	return n, nil
}

func (n *fakeNetwork) Hosts() []host.Host { return n.hosts }

func (n *fakeNetwork) Close() error { return n.closing() }

func (n *fakeNetwork) Cut(ctx context.Context, directions ...network.Way) error {
	return n.call(ctx, "cut %v", directions)
}

func (n *fakeNetwork) Heal(ctx context.Context, directions ...network.Way) error {
	return n.call(ctx, "heal %v", directions)
}

func (n *fakeNetwork) Shape(ctx context.Context, s network.Shape, directions ...network.Way) error {
	return n.call(ctx, "delay by %v %v", s.Delay, directions)
}

// A run gets an emulated network only if its faults need one.
func TestPartitionImpliesEmulatedNetwork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = timed
		deploy := w.Deploy
		w.Deploy = func(ctx context.Context, d node.Deployment) (Cluster, error) {
			_ = w.call(ctx, "nodes on %d hosts", len(d.Hosts))
			return deploy(ctx, d)
		}
		plan := plantest.Plan(t, func(s *experiment.Spec) {
			s.Workloads = []experiment.Workload{{Definition: plantest.WithFaults(t, "{do: partition, to: leader, from: clients, way: out, at: 1s, for: 2s}")}}
		})
		if _, err := w.Execute(t.Context(), plan); err != nil {
			t.Fatal(err)
		}
		expect(t, "calls", w.asked("make", "on", "nodes on", "cut", "heal", "await", "close"),
			"make [network-1 network-2 network-3 network-4], on network-4, nodes on 3 hosts, cut [{0 3}], heal [{0 3}], await node-1, close cluster 1, close plugin a, close network")
		run := w.runs[0]
		expect(t, "faults", told(run.faults), "1s to 3s partition node-1")
		expect(t, "detail", run.faults[0].Target+": "+run.faults[0].Detail, "leader:clients:out: from node-1 to client")
	})
}

func TestDistances(t *testing.T) {
	w := newWorld(t)
	plan := plantest.Plan(t, func(s *experiment.Spec) { s.Setups[0].Distance = []time.Duration{0, 3 * time.Millisecond} })
	if _, err := w.Execute(t.Context(), plan); err != nil {
		t.Fatal(err)
	}
	expect(t, "delays", w.asked("delay"), "delay by 1.5ms [{0 1} {0 2} {1 0} {1 2} {2 0} {2 1}]")
	expect(t, "cost", w.asked("measure"), "measure a network")
	for _, run := range w.runs {
		expect(t, "warnings", fmt.Sprint(run.Warnings), "[the network is emulated: a round trip takes 27.0 µs without delay, and emulation adds 133 µs beyond the requested RTT]")
	}
	names := map[string]bool{}
	for _, run := range plan.Runs {
		names[run.Distance+" "+run.NodeHosts[0]+": "+run.String()] = true
	}
	if len(names) != 2 || !names["0s network: a, 3 nodes, 1 thread, distance 0s"] || !names["3ms network: a, 3 nodes, 1 thread, distance 3ms"] {
		t.Errorf("%v", names)
	}
}
