package comparison_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAContradictedGuaranteeIsNotKnown(t *testing.T) {
	for kind, want := range map[*warning.Kind]driver.Guarantees{
		warning.DurabilityContradicted:  {Durability: driver.NotKnown, HeldBy: driver.Majority},
		warning.ReplicationContradicted: {Durability: driver.DurableFsync, HeldBy: driver.NotKnown},
	} {
		w := record.Warning{Code: kind.Code, Severity: kind.Severity, Scope: kind.Scope, Message: "m", Text: "m"}
		c := comparisontest.Compare(t, []comparisontest.Record{
			{Run: 1, Store: "honest", Nodes: 3, Threads: 1, Phase: "set", Op: "set", Ops: 100, Throughput: 100},
			{Run: 2, Store: "wrapped", Nodes: 3, Threads: 1, Phase: "set", Op: "set", Ops: 100, Throughput: 100, Warnings: []string{w.Text}, WarningDetails: []record.Warning{w}},
		})
		if len(c.Workloads[0].Runs) != 2 {
			t.Fatalf("%d runs", len(c.Workloads[0].Runs))
		}
		for _, r := range c.Workloads[0].Runs {
			g := r.Guarantees
			if r.Store == "honest" && !g.Known() || r.Store == "wrapped" && (g.Durability != want.Durability || g.HeldBy != want.HeldBy) {
				t.Errorf("%s: %s has the guarantees %s", kind.Code, r.Store, g)
			}
		}
		if !slices.ContainsFunc(c.Workloads[0].Caveats, func(c comparison.Caveat) bool { return c.Code == warning.UnequalGuarantees.Code }) {
			t.Errorf("%s: the guarantees count as equal", kind.Code)
		}
	}
}
