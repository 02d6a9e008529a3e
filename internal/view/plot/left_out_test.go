package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestAComparisonNamesTheStoresThatItLacks(t *testing.T) {
	var records []comparisontest.Record
	for i, store := range []string{"consul", "etcd", "zookeeper"} {
		records = append(records, comparisontest.Record{Run: int64(i + 1), Store: store, Nodes: 3, Threads: 1, Op: "set", Ops: 10, Throughput: 10})
	}
	l := comparisontest.Workload(t, records)
	for _, r := range l.Runs {
		r.UID = r.Store
	}
	for drawn, want := range map[string][]string{"etcd zookeeper": {"Consul"}, "consul etcd zookeeper": nil, "etcd": nil, "": nil} {
		f := chart.Figure{Provenance: chart.Provenance{Runs: strings.Fields(drawn)}}
		LeftOutNote(&f, &comparison.Comparison{Workloads: []*comparison.Workload{l.Workload}})
		if !slices.Equal(f.Provenance.LeftOut, want) || strings.Contains(f.Subtitle, "Consul") != (want != nil) {
			t.Errorf("a chart of %q lacks %q, and has the subtitle %q", drawn, f.Provenance.LeftOut, f.Subtitle)
		}
		redrawn := chart.Figure{Provenance: f.Provenance}
		LeftOutNote(&redrawn, &comparison.Comparison{})
		if redrawn.Subtitle != f.Subtitle {
			t.Errorf("%q is redrawn as %q", f.Subtitle, redrawn.Subtitle)
		}
	}
}
