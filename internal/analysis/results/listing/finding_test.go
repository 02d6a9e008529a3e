package listing

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAListedFindingSaysIfItIsNotLikeForLike(t *testing.T) {
	for _, durability := range []driver.Durability{driver.DurableFsync, driver.DurableMemory} {
		setups := []comparisontest.Record{{Store: "a", Nodes: 3, Threads: 8}, {Store: "b", Nodes: 3, Threads: 8, Durability: durability}}
		w := summarized(t, setups)
		brief := findingOf(w).brief
		if !strings.Contains(brief, "×") || strings.Contains(brief, comparison.Unlike.String()) != (durability == driver.DurableMemory) {
			t.Errorf("with %s: %s", durability, brief)
		}
		w = summarized(t, append(setups, comparisontest.Record{Store: "c", Nodes: 3, Threads: 8}))
		brief = findingOf(w).brief
		if strings.HasSuffix(brief, comparison.Unlike.String()+": b)") != (durability == driver.DurableMemory) {
			t.Errorf("beside two stores that are alike, with %s: %s", durability, brief)
		}
	}
}

func summarized(t *testing.T, setups []comparisontest.Record) *concluded.Workload {
	t.Helper()
	c := comparisontest.Compare(t, comparisontest.PairedRounds(1, setups))
	c.Summarize(nil, nil)
	return c.Workloads[0]
}
