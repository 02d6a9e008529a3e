package summary_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAStoreWithTwoVariantsIsComparedWithTheOthers(t *testing.T) {
	version := func(r *comparisontest.Record, value string) { r.StoreVersion = value }
	option := func(r *comparisontest.Record, value string) { r.Options = map[string]string{"sync": value} }
	label := func(r *comparisontest.Record, value string) { r.Labels = map[string]string{"build": value} }
	for _, c := range []struct {
		name   string
		set    func(*comparisontest.Record, string)
		values [4]string // of etcd, etcd, zookeeper and consul
		sides  int
	}{
		{"distinct versions", version, [4]string{"3.4", "3.6", "3.8", "1.20"}, 4},
		{"unknown versions", version, [4]string{"3.4", "3.6", "", ""}, 4},
		{"equal versions", version, [4]string{"3.4", "3.6", "1.0", "1.0"}, 4},
		{"a version that all have", version, [4]string{"3.4", "3.6", "3.4", "3.4"}, 4},
		{"an option", option, [4]string{"a", "b", "", ""}, 4},
		{"a label", label, [4]string{"a", "b", "", ""}, 4},
		{"an option that all have", option, [4]string{"b", "a", "a", "a"}, 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			var records []comparisontest.Record
			for repeat := range 6 {
				for i, store := range []string{"etcd", "etcd", "zookeeper", "consul"} {
					r := comparisontest.Record{Run: int64(len(records) + 1), Experiment: 1, Repeat: repeat, Store: store, Nodes: 3, Threads: 10, Phase: "set", Op: "set", Ops: 10_000}
					r.Throughput = []float64{6000, 9000, 4000, 2000}[i] + float64(repeat*37%100)
					c.set(&r, c.values[i])
					records = append(records, r)
				}
			}
			s := comparisontest.Workload(t, records).Summarize()
			if len(s.Differences.Sides) != c.sides || strings.Contains(s.Text(), "no result for etcd") || !strings.Contains(s.Headline, "etcd") {
				t.Errorf("%d sides, want %d: %s", len(s.Differences.Sides), c.sides, s.Text())
			}
		})
	}
}
