// Package kine is the driver for kine, which serves the part of etcd's API that Kubernetes
// uses from an SQL database. A deployed store is one kine process on SQLite or PostgreSQL.
package kine

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "kine"
	driverVersion = "0.1.0"

	optionBackend  = "backend"
	optionSync     = "sync"
	optionPostgres = "postgres"

	backendSQLite   = "sqlite"
	backendPostgres = "postgres"

	// largestValue is kine's limit of 2 MiB per request, minus space for the other fields.
	largestValue = 2<<20 - 2<<10

	// sqliteEndpoint has kine's default parameters, except for the synchronous mode.
	sqliteEndpoint = "sqlite://state.db?_journal_mode=WAL&_busy_timeout=30000&_txlock=immediate&_stmt_cache_size=20&cache=shared&_synchronous="
)

// Driver returns the kine driver.
func Driver() driver.Driver { return kine{} }

type kine struct{}

func (kine) SharesConnections() {}

func (kine) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "kine, the etcd replacement of k3s and k0s, on SQLite or PostgreSQL",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "kine server to deploy, as a path or a name on PATH; empty: kine"},
			{
				Name:    optionBackend,
				Type:    driver.String,
				Default: backendSQLite,
				Allowed: []string{backendSQLite, backendPostgres},
				Help:    "database to deploy with kine",
			},
			{
				Name:    optionSync,
				Type:    driver.Bool,
				Default: "true",
				Help:    "fsync the database's log before a write is acknowledged; on SQLite, kine's own default is false",
			},
			{Name: optionPostgres, Type: driver.Program, Help: "PostgreSQL server to deploy; empty: postgres on PATH, or the newest in " + debianPostgres},
			sharedconn.Option(""),
		}, tlsOptions()...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "Range plus Txn"},
		MaxNodes: 1,
	}
}

// tlsOptions returns the options for existing servers. kine has no users or passwords.
func tlsOptions() []driver.Option {
	return slices.DeleteFunc(driver.ExternalOptions(name), func(o driver.Option) bool { return o.Name == "credentials" })
}

var features = driver.Features{
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Linearizable,
}

func (kine) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.NotKnown, HeldBy: driver.NotKnown, Reads: driver.Linearizable, Connections: 1, LargestValue: largestValue,
		Notes:         []string{"set, put and delete take two requests: a read and a conditional write"},
		ClientLibrary: clientlibrary.Name("clientv3", "go.etcd.io/etcd/client/v3"),
		Features:      features,
	}
	_, err := setup.TLS()
	err = cmp.Or(err, checkSchemes(setup), setup.CheckEndpoints(2379), sharedconn.Declare(&g, setup, name))
	if err != nil || setup.External {
		return g, err
	}
	if setup.Nodes != 1 {
		return g, fmt.Errorf("kine runs on 1 node, not %d: it leaves replication to its database", setup.Nodes)
	}
	g.Durability, g.HeldBy = driver.DurableFsync, driver.Majority
	switch postgres, sync := setup.Option(optionBackend) == backendPostgres, setup.Bool(optionSync); {
	case postgres:
		if !sync {
			g.Durability, g.Window = driver.DurableInterval, asynchronousCommitWindow
		}
		if _, err := findPostgres(setup); err != nil && serverbinary.NeededHere(setup) {
			return g, err
		}
	case sync:
		g.Notes = append(g.Notes, "SQLite fsyncs every commit, which kine does not do by default (kine.sync=false)")
	default:
		g.Durability = driver.DurableMemory // SQLite syncs its log only at checkpoints
	}
	if serverbinary.NeededHere(setup) {
		_, err = server(setup)
	}
	return g, err
}

func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if scheme, _, ok := strings.Cut(endpoint, "://"); ok && !slices.Contains([]string{"http", "https", "unix", "unixs"}, scheme) {
			return fmt.Errorf("endpoint %s has the scheme %s: write kine's listen address as host:port, "+
				"optionally after http:// or https://, or as unix://PATH",
				endpoint, scheme)
		}
	}
	return nil
}

// server returns the kine binary to deploy.
func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "install it from https://github.com/k3s-io/kine/releases", "kine")
}

// output runs a kine binary with one flag, and returns its standard output.
func output(ctx context.Context, binary, flag string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	command := exec.CommandContext(ctx, binary, flag)
	command.WaitDelay = time.Second // a child process may keep the output pipe open
	printed, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", binary, flag, err)
	}
	return string(printed), nil
}

// versionOf runs a kine binary to get its version, such as 0.17.6. The server's API
// reports only the etcd version that it emulates.
func versionOf(ctx context.Context, binary string) (string, error) {
	printed, err := output(ctx, binary, "--version")
	if err != nil {
		return "", err
	}
	rest, ok := strings.CutPrefix(printed, "kine version ")
	if !ok {
		return "", fmt.Errorf("%s --version did not print a kine version: set the option kine.binary to a kine binary", binary)
	}
	version, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	return strings.TrimPrefix(version, "v"), nil
}

// Indexes of a node's ports in driver.Place.
const (
	portClient = iota
	portPostgres
)

func (kine) Ports(_ context.Context, setup driver.Setup) (int, error) {
	ports := 1
	if servesMetrics(setup) {
		ports++
	}
	if setup.Option(optionBackend) == backendPostgres {
		ports++
	}
	return ports, nil
}

// CheckProfile rejects mutex and block profiles, which kine never turns on.
func (kine) CheckProfile(setup driver.Setup) error {
	return setup.CheckProfileKinds(name, driver.ProfileCPU, driver.ProfileHeap)
}

// Provision describes the only node. By default kine would serve clients and metrics on
// all interfaces.
func (kine) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	binary, err := server(setup)
	if err != nil {
		return nil, err
	}
	version, err := versionOf(ctx, binary)
	if err != nil {
		return nil, err
	}
	compaction, err := compactionFlags(ctx, setup, binary, version)
	if err != nil {
		return nil, err
	}
	address := places[0].Address(portClient)
	metrics := "0" // turns the port off
	if servesMetrics(setup) {
		metrics = metricsAddress(places[0])
	}
	node := driver.Node{
		Name:     driver.NodeName(0),
		Endpoint: address,
		Command:  append([]string{binary, "--listen-address", address, "--metrics-bind-address", metrics}, compaction...),
		Ready:    driver.Probe{Address: "grpc://" + address},
	}
	if len(setup.Profile) > 0 {
		node.Command = append(node.Command, "--metrics-enable-profiling")
		node.Profile.Pprof = "http://" + metrics + "/debug/pprof"
	}
	switch {
	case setup.Option(optionBackend) == backendPostgres:
		err = addPostgres(&node, setup, places[0])
	case setup.Bool(optionSync):
		node.Command = append(node.Command, "--endpoint", sqliteEndpoint+"FULL")
	default:
		node.Command = append(node.Command, "--endpoint", sqliteEndpoint+"NORMAL")
	}
	return []driver.Node{node}, err
}
