package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "etcd"
	driverVersion = "0.1.0"
	maxQuota      = 1 << 20 // in GiB; larger than any disk, but does not overflow when converted to bytes

	maxElection = 50 * time.Second

	// requestOverhead is the number of bytes reserved in a request for everything but the
	// value.
	requestOverhead = 1 << 10
)

// Driver returns the etcd driver.
func Driver() driver.Driver { return etcd{} }

type etcd struct{}

func (etcd) SharesConnections() {}

func (etcd) Info() driver.Info {
	return driver.Info{
		Name:         name,
		Version:      driverVersion,
		StoreVersion: "etcd " + version.Version,
		Summary:      "etcd, using the bundled server or another binary",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "etcd server to deploy, as a path or a name on PATH; empty: the bundled server, " + version.Version},
			{Name: "sync", Type: driver.Bool, Default: "true", Help: "fsync the log before a write is acknowledged; false needs etcd 3.4.10 or later"},
			{Name: "heartbeat", Type: driver.Duration, Default: "100ms", Help: "interval between the leader's heartbeats"},
			{
				Name:    "election",
				Type:    driver.Duration,
				Default: "1s",
				Help:    "election timeout: how long a node waits for the leader before it starts an election",
			},
			{Name: "quota", Type: driver.Int, Default: "8", Help: "maximum size of a node's database, in GiB"},
			sharedconn.Option("0"),
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "5s",
				Help:    "lease TTL: ephemeral keys expire this long after their client's last keep-alive",
			},
			{
				Name: optionKeepAlive,
				Type: driver.String,
				Help: "in a sizing's failovers, the interval of clientv3's keep-alive pings (DialKeepAliveTime), such as 10s; " +
					"empty: none, the library's default",
			},
			{Name: optionFlags, Type: driver.String, Help: "any other flag of the deployed servers, such as flag.snapshot-count=1000"},
			clustertls.Option,
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "Put"},

		TypicalWarmUp: 10 * time.Second,
	}
}

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,  // leases
	SequentialKeys: driver.ByDriver, // a counter key and a retry loop
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.BuiltIn, // the Lock service
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Linearizable,
}

func (etcd) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Connections: 1, TLS: clustertls.Enabled(setup)}
	err := cmp.Or(
		setup.CheckEndpoints(2379),
		checkSchemes(setup.Endpoints),
		setup.CheckExternal(name),
		clustertls.Check(name, setup),
		setup.CheckQuorum(name),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential),
	)
	if err != nil {
		return g, err
	}
	switch {
	case setup.Duration("heartbeat") < 10*time.Millisecond || setup.Duration("election") < 5*setup.Duration("heartbeat"):
		return g, errors.New("etcd.heartbeat should be at least 10ms, and etcd.election at least five times etcd.heartbeat")
	case setup.Duration("heartbeat")%time.Millisecond != 0 || setup.Duration("election")%time.Millisecond != 0:
		return g, errors.New("etcd.heartbeat and etcd.election should be whole milliseconds")
	case setup.Duration("election") > maxElection:
		return g, fmt.Errorf("etcd.election should be at most %v, the longest election timeout that etcd accepts", maxElection)
	case setup.Int("quota") < 1 || setup.Int("quota") > maxQuota:
		return g, fmt.Errorf("etcd.quota should be at least 1 and at most %d", maxQuota)
	case setup.Duration(driver.OptionSessionTimeout) < 2*time.Second:
		return g, errors.New("etcd.session-timeout should be at least 2s, the shortest lease that etcd grants")
	}
	g.ClientLibrary = libraryName()
	g.Features = features
	err = cmp.Or(sharedconn.Declare(&g, setup, name), clientlibrary.CheckSetting(setup, name, optionKeepAlive, shortestKeepAlive))
	if err != nil {
		return g, err
	}
	if serverbinary.NeededHere(setup) {
		if _, err := setup.Server(name, "binary", commandServer); err != nil {
			return g, err
		}
	}
	if err := checkFlags(ctx, setup); err != nil {
		return g, err
	}
	var note string
	limits := deployedLimits(setup)
	if setup.External {
		if limits, err = inspect(ctx, setup); err != nil {
			return g, err
		}
		g.Durability, note = externalDurability(ctx, setup)
	} else {
		g.Durability, note = deployedDurability(setup)
		if setup.Nodes > 1 {
			g.FailureDetection = "election timeout " + setup.Duration("election").String()
			g.FailureDetectionOption = "election"
			g.FailureTimeout = setup.Duration("election")
		}
	}
	g.LargestValue = max(1, intSetting(setup, "max-request-bytes", 3<<19)-requestOverhead)
	g.LargestTransaction = intSetting(setup, "max-txn-ops", limits.transaction)
	if limits.lease > leaseSeconds(setup) {
		g.Notes = append(g.Notes, fmt.Sprintf("the servers grant no lease shorter than %ds, so ephemeral keys outlive etcd.session-timeout", limits.lease))
	}
	if note != "" {
		g.Notes = append(g.Notes, note)
	}
	if setup.Reads == driver.Sequential {
		g.Notes = append(g.Notes, "after a failover, a session may read older data than it has already seen")
	}
	return g, nil
}

// deployedDurability returns the durability of servers that benchctl deploys.
func deployedDurability(setup driver.Setup) (durability driver.Durability, note string) {
	if !synced(setup) {
		return driver.DurableMemory, ""
	}
	if setup.Option("binary") == "" || setup.Nodes > 1 {
		return driver.DurableFsync, ""
	}
	version, err := deployedVersion(setup)
	if err != nil {
		return driver.NotKnown, fmt.Sprintf("durability depends on the server version, which could not be determined: %v", err)
	}
	return singleNodeDurability(version)
}

func (etcd) Ports(_ context.Context, setup driver.Setup) (int, error) {
	return 2 + pprofserver.Ports(setup), nil
}

// Provision returns the command line of each node. Apart from the user's flags, it uses
// only flags that all etcd versions accept.
func (etcd) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	command, err := setup.Server(name, "binary", commandServer)
	if err != nil {
		return nil, err
	}
	files, err := clustertls.Files(setup, places)
	if err != nil {
		return nil, err
	}
	scheme, probe := "http://", driver.Files{}
	if clustertls.Enabled(setup) {
		scheme, probe = "https://", clustertls.Probe
	}
	var members []string
	for i, place := range places {
		members = append(members, driver.NodeName(i)+"="+scheme+place.Address(1))
	}
	flags := []string{
		"--initial-cluster", strings.Join(members, ","),
		"--initial-cluster-state", "new",
		"--initial-cluster-token", "benchctl-" + strconv.Itoa(places[0].Ports[1]),
		"--heartbeat-interval", milliseconds(setup.Duration("heartbeat")),
		"--election-timeout", milliseconds(setup.Duration("election")),
		"--quota-backend-bytes", strconv.Itoa(setup.Int("quota") << 30),
		"--logger", "zap", "--log-outputs", "stderr", "--log-level", "warn",
	}
	if !setup.Bool("sync") {
		flags = append(flags, "--unsafe-no-fsync")
	}
	if clustertls.Enabled(setup) {
		for _, side := range []string{"--", "--peer-"} {
			flags = append(flags,
				side+"cert-file", clustertls.Pair,
				side+"key-file", clustertls.Pair,
				side+"trusted-ca-file", clustertls.CA,
				side+"client-cert-auth",
			)
		}
	}
	flags = append(flags, extraFlags(setup)...)
	var nodes []driver.Node
	for i, place := range places {
		client, peer := place.Address(0), place.Address(1)
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: client,
			Command: slices.Concat(command, []string{
				"--name", driver.NodeName(i), "--data-dir", "data",
				"--listen-client-urls", scheme + client, "--advertise-client-urls", scheme + client,
				"--listen-peer-urls", scheme + peer, "--initial-advertise-peer-urls", scheme + peer,
			}, flags),
			Files: maps.Clone(files),
			Ready: driver.Probe{Address: scheme + client + "/health", Field: "health", Expect: "true", TLS: probe},
			Leads: driver.Probe{Address: scheme + client + "/metrics", Expect: "etcd_server_is_leader 1", TLS: probe},
			Data:  "data", Joins: []string{"--initial-cluster-state", "existing"},
		})
		enableProfiles(&nodes[i], setup, place, scheme)
	}
	return nodes, nil
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
