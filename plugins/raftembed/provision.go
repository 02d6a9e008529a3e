package raftembed

import (
	"context"
	"fmt"
	"os"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// portMetrics is the index of the metrics port among a node's ports, if the node has a
// metrics port.
const portMetrics = 3

// separate reports whether the nodes are reached over TCP.
func separate(setup driver.Setup) bool {
	return setup.External || setup.Option("placement") == processes
}

func (*raftembed) Ports(_ context.Context, setup driver.Setup) (int, error) {
	if servesMetrics(setup) {
		return portMetrics + 1 + pprofserver.Ports(setup), nil
	}
	if separate(setup) {
		return 3 + pprofserver.Ports(setup), nil
	}
	return 2, nil
}

func (r *raftembed) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	var peers []raftstore.Peer
	for i, place := range places {
		p := raftstore.Peer{Name: driver.NodeName(i), Raft: place.Address(0)}
		if separate(setup) {
			p.Client = place.Address(1)
		}
		peers = append(peers, p)
	}
	role := func(place driver.Place) string {
		if separate(setup) {
			return place.Address(2) // after the client port
		}
		return place.Address(1)
	}
	leads := func(place driver.Place) driver.Probe {
		return driver.Probe{Address: role(place), Expect: raftstore.Leads}
	}
	var nodes []driver.Node
	if !separate(setup) {
		var configs []raftstore.Config
		for i, p := range peers {
			configs = append(configs, raftstore.Config{
				Peer: p, Peers: peers, Dir: places[i].Dir, Role: role(places[i]), Sync: setup.Bool("sync"),
				Heartbeat: setup.Duration("heartbeat"), Election: setup.Duration("election"),
				SnapshotThreshold: setup.Int("snapshot-threshold"), OwnLog: true,
			})
			nodes = append(nodes, driver.Node{Name: p.Name, Endpoint: p.Raft, Ready: driver.Probe{Address: p.Raft}, Leads: leads(places[i])})
		}
		r.inside.Provision(configs)
		return nodes, nil
	}
	binary, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the plugin's own binary: %w", err)
	}
	for i, p := range peers {
		command := []string{
			binary, "node", "-name", p.Name, "-dir", "data", "-peers", formatPeers(peers), "-role", role(places[i]),
			"-sync=" + setup.Option("sync"), "-heartbeat", setup.Option("heartbeat"), "-election", setup.Option("election"),
			"-snapshot-threshold", setup.Option("snapshot-threshold"), "-with-parent",
		}
		if servesMetrics(setup) {
			command = append(command, "-metrics", places[i].Address(portMetrics))
		}
		nodes = append(nodes, driver.Node{
			Name:     p.Name,
			Endpoint: p.Client,
			Command:  command,
			Ready:    driver.Probe{Address: p.Client},
			Leads:    leads(places[i]),
			Data:     "data",
		})
		pprofserver.Enable(&nodes[i], setup, places[i])
	}
	return nodes, nil
}

func (r *raftembed) StartNode(_ context.Context, name string) error { return r.inside.Start(name) }

func (r *raftembed) StopNode(_ context.Context, name string) error { return r.inside.Stop(name) }

func (r *raftembed) KillNode(_ context.Context, name string) error { return r.inside.Kill(name) }
