package consul

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// declare returns the guarantees of three nodes with options that are written as NAME=VALUE.
func declare(t *testing.T, external bool, options ...string) (driver.Guarantees, error) {
	t.Helper()
	given := map[string]string{}
	for _, option := range options {
		key, value, _ := strings.Cut(option, "=")
		given[key] = value
	}
	filled, err := driver.FillOptions(name, Driver().Info().Options, given)
	if err != nil {
		return driver.Guarantees{}, err
	}
	return Driver().Guarantees(t.Context(), driver.Setup{Nodes: 3, Reads: driver.Sequential, Options: filled, External: external})
}

func TestRefusedSettings(t *testing.T) {
	for external, options := range map[bool][]string{
		false: {
			"config.ports.dns=1", "config.Data_Dir=x", "config.retry_join_wan=x", "config.telemetry.statsd_address=x",
			"config.performance.raft_multiplier=2", "config.consul.raft.election_timeout=1s",
		},
		true: {"config.log_level=info"},
	} {
		for _, option := range options {
			key, _, _ := strings.Cut(option, "=")
			if _, err := declare(t, external, option); err == nil || !strings.Contains(err.Error(), name+"."+key) {
				t.Errorf("%s: got %v, want an error that names it", option, err)
			}
		}
	}
}

func TestSettingsChangeGuarantees(t *testing.T) {
	drivertest.Needs(t, Driver())
	for options, holds := range map[string]func(driver.Guarantees) bool{
		"config.raft_snapshot_threshold=100": func(g driver.Guarantees) bool {
			return g.Durability == driver.DurableFsync
		},
		"config.limits.kv_max_value_size=4096":                                          func(g driver.Guarantees) bool { return g.LargestValue == 2944 },
		"config.limits.txn_max_req_len=1048576":                                         func(g driver.Guarantees) bool { return g.LargestValue == 368<<10 },
		"config.limits.txn_max_req_len=1048576 config.limits.kv_max_value_size=1048576": func(g driver.Guarantees) bool { return g.LargestValue == 736<<10 },
	} {
		if g, err := declare(t, false, strings.Fields(options)...); err != nil || !holds(g) {
			t.Errorf("%s: %#v, %v", options, g, err)
		}
	}
}

func TestSettingsReachTheServers(t *testing.T) {
	drivertest.Needs(t, Driver())
	t.Parallel()
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"config.limits.kv_max_value_size": "4096"}})
	var found agent
	if err := openStore(t, deployed.Setup).get(t.Context(), agentPath, &found); err != nil {
		t.Fatal(err)
	}
	// benchctl's own setting in the same block must survive.
	if got := found.DebugConfig; got.KVMaxValueSize != 4096 || *got.HTTPMaxConnsPerClient != 0 {
		t.Errorf("the agent has %+v", got)
	}
}
