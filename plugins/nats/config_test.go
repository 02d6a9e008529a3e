package nats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/conf"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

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
			"config.jetstream=false", "config.jetstream.sync=2m", "config.JetStream.sync_interval=2m", "config.jetstream.storedir=x",
			"config.cluster.routes=x", "config.leaf.port=1", "config.include=x", "config.jetstream..x=1", "storage=disk",
			"config.jetstream.limits={include:x}",
		},
		true: {"config.debug=true", "storage=memory", "storage=file"},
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
		"storage=file":                             func(g driver.Guarantees) bool { return g.Durability == driver.DurableFsync },
		"storage=memory":                           func(g driver.Guarantees) bool { return g.Durability == driver.DurableMemory },
		"storage=memory sync-interval=1s":          func(g driver.Guarantees) bool { return g.Durability == driver.DurableMemory && g.Window == 0 },
		"config.max_payload=2MB":                   func(g driver.Guarantees) bool { return g.LargestValue == 2<<20-headerBytes },
		"config.jetstream.limits.batch.max_msgs=5": func(g driver.Guarantees) bool { return g.LargestTransaction == 5 },
	} {
		if g, err := declare(t, false, strings.Fields(options)...); err != nil || !holds(g) {
			t.Errorf("%s: %#v, %v", options, g, err)
		}
	}
}

func TestSettingsReachTheServers(t *testing.T) {
	t.Parallel()
	options := map[string]string{"storage": "memory", "config.max_payload": "2MB"}
	s, session := open(t, drivertest.Deploy(t, Driver(), driver.Setup{Options: options}).Setup)
	if got := session.conn.MaxPayload(); got != 2<<20 {
		t.Errorf("max_payload is %d", got)
	}
	if info, err := s.bucketInfo(t.Context(), session.js); err != nil || info.Config.Storage != jetstream.MemoryStorage {
		t.Errorf("the bucket is %+v, %v", info, err)
	}
}

func TestTheServerReadsValuesAsTheyWereMeant(t *testing.T) {
	const text = `$HOME", sync: "1h\`
	setup := driver.Setup{Nodes: 1, Options: map[string]string{
		"sync-interval": always, "config.ping_interval": "3m", "config.jetstream.max_mem": "1GiB", "config.jetstream.key": text,
	}}
	nodes, err := natsDriver{}.Provision(t.Context(), setup, []driver.Place{{Host: "127.0.0.1", Ports: []int{1, 2, 3}}})
	if err != nil {
		t.Fatal(err)
	}
	var got server.Options
	err = got.ProcessConfigString(nodes[0].Files["nats.conf"])
	if err != nil || !got.SyncAlways || got.PingInterval.Minutes() != 3 || got.JetStreamMaxMemory != 1<<30 || got.JetStreamKey != text {
		t.Errorf("the server misreads %s: %v", nodes[0].Files["nats.conf"], err)
	}
	setup.Options["config.cluster.pool_size"] = "2"
	if checkConfig(setup) == nil {
		t.Error("a single node accepts a setting of the cluster")
	}
}

func TestValuesInTheServersSyntax(t *testing.T) {
	for value, want := range map[string]string{"on": "bool true", "No": "bool false", "only": "string only", "[10ms, 1s]": "[]interface {} [10ms 1s]"} {
		parsed, err := conf.Parse("value: " + literal(value) + "\n")
		if got := fmt.Sprintf("%T %[1]v", parsed["value"]); err != nil || got != want {
			t.Errorf("%s: %s, %v, want %s", value, got, err, want)
		}
	}
}
