// Package nats is the driver for NATS JetStream's key-value buckets. The plugin bundles a
// server, so nothing else has to be installed. Each node of a deployed cluster runs as a
// separate process.
package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "nats"
	driverVersion = "0.1.0"
	always        = "always" // the sync-interval that fsyncs before every acknowledgement
)

// Driver returns the NATS driver.
func Driver() driver.Driver { return natsDriver{} }

type natsDriver struct{}

func (natsDriver) SharesConnections() {}

func (natsDriver) Info() driver.Info {
	return driver.Info{
		Name:         name,
		Version:      driverVersion,
		StoreVersion: "nats-server " + server.VERSION,
		Summary:      "NATS JetStream's key-value store, using the bundled server or another binary",
		Options: append([]driver.Option{
			{
				Name: "binary",
				Type: driver.Program,
				Help: "nats-server to deploy (2.12 or later), as a path or a name on PATH; empty: the bundled server, " + server.VERSION,
			},
			{
				Name:    "sync-interval",
				Type:    driver.String,
				Default: always,
				Help:    "when servers fsync: always (before each write is acknowledged), or at an interval such as 2m, the NATS default",
			},
			sharedconn.Option(""),
			{
				Name: optionPing,
				Type: driver.String,
				Help: "in a sizing's failovers, the interval of nats.go's pings (PingInterval), such as 2s; empty: 2m, the library's default",
			},
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "a JetStream publish"},
	}
}

var features = driver.Features{
	SequentialKeys: driver.ByDriver, // a counter stream and a second request
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.ByDriver,   // a bucket has none, so the driver sends an atomic batch to its stream
	StrongestReads: driver.Sequential, // the leader answers without a quorum check
	DefaultReads:   driver.Stale,      // any replica answers a direct get
}

func (natsDriver) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := serverGuarantees(ctx, setup)
	g.ClientLibrary = libraryName()
	g.Features = features
	err = cmp.Or(err, sharedconn.Declare(&g, setup, name))
	return g, err
}

// serverGuarantees validates a setup, and returns the guarantees of its servers and streams.
func serverGuarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	err := cmp.Or(
		checkSchemes(setup),
		setup.CheckEndpoints(4222),
		setup.CheckExternal(name),
		checkNodes(setup),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential, driver.Stale),
	)
	if err != nil {
		return driver.Guarantees{}, err
	}
	err = clientlibrary.CheckSetting(setup, name, optionPing, shortestPing)
	if err != nil {
		return driver.Guarantees{}, err
	}
	planned := newLayout(setup)
	g := planned.guarantees(setup, driver.DurableFsync)
	if interval := setup.Option("sync-interval"); interval != always {
		g.Durability = driver.DurableInterval
		if g.Window, err = time.ParseDuration(interval); err != nil || g.Window <= 0 {
			return g, fmt.Errorf("invalid nats.sync-interval %q: want \"always\" or a duration such as 2m", interval)
		}
	}
	if serverbinary.NeededHere(setup) {
		_, err = setup.Server(name, "binary", commandServer)
	}
	if !setup.External {
		return g, err
	}
	found, err := inspect(ctx, setup)
	switch {
	case driver.IsRefused(err):
		return g, err
	case err != nil: // Open waits for the servers, and fails if they stay unreachable
		g = planned.guarantees(setup, driver.NotKnown)
		g.HeldBy, g.Reads = driver.NotKnown, driver.NotKnown
		g.Notes = append(g.Notes, fmt.Sprintf("the bucket's settings are not known: %v", err))
		return g, nil
	}
	return found.guarantees(setup, driver.NotKnown), nil
}

// checkSchemes does not repeat an endpoint in its error, because a URL may contain a password.
func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		scheme, address, schemed := strings.Cut(endpoint, "://")
		if !schemed {
			address = endpoint
		} else if !slices.Contains([]string{"nats", "tls", "ws", "wss"}, scheme) {
			return fmt.Errorf("an endpoint has the scheme %s: write host:port, optionally after nats://, tls://, ws:// or wss://", scheme)
		}
		if at := strings.LastIndex(address, "@"); at >= 0 && strings.Contains(address[:at], ":") {
			return errors.New("an endpoint contains a password: write host:port, and use the option nats.credentials")
		}
	}
	return nil
}

func checkNodes(setup driver.Setup) error {
	if !setup.External && (setup.Nodes > maxReplicas || setup.Nodes%2 == 0) {
		return fmt.Errorf("nats runs on 1, 3 or 5 nodes, not %d: a bucket has at most %d replicas, and an even number adds no fault tolerance",
			setup.Nodes, maxReplicas)
	}
	return nil
}

// commandServer is the plugin subcommand that runs the bundled server.
const commandServer = "nats-server"

// Commands returns the subcommand that runs the bundled server. It takes nats-server's own
// flags.
func (natsDriver) Commands() []driver.Command {
	return []driver.Command{{Name: commandServer, Run: serve}}
}

// Indexes of a node's ports in driver.Place.
const (
	portClients = iota
	portPeers
	portHealth
	portsPerNode
)

func (natsDriver) Ports(_ context.Context, setup driver.Setup) (int, error) {
	return portsPerNode + pprofserver.Ports(setup), nil
}

// Provision returns the configuration of each node.
func (natsDriver) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	command, err := setup.Server(name, "binary", commandServer)
	if err != nil {
		return nil, err
	}
	var routes []string
	for _, place := range places {
		routes = append(routes, strconv.Quote("nats://"+place.Address(portPeers)))
	}
	var nodes []driver.Node
	for i, place := range places {
		config := fmt.Sprintf("server_name: %q\nlisten: %q\nhttp: %q\njetstream {\n  store_dir: \"data\"\n  sync_interval: %q\n}\n",
			driver.NodeName(i), place.Address(portClients), place.Address(portHealth), setup.Option("sync-interval"))
		if len(places) > 1 {
			config += fmt.Sprintf("cluster {\n  name: \"benchctl\"\n  listen: %q\n  routes: [%s]\n}\n", place.Address(portPeers), strings.Join(routes, ", "))
		}
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: place.Address(portClients),
			Command:  append(command[:len(command):len(command)], "--config", "nats.conf"),
			Files:    map[string]string{"nats.conf": config},
			Ready:    driver.Probe{Address: "http://" + place.Address(portHealth) + "/healthz"},
			Leads:    driver.Probe{Address: "http://" + place.Address(portHealth) + "/jsz?accounts=true&streams=true&stream-leader-only=true", Expect: stream},
		})
		enableProfiles(&nodes[i], setup, place)
	}
	return nodes, nil
}
