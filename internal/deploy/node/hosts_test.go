package node

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/model/record"
)

// other returns an agent-backed host on a loopback address, and a function that cuts the
// connection to the agent.
func other(t *testing.T, name, address string) (h host.Host, cut func()) {
	t.Helper()
	near, far := net.Pipe()
	programs, ended := t.TempDir(), make(chan struct{})
	go func() {
		defer close(ended)
		if err := agent.Serve(context.Background(), far, host.About{Address: address}, programs); err != nil {
			t.Error(err)
		}
	}()
	h, err := agent.Connect(t.Context(), name, near)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		h.Close()
		<-ended
	})
	return h, func() { far.Close() }
}

func TestNodesOnSeveralHosts(t *testing.T) {
	n1, _ := other(t, "n1", "127.0.0.2")
	n2, cut := other(t, "n2", "127.0.0.3")
	own := &host.Program{Name: "/a/plugin/of/old", Path: os.Args[0]}
	on := func(d *Deployment) { d.Hosts, d.Own = []host.Host{n1, n2}, own }
	c, seen, err := deploy(t, 3, func(_ driver.Setup, places []driver.Place) []driver.Node {
		var nodes []driver.Node
		for i, at := range places {
			n := nodeOf(driver.NodeName(i), server(t, "", at, 0), at)
			n.Command = []string{own.Name} // this path does not exist, so the binary must be uploaded
			n.Files = map[string]string{"conf/x": "content"}
			nodes = append(nodes, n)
		}
		return nodes
	}, on)
	if err != nil {
		t.Fatal(err)
	}
	for i, address := range []string{"127.0.0.2:", "127.0.0.3:", "127.0.0.2:"} {
		m := c.nodes[i]
		if !strings.HasPrefix(m.Endpoint, address) {
			t.Errorf("node %d is at %s", i+1, m.Endpoint)
		}
		if content, err := os.ReadFile(filepath.Join(m.place.Dir, "conf", "x")); string(content) != "content" {
			t.Errorf("file: %q, %v", content, err)
		}
	}
	covered, _, _ := sampled(t, c, time.Now(), func() { time.Sleep(50 * time.Millisecond) })
	if covered["node-1"] <= 0 || covered["node-2"] <= 0 || covered[record.ClientNode] <= 0 {
		t.Errorf("sampled: %v", covered)
	}
	if err := c.KillNode(t.Context(), "node-2"); err != nil {
		t.Error(err)
	}
	if err := c.StartNode(t.Context(), "node-2"); err != nil {
		t.Error(err)
	}
	if err := syscall.Kill(c.processes()["node-1"].pid, syscall.SIGKILL); err != nil {
		t.Error(err)
	}
	seen.wait(t, "node-exited node-1")
	cut()
	seen.wait(t, "node-exited node-2")
	if lost := c.Lost(t.Context()); strings.Join(lost, " ") != "node-1 node-2" {
		t.Errorf("lost: %v", lost)
	}
	if err := c.Close(false); err != nil { // the lost host has already cleaned up
		t.Error(err)
	}
}

func TestMutuallyUnreachableHosts(t *testing.T) {
	hosts := []host.Host{host.NewLocal(host.About{Name: "n1", Address: "127.0.0.2"}), host.NewLocal(host.About{Name: "n2", Address: "203.0.113.7"})}
	for want, of := range map[string][]host.Host{
		"the nodes on n1 would listen on 127.0.0.2, which the nodes on n2 cannot reach":                        hosts,
		"203.0.113.7 is not an address of this host: choose one that the other hosts can reach from 127.0.0.1": hosts[1:],
	} {
		_, _, err := deploy(t, 1, nil, func(d *Deployment) { d.Hosts = of })
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

// Errors name the host or the placement that causes them.
func TestHostsWithMissingRequirements(t *testing.T) {
	n1, _ := other(t, "n1", "127.0.0.2")
	on := func(d *Deployment) { d.Hosts, d.Inside = []host.Host{n1}, &insider{} }
	for want, node := range map[string]driver.Node{
		"start node a: host n1: /nowhere/java not found: install it on that host, under the same path": {Command: []string{"/nowhere/java"}},
		"node a runs inside the plugin on this machine":                                                {},
		"node a has endpoint 127.0.0.1:7, but was placed on 127.0.0.2":                                 {Command: []string{"x"}, Endpoint: "127.0.0.1:7"},
	} {
		_, _, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
			node.Name = "a"
			if node.Endpoint == "" {
				node.Endpoint = places[0].Address(0)
			}
			return []driver.Node{node}
		}, on)
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}
