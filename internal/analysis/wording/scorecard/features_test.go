package scorecard

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

func runOf(store string, g driver.Guarantees, capabilities ...string) *DeclaredRun {
	return &DeclaredRun{Run: &record.Run{Store: store, Capabilities: capabilities}, Guarantees: &g}
}

// textOf returns a column's text in a row, or "" if there is no such row.
func textOf(runs []*DeclaredRun, row string) string {
	c := ColumnsOf([][]*DeclaredRun{runs})
	for _, p := range slices.Concat(c.Capabilities(), c.ReadConsistency()) {
		if p.Name == row {
			return p.Cells[0].Text
		}
	}
	return ""
}

func TestFeatureCells(t *testing.T) {
	const (
		ephemeral = "create-ephemeral"
		weakened  = "Reads weakened in these runs"
	)
	type g = driver.Guarantees
	builtIn := g{Features: driver.Features{EphemeralKeys: driver.BuiltIn}}
	byDriver := g{Features: driver.Features{EphemeralKeys: driver.ByDriver}}
	lacking := g{Lacks: []driver.Capability{ephemeral}}
	local := g{Reads: driver.Sequential}
	imported := runOf("etcd", local)
	imported.Origin = &record.Origin{}
	for name, c := range map[string]struct {
		runs      []*DeclaredRun
		row, want string
	}{
		"built in":                {[]*DeclaredRun{runOf("a", builtIn, ephemeral)}, "Ephemeral keys", "yes"},
		"by the driver":           {[]*DeclaredRun{runOf("a", byDriver, ephemeral)}, "Ephemeral keys", "built by the driver"},
		"undeclared":              {[]*DeclaredRun{runOf("a", g{}, ephemeral)}, "Ephemeral keys", "supported"},
		"an unknown declaration":  {[]*DeclaredRun{runOf("a", g{Features: driver.Features{EphemeralKeys: "soon"}}, ephemeral)}, "Ephemeral keys", "supported"},
		"declared but missing":    {[]*DeclaredRun{runOf("a", builtIn, "put")}, "Ephemeral keys", "not in this driver"},
		"no list of capabilities": {[]*DeclaredRun{runOf("a", g{})}, "Ephemeral keys", ""},
		"declared later":          {[]*DeclaredRun{runOf("a", g{}, ephemeral), runOf("a", builtIn, ephemeral)}, "Ephemeral keys", "yes"},
		"contradicted":            {[]*DeclaredRun{runOf("a", builtIn, ephemeral), runOf("a", byDriver, ephemeral)}, "Ephemeral keys", "built by the driver"},
		"one setup lacks it":      {[]*DeclaredRun{runOf("zookeeper", lacking, "put"), runOf("zookeeper", g{}, ephemeral)}, "Ephemeral keys", "yes"},
		"all setups lack it":      {[]*DeclaredRun{runOf("zookeeper", lacking, "put")}, "Ephemeral keys", "yes, not in this setup"},
		"lacked and undeclared":   {[]*DeclaredRun{runOf("a", lacking, "put")}, "Ephemeral keys", "not in this setup"},
		"an old run of etcd":      {[]*DeclaredRun{runOf("etcd", g{}, "create-sequential")}, "Sequential keys", "built by the driver"},
		"a declaration prevails":  {[]*DeclaredRun{runOf("etcd", byDriver, ephemeral)}, "Ephemeral keys", "built by the driver"},
		"a lock recipe":           {[]*DeclaredRun{runOf("zookeeper", g{}, "ephemeral-sequential")}, "Locks", "by a client recipe"},
		"only a native lock":      {[]*DeclaredRun{runOf("a", g{Features: driver.Features{Locks: driver.BuiltIn}}, "native-lock")}, "Locks", "yes"},
		"a withheld native lock":  {[]*DeclaredRun{runOf("a", g{Lacks: []driver.Capability{"native-lock"}}, "put")}, "Locks", "not in this setup"},
		"one setup coalesces":     {[]*DeclaredRun{runOf("nats", g{}, "watch"), runOf("nats", g{WatchCoalesces: true}, "watch")}, "Watches", "yes, may skip changes"},
		"strongest reads":         {[]*DeclaredRun{runOf("consul", local)}, "Strongest reads with failover", "linearizable"},
		"default reads":           {[]*DeclaredRun{runOf("consul", local)}, "Default reads with failover", "sequential"},
		"an import":               {[]*DeclaredRun{imported}, "Default reads with failover", ""},
		"weakened":                {[]*DeclaredRun{runOf("etcd", local)}, weakened, "yes, to sequential"},
		"weakened in some runs":   {[]*DeclaredRun{runOf("etcd", local), runOf("etcd", g{Reads: driver.Linearizable})}, weakened, "partly, to sequential"},
		"not weakened":            {[]*DeclaredRun{runOf("zookeeper", local), runOf("nats", local)}, weakened, ""},
		"an unknown default":      {[]*DeclaredRun{runOf("a", local)}, weakened, ""},
	} {
		t.Run(name, func(t *testing.T) {
			for range 2 {
				got := textOf(c.runs, c.row)
				if got != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
				slices.Reverse(c.runs)
			}
		})
	}
}

func TestUnknownReadsAreNotCalledUnweakened(t *testing.T) {
	local := driver.Guarantees{Reads: driver.Sequential}
	rows := ColumnsOf([][]*DeclaredRun{
		{runOf("etcd", local)},
		{runOf("zookeeper", local)},
		{runOf("a", local)},
		{runOf("nats", driver.Guarantees{Reads: driver.NotKnown})},
	}).ReadConsistency()
	var states []State
	for _, cell := range rows[len(rows)-1].Cells {
		states = append(states, cell.State)
	}
	if !slices.Equal(states, []State{Declared, Declared, NotMeasured, NotMeasured}) {
		t.Errorf("the states are %v", states)
	}
}

func TestFeaturesDoNotDependOnTheModesOfARun(t *testing.T) {
	declared := driver.Features{Locks: driver.BuiltIn, StrongestReads: driver.Sequential, DefaultReads: driver.Stale}
	want := map[string]string{
		"Locks":                         "yes, in memory; stored by a recipe",
		"Strongest reads with failover": "sequential",
		"Default reads with failover":   "stale",
	}
	for _, reads := range driver.ReadConsistencies {
		advisory := driver.Guarantees{Features: declared, Reads: reads, NativeLocks: driver.LocksInMemory}
		stored := advisory
		stored.Lacks = []driver.Capability{driver.CapabilityNativeLock}
		for _, run := range []*DeclaredRun{runOf("a", advisory, "ephemeral-sequential", "native-lock"), runOf("a", stored, "ephemeral-sequential")} {
			for row, text := range want {
				got := textOf([]*DeclaredRun{run}, row)
				if got != text {
					t.Errorf("%s reads, without %v: %s is %q, want %q", reads, run.Guarantees.Lacks, row, got, text)
				}
			}
		}
	}
}
