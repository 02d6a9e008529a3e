package comparison_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestUnknownGuaranteesSetOnlyDifferentStoresApart(t *testing.T) {
	for other, unlike := range map[string]bool{"etcd": false, "zookeeper": true} {
		var records []comparisontest.Record
		for i := range 12 {
			side := i % 2
			records = append(records, comparisontest.Record{
				Run: int64(i + 1), Store: []string{"etcd", other}[side], Labels: map[string]string{"config": []string{"a", "b"}[side]},
				Nodes: 1, Threads: 1, Op: "set", Ops: 100, Throughput: float64(100*(1+side) + i), Durability: driver.NotKnown,
			})
		}
		w := comparisontest.Workload(t, records)
		warned := slices.ContainsFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.UnequalGuarantees.Code })
		if warned != unlike || w.Summarize().LikeForLike() == unlike || !unlike && strings.Contains(w.Summarize().Headline, "not like for like") {
			t.Errorf("etcd and %s: warned is %v, with %q", other, warned, w.Summarize().Headline)
		}
	}
}

func TestOnlyAnInterruptedRunThatWasRepeatedGivesNoWarning(t *testing.T) {
	for name, c := range map[string]struct {
		first  comparisontest.Record
		warned bool
	}{
		"repeated":           {comparisontest.Record{State: record.Interrupted}, false},
		"not repeated":       {comparisontest.Record{State: record.Interrupted, Position: 1}, true},
		"another experiment": {comparisontest.Record{State: record.Interrupted, Experiment: 2}, true},
		"failed":             {comparisontest.Record{State: record.Failed}, true},
		"lost a node":        {comparisontest.Record{State: record.Interrupted, LostNodes: 1}, true},
		"violated":           {comparisontest.Record{State: record.Interrupted, Verified: record.Violated}, true},
	} {
		records := []comparisontest.Record{c.first, {}}
		for i := range records {
			r := &records[i]
			r.Run = int64(i + 1)
			r.Store = "etcd"
			r.Op = "set"
			r.Ops = 100
			r.Throughput = 100
		}
		caveats := comparisontest.Workload(t, records).Caveats
		if slices.ContainsFunc(caveats, func(c comparison.Caveat) bool { return c.Code == warning.RunsIncomplete.Code }) != c.warned {
			t.Errorf("%s: got %v", name, caveats)
		}
	}
}
