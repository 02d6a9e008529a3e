package executor

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// wired is an emulated network whose hosts run no agents.
type wired struct{ *network.Network }

func (w wired) Hosts() []host.Host { return make([]host.Host, len(w.Network.Hosts)) }
func (w wired) Close() error       { w.Network.Close(); return nil }

// wire creates a network for the given number of nodes and a load generator.
func wire(t *testing.T, nodes int) *links {
	t.Helper()
	testenv.Need(t, testenv.Namespaces, func() error { return network.Check(t.Context(), "") })
	n, err := network.Start(t.Context(), network.Options{Hosts: make([]network.HostOptions, nodes+1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	return &links{Network: wired{n}}
}

// send sends datagrams over every link and returns the kernel's traffic counters for them.
func send(t *testing.T, l *links, datagrams int) map[network.Way]network.Traffic {
	t.Helper()
	n := l.Network.(wired).Network
	before, err := n.Traffic(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for from, on := range n.Hosts {
		for to, other := range n.Hosts {
			if from == to {
				continue
			}
			c, err := on.Dial(t.Context(), "udp", other.Address.String()+":9")
			if err != nil {
				t.Fatal(err)
			}
			for range datagrams {
				_, _ = c.Write([]byte("x")) // nothing listens, so the write may fail
			}
			c.Close()
		}
	}
	after, err := n.Traffic(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for direction, count := range after {
		count.Sent.Frames -= before[direction].Sent.Frames
		count.Delivered.Frames -= before[direction].Delivered.Frames
		after[direction] = count
	}
	return after
}

// silent lists the link directions on which nothing was delivered. In the list, "c" stands
// for the load generator.
func silent(l *links, traffic map[network.Way]network.Traffic) string {
	var directions []string
	for from := range l.load() + 1 {
		for to := range l.load() + 1 {
			if count := traffic[network.Way{From: from, To: to}]; count.Sent.Frames > 0 && count.Delivered.Frames == 0 {
				directions = append(directions, strings.ReplaceAll(fmt.Sprintf("%d%d", from+1, to+1), fmt.Sprint(l.load()+1), "c"))
			}
		}
	}
	return strings.Join(directions, " ")
}

// TestPartitions checks partitions against the kernel's traffic counters.
func TestPartitions(t *testing.T) {
	l := wire(t, 3)
	for name, c := range map[string]struct {
		fault load.PlannedFault
		nodes []int
		want  string
	}{
		"one node from all":          {load.PlannedFault{To: "1"}, []int{0}, "12 13 1c 21 31 c1"},
		"a leader from followers":    {load.PlannedFault{To: load.ToLeader, From: load.FromNodes}, []int{1}, "12 21 23 32"},
		"clients from a node":        {load.PlannedFault{To: load.ToAny, From: load.FromClients}, []int{2}, "3c c3"},
		"two nodes from the rest":    {load.PlannedFault{To: load.ToMajority}, []int{0, 1}, "13 1c 23 2c 31 32 c1 c2"},
		"one that hears nothing":     {load.PlannedFault{To: "1", Way: load.In}, []int{0}, "21 31 c1"},
		"one that is not heard":      {load.PlannedFault{To: "1", From: load.FromNodes, Way: load.Out}, []int{0}, "12 13"},
		"all from each other":        {load.PlannedFault{To: load.ToAll, From: load.FromNodes}, []int{0, 1, 2}, "12 13 21 23 31 32"},
		"all, and from clients, too": {load.PlannedFault{To: load.ToAll}, []int{0, 1, 2}, "12 13 1c 21 23 2c 31 32 3c c1 c2 c3"},
	} {
		f := &linkFault{directions: node.FaultSidesOf(c.fault, c.nodes, 3).Directions()}
		if err := l.begin(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		if got := silent(l, send(t, l, 1)); got != c.want {
			t.Errorf("%s: nothing came through on %s, want %s", name, got, c.want)
		}
		if err := l.end(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		if got := silent(l, send(t, l, 1)); got != "" {
			t.Errorf("%s: when it is over nothing comes through on %s", name, got)
		}
	}
}

// TestOverlappingFaultsOnOneLink combines two faults and removes them one at a time.
func TestOverlappingFaultsOnOneLink(t *testing.T) {
	l := wire(t, 2)
	l.distance = 2 * time.Hour
	all := func(do func(context.Context, *linkFault) error, f *linkFault) {
		t.Helper()
		if err := do(t.Context(), f); err != nil {
			t.Fatal(err)
		}
	}
	first, second := &linkFault{directions: network.Between([]int{0}, []int{1})}, &linkFault{directions: network.Ways([]int{0}, []int{1, 2})}
	all(l.begin, first)
	all(l.begin, second)
	all(l.end, first)
	if got := silent(l, send(t, l, 1)); got != "12 1c" {
		t.Errorf("nothing comes through on %s", got)
	}
	all(l.end, second)
	slow := &linkFault{directions: first.directions, shape: network.Shape{Delay: time.Hour}}
	lossy := &linkFault{directions: second.directions, shape: network.Shape{Loss: 0.5, Rate: 1e6}}
	narrow := &linkFault{directions: second.directions, shape: network.Shape{Loss: 0.5, Rate: 2e6}}
	all(l.begin, slow)
	all(l.begin, lossy)
	all(l.begin, narrow)
	for direction, want := range map[network.Way]network.Shape{
		{From: 0, To: 1}: {Delay: 2 * time.Hour, Loss: 0.75, Rate: 1e6}, // includes one hour of base delay
		{From: 1, To: 0}: {Delay: 2 * time.Hour},
		{From: 0, To: 2}: {Loss: 0.75, Rate: 1e6},
		{From: 2, To: 0}: {},
	} {
		if got, cut := l.state(direction); got != want || cut {
			t.Errorf("%v is %+v, want %+v", direction, got, want)
		}
	}
	traffic := send(t, l, 200)
	if held := traffic[network.Way{From: 1, To: 0}]; held.Underway.Frames < 200 || held.Delivered.Frames > 0 {
		t.Errorf("of what is slow: %+v", held)
	}
	if lost := traffic[network.Way{From: 0, To: 2}]; lost.Lost().Frames == 0 || lost.Delivered.Frames == 0 {
		t.Errorf("of what is lossy: %+v", lost)
	}
	all(l.end, slow)
	all(l.end, lossy)
	all(l.end, narrow)
	if got, _ := l.state(network.Way{From: 0, To: 2}); got != (network.Shape{}) {
		t.Errorf("%+v is left", got)
	}
}
