package experiment_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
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
	plan, err := experiment.NewPlan(experiment.Spec{
		Terms: experiment.Defaults().Terms, Stores: []string{"a"}, Workloads: []experiment.Workload{{Definition: d}}, Threads: []int{1}, Repeat: 1,
		Setups: []experiment.Setup{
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
		run        experiment.PlannedRun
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
	if lacks := experiment.Lacking(l, plugin, driver.Guarantees{Connections: 1}); len(lacks) != 0 {
		t.Errorf("with a connection for each thread: %v", lacks)
	}
	if lacks := experiment.Lacking(l, plugin, driver.Guarantees{SharedConnections: 3}); len(lacks) != 1 || lacks[0].What != "open-session" {
		t.Errorf("with shared connections: %v", lacks)
	}
}

func TestSetupAcceptsAPluginWithOnlyANativeLock(t *testing.T) {
	plugin := protocol.Description{Name: "a", Capabilities: []driver.Capability{driver.CapabilityNativeLock}, LoadFeatures: load.Features}
	for ref, accepted := range map[string]bool{"lock@2": true, "lock@1": false, "election@2": false} {
		d, err := workloads.Find(ref)
		if err != nil {
			t.Fatal(err)
		}
		spec := experiment.Defaults()
		spec.Stores = []string{"a"}
		spec.Workloads = []experiment.Workload{{Definition: d}}
		plan, err := experiment.NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		_, err = plan.DriverSetup(plugin, plan.Runs[0])
		if (err == nil) != accepted {
			t.Errorf("%s: %v", ref, err)
		}
	}
}

func TestATakeoverNeedsAHolderThatCanDie(t *testing.T) {
	type capabilities = []driver.Capability
	d, err := workloads.Find("lock-takeover@1")
	if err != nil {
		t.Fatal(err)
	}
	spec := experiment.Defaults()
	spec.Stores = []string{"a"}
	spec.Workloads = []experiment.Workload{{Definition: d}}
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	const lock, abandon, silence = driver.CapabilityNativeLock, driver.CapabilityAbandon, driver.CapabilitySilence
	for name, c := range map[string]struct {
		has      capabilities
		features []load.Feature
		names    string // in the refusal
	}{
		"all it needs":  {capabilities{lock, abandon, silence}, load.Features, ""},
		"no silence":    {capabilities{lock, abandon}, load.Features, "a way to silence a session"},
		"no crash":      {capabilities{lock}, load.Features, "a way to crash a session"},
		"no lock":       {capabilities{abandon, silence}, load.Features, "native locks"},
		"an old engine": {capabilities{lock, abandon}, []load.Feature{load.FeatureGroups}, "rebuild"},
	} {
		_, err = plan.DriverSetup(protocol.Description{Name: "a", Capabilities: c.has, LoadFeatures: c.features}, plan.Runs[0])
		if (err == nil) != (c.names == "") || !strings.Contains(fmt.Sprint(err), c.names) {
			t.Errorf("%s: %v, want %q", name, err, c.names)
		}
	}
}

func TestNativeLocksNeedNoRecipe(t *testing.T) {
	type capabilities = []driver.Capability
	const lock, election = driver.CapabilityNativeLock, driver.CapabilityNativeElection
	locker := protocol.Description{Capabilities: capabilities{lock}, LoadFeatures: load.Features}
	elector := protocol.Description{Capabilities: capabilities{election, driver.CapabilityAwait}, LoadFeatures: load.Features}
	both := protocol.Description{Ops: []sample.Op{sample.OpLock}, Capabilities: append(sample.OpLock.Needs(), lock)}
	for name, c := range map[string]struct {
		op     sample.Op
		native []bool // by phase
		plugin protocol.Description
		lacks  capabilities
		names  string // the features and remedies in the refusal
		note   string // a word of the run's note, if the run is accepted
	}{
		"only a native lock":     {sample.OpLock, []bool{true}, locker, nil, "", "native"},
		"only a native election": {sample.OpElection, []bool{true}, elector, nil, "", "native"},
		"the other primitive":    {sample.OpLock, []bool{true}, elector, nil, "locks ephemeral", ""},
		"no election":            {sample.OpElection, []bool{true}, locker, nil, "elections ephemeral waits", ""},
		"one phase with recipe":  {sample.OpLock, []bool{true, false}, locker, nil, "ephemeral waits", ""},
		"withheld":               {sample.OpLock, []bool{true}, locker, capabilities{lock}, "locks setup ephemeral waits", ""},
		"withheld, with recipe":  {sample.OpLock, []bool{true}, both, capabilities{lock}, "", "recipe"},
		"the recipe is withheld": {sample.OpLock, []bool{true}, both, sample.OpLock.Needs(), "", "native"},
	} {
		l := &load.Load{}
		for _, native := range c.native {
			l.Phases = append(l.Phases, load.Phase{Native: native, Mix: []load.Share{{Op: c.op, Weight: 1}}})
		}
		g := driver.Guarantees{Lacks: c.lacks}
		lacks := experiment.Lacking(l, c.plugin, g)
		named := regexp.MustCompile(`locks|elections|ephemeral|waits|setup`).FindAllString(fmt.Sprint(lacks), -1)
		if strings.Join(named, " ") != c.names || (len(lacks) == 0) != (c.names == "") {
			t.Errorf("%s: %v, want %q", name, lacks, c.names)
		}
		notes := experiment.LockNotes(l, c.plugin.Of(g))
		if c.note != "" && (len(notes) != 1 || !strings.Contains(notes[0], c.note)) {
			t.Errorf("%s: the notes are %q, want %q", name, notes, c.note)
		}
	}
}

func TestRefusalQuotesOnlyTheNotesOnWhatIsLacking(t *testing.T) {
	const fix, other = "no watches: grant them", "writes may be lost"
	run := experiment.PlannedRun{
		Load:      &load.Load{Phases: []load.Phase{{Mix: []load.Share{{Op: sample.OpLock, Weight: 1}}}}},
		Endpoints: []string{"a:1"},
	}
	for want, notes := range map[string][]string{fix: {other, fix}, other: {other}} {
		err := run.CheckGuarantees(protocol.Description{}, driver.Guarantees{Lacks: sample.OpLock.Needs(), Notes: notes})
		if !strings.HasSuffix(fmt.Sprint(err), " ("+want+")") {
			t.Errorf("%v, want only the note %q", err, want)
		}
	}
}
