package consul

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/mod/semver"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

const (
	name          = "consul"
	driverVersion = "0.1.0"

	optionMultiplier = "raft-multiplier"

	// maxSteps is the maximum number of operations in a transaction. Each key needs two.
	maxSteps = 64
	// largestRequest is the default of kv_max_value_size and txn_max_req_len.
	largestRequest = 512 << 10

	// minTTL is Consul's default minimum session TTL, and maxTTL its fixed maximum.
	minTTL = 10 * time.Second
	maxTTL = 24 * time.Hour
)

// valueWithin returns the largest value that fits in a request of the given size.
// Transactions encode values as base64 inside JSON.
func valueWithin(request int) int { return request/4*3 - request/32 }

// Driver returns the Consul driver.
func Driver() driver.Driver { return consul{} }

type consul struct{}

func (consul) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "Consul's key-value store, on agents in server mode",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "Consul binary to deploy, as a path or a name on PATH; empty: consul"},
			{
				Name:    optionMultiplier,
				Type:    driver.Int,
				Default: "1",
				Help:    "Consul's raft_multiplier, 1 to 10: the election timeout in seconds; Consul recommends 1 for production and defaults to 5",
			},
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "20s",
				Help:    "ephemeral keys expire this long after their client's last renewal; the Consul session TTL is half of this",
			},
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "PUT /v1/kv"},
	}
}

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,  // sessions with the behavior delete
	SequentialKeys: driver.ByDriver, // a counter key and a retry loop
	Watches:        driver.BuiltIn,  // blocking queries
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.BuiltIn, // acquire and release, although the workloads use benchctl's recipe
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Sequential, // the leader answers without a quorum check
}

func (consul) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Connections: 1,
		LeaseConnections: 1, WatchConnections: 1,
		WatchCoalesces: true, LargestValue: valueWithin(largestRequest), LargestTransaction: maxSteps / 2,
		Features: features,
	}
	err := cmp.Or(
		checkSchemes(setup),
		setup.CheckEndpoints(8500),
		setup.CheckExternal(name),
		setup.CheckQuorum(name),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential, driver.Stale),
	)
	if err != nil {
		return g, err
	}
	const least = 2 * time.Second
	switch timeout := setup.Duration(driver.OptionSessionTimeout); {
	case timeout < least, timeout > 2*maxTTL:
		return g, fmt.Errorf("consul.session-timeout should be at least %v and at most %v", least, 2*maxTTL)
	case setup.Int(optionMultiplier) < 1 || setup.Int(optionMultiplier) > 10:
		return g, errors.New("consul.raft-multiplier should be at least 1 and at most 10")
	}
	if setup.Reads == driver.Sequential {
		g.Notes = append(g.Notes, "the leader serves reads without confirming its leadership, "+
			"so after a failover a session may briefly read older data than it has already seen")
	}
	if setup.External {
		err = inspect(ctx, setup, &g)
		return g, err
	}
	if setup.Nodes > 1 {
		g.FailureDetection = fmt.Sprintf("heartbeat timeout %ds", setup.Int(optionMultiplier))
		g.FailureDetectionOption = optionMultiplier
		g.FailureTimeout = time.Duration(setup.Int(optionMultiplier)) * time.Second
	}
	if serverbinary.NeededHere(setup) {
		_, err = server(setup)
	}
	return g, err
}

func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if scheme, _, ok := strings.Cut(endpoint, "://"); ok && scheme != "http" && scheme != "https" {
			return fmt.Errorf("endpoint %s has the scheme %s: write host:port, optionally after http:// or https://", endpoint, scheme)
		}
	}
	return nil
}

// server returns the Consul binary to deploy.
func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "install it from https://releases.hashicorp.com/consul or conda-forge", "consul")
}

// firstWithGRPCTLS is the first Consul version that has the grpc_tls port setting. Earlier
// versions reject a configuration that contains this setting.
const firstWithGRPCTLS = "v1.14.0"

// versionOf runs a Consul binary to get its version, such as v1.7.3.
func versionOf(ctx context.Context, binary string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	command := exec.CommandContext(ctx, binary, "version")
	command.WaitDelay = time.Second // a child process may keep the output pipe open
	printed, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s version: %w", binary, err)
	}
	version, _, _ := strings.Cut(strings.TrimPrefix(string(printed), "Consul "), "\n")
	if !semver.IsValid(version) {
		return "", fmt.Errorf("%s version did not print a Consul version: set the option consul.binary to a Consul binary", binary)
	}
	return version, nil
}

// Indexes of a node's ports in driver.Place.
const (
	portHTTP = iota
	portServer
	portGossip
	portsPerNode
)

func (consul) Ports(context.Context, driver.Setup) (int, error) { return portsPerNode, nil }

// Provision returns the configuration of each node. The package comment explains the
// settings.
func (consul) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	binary, err := server(setup)
	if err != nil {
		return nil, err
	}
	version, err := versionOf(ctx, binary)
	if err != nil {
		return nil, err
	}
	var gossip []string
	for _, place := range places {
		gossip = append(gossip, place.Address(portGossip))
	}
	var nodes []driver.Node
	for i, place := range places {
		ports := map[string]int{
			"http": place.Ports[portHTTP], "server": place.Ports[portServer], "serf_lan": place.Ports[portGossip],
			"serf_wan": -1, "dns": -1, "grpc": -1,
		}
		if semver.Compare(version, firstWithGRPCTLS) >= 0 {
			ports["grpc_tls"] = -1 // otherwise every node would bind port 8503
		}
		config, err := json.MarshalIndent(map[string]any{
			"server":               true,
			"bootstrap_expect":     len(places),
			"node_name":            driver.NodeName(i),
			"data_dir":             "data",
			"bind_addr":            place.Host,
			"client_addr":          place.Host,
			"ports":                ports,
			"retry_join":           gossip,
			"retry_interval":       "200ms",
			"performance":          map[string]int{"raft_multiplier": setup.Int(optionMultiplier)},
			"autopilot":            map[string]bool{"cleanup_dead_servers": false},
			"session_ttl_min":      min(minTTL, ttl(setup)).String(),
			"limits":               map[string]int{"http_max_conns_per_client": 0},
			"connect":              map[string]bool{"enabled": false},
			"disable_host_node_id": true,
			"disable_update_check": true,
			"enable_debug":         len(setup.Profile) > 0,
			"telemetry":            telemetry(setup),
			"log_level":            "warn",
		}, "", "  ")
		if err != nil {
			return nil, err
		}
		api := "http://" + place.Address(portHTTP)
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: place.Address(portHTTP),
			Command:  []string{binary, "agent", "-config-file=consul.json"},
			Files:    map[string]string{"consul.json": string(config)},
			Ready:    driver.Probe{Address: api + "/v1/status/leader", Expect: ":"}, // the leader's address contains a colon
			Leads:    driver.Probe{Address: api + "/v1/agent/self", Field: "Stats.consul.leader", Expect: "true"},
		})
		if len(setup.Profile) > 0 {
			nodes[i].Profile.Pprof = api + "/debug/pprof"
		}
	}
	return nodes, nil
}
