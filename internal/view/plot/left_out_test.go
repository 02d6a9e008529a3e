package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestAChartWarnsOfTheLaterViolationsThatItOmits(t *testing.T) {
	plan := comparisontest.SimplePlan("a", 1)
	violating := plan.With(func(r *comparisontest.Record) { r.Verified = record.Violated })
	runs := comparisontest.Compare(t, comparisontest.InOrder(plan, violating, plan)).SelectedRuns
	for _, r := range runs {
		r.UID = r.Value("experiment")
	}
	for drawn, want := range map[string]bool{"1": true, "1 3": true, "1 2": false, "2": false, "3": false, "": false} {
		f := chart.Figure{Provenance: chart.Provenance{Runs: strings.Fields(drawn)}}
		WarnOfLaterViolations(&f, runs)
		redrawn := chart.Figure{Provenance: f.Provenance}
		WarnOfLaterViolations(&redrawn, nil)
		if (len(f.RedLine()) > 0) != want || !slices.Equal(f.RedLine(), redrawn.RedLine()) {
			t.Errorf("a chart of the experiments %q has the red line %q, and is redrawn with %q", drawn, f.RedLine(), redrawn.RedLine())
		}
	}
}

func TestAComparisonNamesTheStoresThatItLacks(t *testing.T) {
	var records []comparisontest.Record
	for i, store := range []string{"consul", "etcd", "zookeeper"} {
		records = append(records, comparisontest.Record{Run: int64(i + 1), Store: store, Nodes: 3, Threads: 1, Op: "set", Ops: 10, Throughput: 10})
	}
	w := comparisontest.Workload(t, records)
	for _, r := range w.Runs {
		r.UID = r.Store
	}
	for drawn, want := range map[string][]string{"etcd zookeeper": {"Consul"}, "consul etcd zookeeper": nil, "etcd": nil, "": nil} {
		f := chart.Figure{Provenance: chart.Provenance{Runs: strings.Fields(drawn)}}
		LeftOutNote(&f, &comparison.Comparison{Workloads: []*comparison.Workload{w.Workload}})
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
