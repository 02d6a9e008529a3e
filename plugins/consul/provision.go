package consul

import (
	"context"
	"encoding/json"

	"golang.org/x/mod/semver"

	"github.com/benchctl/benchctl/core/driver"
)

// firstWithGRPCTLS is the first Consul version that has the grpc_tls port setting. Earlier
// versions reject a configuration that contains this setting.
const firstWithGRPCTLS = "v1.14.0"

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
		addSettings(&nodes[i], setup)
		if len(setup.Profile) > 0 {
			nodes[i].Profile.Pprof = api + "/debug/pprof"
		}
	}
	return nodes, nil
}
