package comparison_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAStoreThatRanAloneIsMarkedColdWhenCompared(t *testing.T) {
	const definition = `name: w
version: 1
params: {warmup: {default: 1s, help: its length}}
keys: {space: shared, count: 10}
values: {size: 10}
phases:
  - {name: warm-up, warmup: true, mix: {put: 1}, for: $warmup}
  - {name: writes, mix: {put: 1}, for: 2s}
`
	for name, c := range map[string]struct {
		change func(*comparisontest.Record)
		cold   bool
	}{
		"a short warm-up":            {func(*comparisontest.Record) {}, true},
		"a long warm-up":             {func(r *comparisontest.Record) { r.Params["warmup"] = "20s" }, false},
		"an automatic warm-up":       {func(r *comparisontest.Record) { r.Params["warmup"] = "auto" }, false},
		"an existing cluster":        {func(r *comparisontest.Record) { r.Endpoints = []string{"zk:2181"} }, false},
		"an import":                  {func(r *comparisontest.Record) { r.Imported = true }, false},
		"no other store":             {func(r *comparisontest.Record) { r.Store = "zookeeper" }, false},
		"its experiment has decided": {func(r *comparisontest.Record) { r.Experiment = 1 }, false},
	} {
		t.Run(name, func(t *testing.T) {
			var records []comparisontest.Record
			for i, store := range []string{"etcd", "zookeeper"} {
				r := comparisontest.Record{Run: int64(i + 1), Experiment: int64(i + 1), Store: store, Nodes: 1, Threads: 8, Definition: definition}
				r.Params = map[string]string{"warmup": "1s"}
				r.Phase = "writes"
				r.Op = "put"
				r.Ops = 1000
				r.Throughput = 1000
				c.change(&r)
				records = append(records, r)
			}
			w := comparisontest.Workload(t, records)
			i := slices.IndexFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.ColdStore.Code })
			if (i >= 0) != c.cold {
				t.Fatalf("the caveats are %v", w.Caveats)
			}
			if c.cold && (len(w.Caveats[i].Affects) != 1 || w.Caveats[i].Affects[0].Series != w.Series[1].Name) {
				t.Errorf("the caveat affects %v", w.Caveats[i].Affects)
			}
		})
	}
}
