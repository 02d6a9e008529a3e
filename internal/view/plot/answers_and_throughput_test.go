package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// defined returns a workload definition that ends with the given phases and further fields.
func defined(phases string) string {
	return `{name: load, version: 1, summary: s, source: t, keys: {space: shared, count: 10, choose: uniform}, values: {size: 10}, phases: [` + phases + "}"
}

// loads are workload definitions with different primary metrics.
var loads = map[string]string{
	"closed":     defined("{name: load, mix: {get: 1, set: 1}, for: 1s}]"),
	"open":       defined("{name: load, mix: {get: 1, set: 1}, rate: 100, for: 1s}]"),
	"search":     defined("{name: load, mix: {set: 1}, rate: 100, rate-to: 900, for: 1s, until: p99 < 9ms}]"),
	"watchers":   defined("{name: load, mix: {set: 1}, rate: 100, for: 1s, watchers: 5}]"),
	"expiry":     defined("{name: load, mix: {expire: 1}, ops: 1}]"),
	"throughput": defined("{name: load, mix: {get: 1, set: 1}, for: 1s}], answers: {figures: [throughput, p99], ops: [get]}"),
	"per thread": defined("{name: load, mix: {set: 1}, rate: 100, for: 1s, watchers: 5}], answers: {figures: [throughput-per-thread, max]}"),
}

// recordsOf returns six runs of a workload for each of two stores and three rates. `ops`
// is the operation count of each run.
func recordsOf(load string, rate float64, ops int64, of ...string) []testRecord {
	var out []testRecord
	for s, store := range []string{"etcd", "zookeeper"} {
		for value := range 3 {
			for repeat := range 6 {
				for o, op := range of {
					spread := 1 + 0.02*float64(repeat-3)
					latency := time.Duration(float64(time.Millisecond) * float64(1+s+o) * float64(1+value*value) * spread)
					r := testRecord{
						Run: int64(100*s + 10*value + repeat + 1), Started: time.Date(2026, 1, 2+repeat, 0, 0, 0, 0, time.UTC),
						Store: store, Nodes: 3, Threads: 10, Workload: "load", Definition: loads[load], Params: map[string]string{"rate": fmt.Sprint(500 * (value + 1))},
						Reads: "linearizable", Durability: "fsync", Connections: 1, Phase: "load", Op: op, Ops: ops, Throughput: rate * float64(value+1) / float64(len(of)),
						P50: latency, P90: 2 * latency, P99: 5 * latency, P999: 20 * latency, Max: 100 * latency,
					}
					if rate > 0 {
						r.Offered = record.Offered{Rate: rate * float64(value+1)}
					}
					if load == "search" {
						r.Offered.Bound = record.BoundKept
						if value == 1 {
							r.Offered.Bound = record.BoundBroken
						}
					}
					out = append(out, r)
				}
			}
		}
	}
	return out
}

// sweepOfRates returns a rate sweep in which one operation has too few samples for a p99 at the
// lowest rate.
func sweepOfRates(t *testing.T) chart.Figure {
	t.Helper()
	records := recordsOf("open", 500, 2000, "get", "set")
	for i, r := range records {
		if r.Op == "set" && r.Params["rate"] == "1000" && r.Store == "etcd" {
			records[i].Ops = 99
		}
	}
	f, err := sweepOf(t, records, "")
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestSweepShowsPrimaryMetrics(t *testing.T) {
	cases := map[string]struct {
		ops    []string
		labels string
	}{
		"closed":     {[]string{"get", "set"}, "Writes and linearizable reads per second; Writes, p99 latency; Linearizable reads, p99 latency"},
		"open":       {[]string{"get", "set"}, "Writes, p50 latency; Linearizable reads, p50 latency; Writes, p99 latency; Linearizable reads, p99 latency; Writes and linearizable reads per second"},
		"search":     {[]string{"set"}, "Writes, highest sustainable requests/s; Writes, p50 latency; Writes, p99 latency; Writes, p99.9 latency"},
		"watchers":   {[]string{"set", "watch"}, "Writes, p99 latency; Watch, p99 latency; Writes, p50 latency; Watch, p50 latency; Writes per second"},
		"expiry":     {[]string{"expire"}, "Expire, p50 latency; Expire, maximum latency"},
		"throughput": {[]string{"get", "set"}, "Linearizable reads, p99 latency; Writes and linearizable reads per second"},
		"per thread": {[]string{"set", "watch"}, "Writes, maximum latency; Watch, maximum latency; Writes per second and thread"},
	}
	for load := range loads {
		c, ok := cases[load]
		if !ok {
			t.Errorf("%s is not tried", load)
		}
		f, err := sweepOf(t, recordsOf(load, 500, 2000, c.ops...), "")
		if err != nil {
			t.Errorf("%s: %v", load, err)
			continue
		}
		got := strings.Join(headingsOf(f), "; ")
		if got != c.labels || len(f.Missing) > 0 {
			t.Errorf("%s: got %s, missing %q; want %s", load, got, f.Missing, c.labels)
		}
	}
}

func TestFailedRateSearchIsNotPlotted(t *testing.T) {
	f, err := sweepOf(t, recordsOf("search", 500, 2000, "set"), "")
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range estimatesOf(f.Panels[0]) {
		if line[0].Value != 500 || line[1].N != 0 || line[2].Value != 1500 {
			t.Errorf("line %d: %+v", i, line)
		}
	}
}

// A chart must list the metrics that it omits because of too few samples.
func TestMissingMetricsAreListedInCaption(t *testing.T) {
	rare := func(load string, ops int64, of ...string) []testRecord {
		records := recordsOf(load, 500, 2000, of...)
		for i, r := range records {
			if r.Op == of[0] {
				records[i].Ops = ops
			}
		}
		return records
	}
	failed := recordsOf("open", 500, 0, "set")
	cases := map[string]struct {
		kind    string
		records []testRecord
		panels  int
		missing []string
	}{
		"latency":                  {"latency", rare("open", 50, "set", "get"), 2, []string{"p99 of set, p99.9 of set: too few samples in some runs"}},
		"latency of failures":      {"latency", rare("open", 0, "set", "get"), 1, []string{"p50 of set, p90 of set, p99 of set, p99.9 of set, max of set: no operation succeeded in any run", "There is no result for etcd for set; there is no result for ZooKeeper for set."}},
		"answers":                  {"answers", rare("open", 50, "set"), 2, []string{"p99 of set, p99.9 of set: too few samples in some runs"}},
		"answers of one operation": {"answers", rare("open", 500, "set", "get"), 6, []string{"p99.9 of set: too few samples in some runs"}},
		"answers of failures":      {"answers", failed, 1, []string{"p50 of set, p99 of set, p99.9 of set: no operation succeeded in any run"}},
		"sweep":                    {"sweep", rare("closed", 50, "set", "get"), 2, []string{"p99 of set: too few samples in some runs"}},
		"sweep of answers":         {"sweep", rare("open", 50, "set", "get"), 4, []string{"p99 of set: too few samples in some runs"}},
		"sweep of watch alone":     {"sweep", recordsOf("closed", 500, 50, "watch"), 0, []string{"p99 of watch: too few samples in some runs", "throughput of load: no selected operation was executed in any run"}},
	}
	for name, c := range cases {
		f := figureOf(t, c.kind, c.records)
		if diff := cmp.Diff(c.missing, f.Missing); diff != "" || len(f.Panels) != c.panels {
			t.Errorf("%s: %d panels, want %d; %s", name, len(f.Panels), c.panels, diff)
		}
		if i := slices.IndexFunc(f.Panels, empty); i >= 0 {
			t.Errorf("%s: panel %d is empty", name, i)
		}
	}
}

func empty(p chart.Panel) bool {
	var estimates chart.Estimates
	switch m := p.Marks[0].(type) {
	case chart.Lines:
		estimates = m.Estimates
	case chart.Bars:
		estimates = m.Estimates
	}
	for _, values := range estimates {
		for _, e := range values {
			if e.N > 0 {
				return false
			}
		}
	}
	return true
}

func TestTheFooterStatesHowLatencyIsMeasured(t *testing.T) {
	const request, due = "from request to reply", "from intended start to reply"
	const told, gone = "from write acknowledgement to watch event", "from session loss until its key is deleted"
	cases := map[string]struct {
		syntheticLoad string
		rate          float64
		ops           []string
		want          string
	}{
		"closed loop":            {"closed", 0, []string{"get", "set"}, request},
		"open loop":              {"open", 500, []string{"get", "set"}, due},
		"declared answers":       {"per thread", 500, []string{"set"}, due},
		"watch alone":            {"watchers", 500, []string{"watch"}, told},
		"watch in a closed loop": {"closed", 0, []string{"set", "watch"}, request + ", for watch " + told},
		"watch in an open loop":  {"watchers", 500, []string{"set", "watch"}, due + ", for watch " + told},
		"expiry":                 {"expiry", 0, []string{"expire"}, gone},
		"expiry of some":         {"expiry", 0, []string{"expire", "open-session"}, request + ", for expire " + gone},
	}
	for name, c := range cases {
		w := comparisontest.Workload(t, recordsOf(c.syntheticLoad, c.rate, 2000, c.ops...))
		if got := measuredFrom(w, w.Parts); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
		f := figureOf(t, "latency", recordsOf(c.syntheticLoad, c.rate, 2000, c.ops...))
		if strings.Contains(methodOf(f), c.want+".") == (c.want == request) {
			t.Errorf("%s: %q", name, f.SlideFooter)
		}
	}
}
