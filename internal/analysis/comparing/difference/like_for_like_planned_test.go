package difference_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/workload"
)

// drawGuarantees mostly returns the same guarantees, so that many plans are like for like.
func drawGuarantees(t *rapid.T) driver.Guarantees {
	g := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: driver.Linearizable, Connections: 1}
	switch rapid.IntRange(0, 15).Draw(t, "deviation") {
	case 11:
		g.Durability = driver.DurableMemory
	case 12:
		g.Durability = driver.NotKnown
	case 13:
		g.HeldBy = driver.Primary
	case 14:
		g.Reads = driver.Sequential
	case 15:
		g.Connections = 0
	}
	return g
}

func TestPlanWarnsExactlyWhenTheResultIsNotLikeForLike(t *testing.T) {
	lawtest.Check(t, 150, func(rt *rapid.T) {
		op := rapid.SampledFrom([]string{"get", "create"}).Draw(rt, "op")
		source := fmt.Sprintf(`{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 1},
  phases: [{name: fill, warmup: true, mix: {create: 1}, for: 1s}, {name: load, mix: {%s: 1}, for: 1s}]}`, op)
		definition, err := workload.Parse("w", []byte(source))
		if err != nil {
			t.Fatal(err)
		}
		bound, _, err := definition.Bind(nil)
		if err != nil {
			t.Fatal(err)
		}
		stores := []string{"a", "b", "c"}[:rapid.IntRange(1, 3).Draw(rt, "stores")]
		sizes := rapid.SampledFrom([][]int{{1}, {3}, {1, 3}}).Draw(rt, "nodes")
		threadCounts := rapid.SampledFrom([][]int{{1}, {1, 8}}).Draw(rt, "threads")
		var planned []difference.PlannedRun
		var records []comparisontest.Record
		for _, store := range stores {
			for _, nodes := range sizes {
				setup := driver.Setup{Nodes: nodes, Reads: driver.Linearizable}
				g := drawGuarantees(rt).Of(setup)
				for _, threads := range threadCounts {
					declared := comparison.DeclaredSetup{Setup: setup, Guarantees: g}
					planned = append(planned, difference.PlannedRun{DeclaredSetup: declared, Store: store, Threads: threads, Definition: definition, Load: bound})
					records = append(records, comparisontest.Record{
						Run: int64(len(planned)), Store: store, Nodes: nodes, Threads: threads, Definition: source,
						Reads: setup.Reads, Promised: g.Reads, Durability: g.Durability, HeldBy: g.HeldBy, Connections: g.Connections,
						Phase: "load", Op: op, Ops: 1000, Throughput: 1000,
					})
				}
			}
		}
		c, err := concluded.OfRead(reader.Of(comparisontest.Measured(t, records)))
		if err != nil {
			t.Fatal(err)
		}
		result, foreseen := c.Workloads[0].Summarize(), difference.ForeseeComparability(planned)
		fair := result.LikeForLike()
		if fair != (foreseen.Obstacle == "") || fair != (foreseen.Outsiders == 0) || !strings.Contains(result.Guarantees, foreseen.Obstacle) {
			rt.Fatalf("the plan foresees %+v, but the result says %q", foreseen, result.Guarantees)
		}
	})
}
