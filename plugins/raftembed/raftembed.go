// Package raftembed is the driver for a key-value store that was written for benchctl on
// hashicorp/raft. It stands for a typical Go service that embeds Raft. A cluster has one,
// three, five or seven nodes, which each have a durable log and communicate over TCP. By
// default all nodes run in the plugin's process. With placement=processes, each node is a
// separate process of the plugin binary that clients reach over TCP, like etcd and
// ZooKeeper.
package raftembed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// version is the version of both the driver and the store. Raise it with every change that affects
// the store's speed, so that results from before and after the change are not pooled.
const version = "0.2.0"

// The values of the "placement" option.
const (
	embedded  = "embedded"
	processes = "processes"
)

// Driver returns the raftembed driver.
func Driver() driver.Driver { return &raftembed{} }

type raftembed struct{ inside raftstore.Nodes }

func (*raftembed) Info() driver.Info {
	return driver.Info{
		Name:         "raftembed",
		Version:      version,
		StoreVersion: "raftembed " + version + " (hashicorp/raft 1.8.0)",
		Summary:      "a key-value store on hashicorp/raft, embedded or as processes",
		Options: []driver.Option{
			{
				Name:    "placement",
				Type:    driver.String,
				Default: embedded,
				Allowed: []string{embedded, processes},
				Help:    "where nodes run: in the plugin's process, or each in a separate process",
			},
			{Name: "sync", Type: driver.Bool, Default: "true", Help: "fsync the log before a write is acknowledged"},
			{Name: "heartbeat", Type: driver.Duration, Default: "500ms", Help: "how long a follower waits for the leader before it starts an election"},
			{Name: "election", Type: driver.Duration, Default: "500ms", Help: "how long a candidate waits before it starts another election"},
			{Name: "snapshot-threshold", Type: driver.Int, Default: "100000", Help: "number of log entries between snapshots"},
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "5s",
				Help:    "ephemeral keys expire this long after their client's last keep-alive",
			},
		},
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "a put command"},

		TypicalWarmUp: 9 * time.Second,
	}
}

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,
	SequentialKeys: driver.BuiltIn,
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.ByDriver,
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Linearizable,
}

func (*raftembed) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Features: features}
	err := cmp.Or(setup.CheckEndpoints(7000), setup.CheckQuorum("raftembed"), setup.CheckReads("raftembed", driver.Linearizable, driver.Sequential))
	if err != nil {
		return g, err
	}
	switch {
	case setup.Duration("heartbeat") < 10*time.Millisecond || setup.Duration("election") < setup.Duration("heartbeat"):
		return g, errors.New("raftembed.heartbeat should be at least 10ms, and raftembed.election at least raftembed.heartbeat")
	case setup.Int("snapshot-threshold") < 1:
		return g, errors.New("raftembed.snapshot-threshold should be at least 1")
	case setup.Duration(driver.OptionSessionTimeout) < time.Second:
		return g, errors.New("raftembed.session-timeout should be at least 1s")
	}
	for _, endpoint := range setup.Endpoints {
		if strings.Contains(endpoint, "://") { // a URL may contain a password
			return g, errors.New("an endpoint has a scheme: raftembed takes host:port")
		}
	}
	if !setup.External && setup.Nodes > 1 {
		g.FailureDetection = "heartbeat timeout " + setup.Duration("heartbeat").String()
		g.FailureDetectionOption = "heartbeat"
		g.FailureTimeout = setup.Duration("heartbeat")
	}
	if !setup.Bool("sync") {
		g.Durability = driver.DurableMemory
	} else if setup.External {
		client := raftstore.Client{Endpoints: setup.Endpoints, Timeout: driver.AskWithin}
		switch syncs, err := client.Syncs(ctx); {
		case err != nil:
			g.Durability = driver.NotKnown
			g.Notes = append(g.Notes, fmt.Sprintf("cannot determine whether the nodes fsync their logs: %v", err))
		case !syncs:
			g.Durability = driver.DurableMemory
		}
	}
	if separate(setup) {
		g.Connections = 1
	} else {
		g.Notes = append(g.Notes, "nodes and load generator share one process; writes reach the leader by a function call, without a network")
	}
	return g, nil
}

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

func (d *raftembed) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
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
		d.inside.Provision(configs)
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

func (d *raftembed) StartNode(_ context.Context, name string) error { return d.inside.Start(name) }
func (d *raftembed) StopNode(_ context.Context, name string) error  { return d.inside.Stop(name) }
func (d *raftembed) KillNode(_ context.Context, name string) error  { return d.inside.Kill(name) }

// Open waits until a leader has applied all entries of earlier terms.
func (d *raftembed) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	client := raftstore.Client{
		Nodes: &d.inside, Timeout: setup.Timeout, Wrap: rawsocket.Wrap,
		SessionTimeout: setup.Duration(driver.OptionSessionTimeout), Local: setup.Reads == driver.Sequential,
	}
	if separate(setup) {
		client.Endpoints = setup.Endpoints
	}
	err := client.Ready(ctx)
	if failed, ok := errors.AsType[*raftstore.Error](err); ok && failed.Class == raftstore.Malformed {
		return nil, fmt.Errorf("raftembed at %s: %w", strings.Join(setup.Endpoints, ", "), driver.Refused(err))
	}
	if err != nil {
		return nil, fmt.Errorf("no raftembed leader is ready at %s: %w: check that a majority of the nodes is running",
			strings.Join(setup.Endpoints, ", "), err)
	}
	return &store{client, setup}, nil
}

type store struct {
	client raftstore.Client
	setup  driver.Setup
}

func (s *store) Session(_ context.Context, thread int) (driver.Session, error) {
	return &session{s.client.Session(thread)}, nil
}

func (s *store) Close() error { return nil }
