package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestMetricOptionReplacesPrimaryMetrics(t *testing.T) {
	for kind, records := range map[string][]comparisontest.Record{"answers": costed(), "boxplot": costed(), "history": nightly(30, 20, 12)} {
		f := mustMake(t, kind, records, Options{Metric: "error-rate,p99.9"})
		labelled := func(label string, unit chart.Unit) func(chart.Panel) bool {
			return func(p chart.Panel) bool {
				return strings.Contains(strings.ToLower(p.YLabel+p.Column), label) && (p.Y.Unit == unit || p.Row == ratioRow)
			}
		}
		others := moreslices.Filter(f.Panels, func(p chart.Panel) bool { return !labelled("error rate", chart.Share)(p) })
		if len(others) == len(f.Panels) || len(slices.DeleteFunc(others, labelled("p99.9 latency", chart.Time))) > 0 {
			t.Errorf("%s: panels %+v", kind, f.Panels)
		}
		if got := OptionsOf(f.Provenance).Metric; got != "error-rate,p99.9" {
			t.Errorf("%s: the provenance has the metrics %q", kind, got)
		}
	}
	if f := mustMake(t, "answers", costed(), Options{Metric: "cpu,memory"}); f.Panels[0].Set != "cpu" || f.Panels[len(f.Panels)-1].Set != "memory" {
		t.Errorf("%q has %d panels", f.Title, len(f.Panels))
	}
	for _, list := range []string{"p98", "outage"} {
		if _, err := made(t, "answers", costed(), Options{Metric: list}); err == nil {
			t.Errorf("%s was drawn", list)
		}
	}
}

func TestOtherKindsDrawARequestedMetric(t *testing.T) {
	for name, c := range map[string]struct {
		kind, metric, label string
		records             []testRecord
	}{
		"replication":            {"replication", "p90", "p90 latency", records()},
		"replication of a cost":  {"replication", "cpu", "CPU time per operation", costed()},
		"replication per thread": {"replication", "throughput-per-thread", "per second and thread", records()},
		"hardware":               {"hardware", "throughput-per-thread", "per second and thread", onTwoDisks()},
		"latency of a matrix":    {"latency", "p90", "p90 latency", records()},
		"latency of one load":    {"latency", "p90", "p90 latency", costed()},
		"tradeoff":               {"tradeoff", "p90", "p90 latency", records()},
		"cost":                   {"cost", "written", "Bytes written per operation", costed()},
		"cost of another metric": {"cost", "p90", "p90 latency", costed()},
		"total throughput":       {"throughput", "throughput", "per second", costed()},
	} {
		t.Run(name, func(t *testing.T) {
			f := mustMake(t, c.kind, c.records, Options{Metric: c.metric})
			isOther := func(p chart.Panel) bool { return !strings.HasSuffix(joinWords(p.Title, p.YLabel), c.label) }
			if len(f.Panels) == 0 || slices.ContainsFunc(f.Panels, isOther) {
				t.Errorf("want only panels of %s: %+v", c.label, f.Panels)
			}
			kind, _ := Find(c.kind)
			if !slices.Contains(kind.Flags, "metric") {
				t.Error("the kind does not take the flag")
			}
		})
	}
	_, err := made(t, "tradeoff", records(), Options{Metric: "cpu"})
	if err == nil {
		t.Error("a tradeoff has CPU time as its latency")
	}
}

func TestThroughputIsTheTotalUnlessTheWorkloadAsks(t *testing.T) {
	const total, perThread = "per second", "per second and thread"
	for name, c := range map[string]struct {
		answers, metric string
		stores          []string
		want            string
	}{
		"declared total":      {"answers: {figures: [throughput, p99]},", "", []string{"etcd"}, total},
		"declared per thread": {"answers: {figures: [throughput-per-thread]},", "", []string{"etcd", "zookeeper"}, perThread},
		"two stores":          {"", "", []string{"etcd", "zookeeper"}, total},
		"one store":           {"", "", []string{"etcd"}, total},
		"one store, declared": {"answers: {figures: [throughput-per-thread]},", "", []string{"etcd"}, perThread},
		"requested":           {"", "throughput-per-thread", []string{"etcd", "zookeeper"}, perThread},
	} {
		t.Run(name, func(t *testing.T) {
			some := only(costed(), func(r testRecord) bool { return r.Op == "set" && slices.Contains(c.stores, r.Store) })
			for i := range some {
				some[i].Workload = "mine"
				some[i].Definition = `{name: mine, version: 1, summary: s, source: t, keys: {space: shared, count: 10, choose: uniform}, values: {size: 10},` +
					c.answers + `phases: [{name: set, mix: {set: 1}, for: 1s}]}`
			}
			f := mustMake(t, "throughput", some, Options{Metric: c.metric})
			if len(f.Panels) != 1 || !strings.HasSuffix(f.Panels[0].Title, c.want) {
				t.Errorf("want %s: %+v", c.want, f.Panels)
			}
			recorded := OptionsOf(f.Provenance).Metric
			if recorded != map[string]string{total: "throughput", perThread: "throughput-per-thread"}[c.want] {
				t.Errorf("the provenance has the metric %q", recorded)
			}
		})
	}
}
