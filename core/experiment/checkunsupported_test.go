package experiment

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/workload"
)

const manyAtOnce = `name: many
version: 1
summary: transactions and others
source: this test
keys: {space: shared, count: 200}
values: {size: 1000}
phases:
  - {name: fill, mix: {create: 1}, fill: true}
  - {name: both, mix: {transaction: 1, set: 1}, keys-per-transaction: 50, ops: 1}
`

func TestRejectsOperationsUnsupportedBySetup(t *testing.T) {
	d, err := workload.Parse("many.yaml", []byte(manyAtOnce))
	if err != nil {
		t.Fatal(err)
	}
	plan, err := NewPlan(Spec{
		Terms: Defaults().Terms, Stores: []string{"a"}, Workloads: []Workload{{Definition: d}}, Threads: []int{1}, Repeat: 1,
		Setups: []Setup{
			{Nodes: []int{3}, Reads: []driver.Consistency{driver.Linearizable}, Options: map[string]map[string][]string{"a": {"sync": {"no"}}}},
			{Nodes: []int{1}, Reads: []driver.Consistency{driver.Linearizable}, Endpoints: map[string][]string{"a": {"h:1"}}},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	deployed, external := plan.Runs[0], plan.Runs[1]
	if len(deployed.Endpoints) > 0 {
		deployed, external = external, deployed
	}
	plugin := protocol.Description{Name: "a", Ops: []sample.Op{sample.OpCreate, sample.OpSet, sample.OpTransaction}, Capabilities: []driver.Capability{driver.CapabilityTransaction}}
	for _, c := range []struct {
		run        Run
		guarantees driver.Guarantees
		want       string
	}{
		{deployed, driver.Guarantees{}, ""},
		{deployed, driver.Guarantees{LargestValue: 62_500, LargestTransaction: 50}, ""},
		{deployed, driver.Guarantees{Lacks: []driver.Capability{driver.CapabilityTransaction}},
			"workload many@1 needs the operation transaction, and a with 3 nodes (sync=no) does not support it; it supports create, set"},
		{external, driver.Guarantees{LargestTransaction: 49},
			"workload many@1 needs the operation transaction with 50 keys, and a at h:1 accepts at most 49"},
		{external, driver.Guarantees{LargestValue: 62_499},
			"workload many@1 needs the operation transaction with 62,500 B of keys and values, and a at h:1 accepts at most 62,499 B"},
		{external, driver.Guarantees{LargestValue: 999},
			"workload many@1 needs the operation create with values of 1,000 B, and a at h:1 accepts at most 999 B"},
	} {
		got := ""
		if err := c.run.CheckGuarantees(plugin, c.guarantees); err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%+v: %q, want %q", c.guarantees, got, c.want)
		}
	}
}

// On a shared connection, open-session would time no connection at all.
func TestOpenSessionNeedsItsOwnConnection(t *testing.T) {
	l := &load.Load{Phases: []load.Phase{{Mix: []load.Share{{Op: sample.OpOpenSession, Weight: 1}}}}}
	plugin := protocol.Description{Ops: sample.Ops(), Capabilities: []driver.Capability{driver.CapabilitySharedConnections}}
	if lacks := Lacking(l, plugin, driver.Guarantees{Connections: 1}); len(lacks) != 0 {
		t.Errorf("with a connection for each thread: %v", lacks)
	}
	if lacks := Lacking(l, plugin, driver.Guarantees{SharedConnections: 3}); len(lacks) != 1 || lacks[0].What != "open-session" {
		t.Errorf("with shared connections: %v", lacks)
	}
}
