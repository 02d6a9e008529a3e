package plot

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// sweptRecords returns six runs for each of three stores, two node counts, the given thread
// counts and six read fractions.
func sweptRecords(threads ...int) []testRecord {
	var out []testRecord
	run := int64(0)
	for s, store := range []string{"etcd", "raftembed", "zookeeper"} {
		for n, nodes := range []int{1, 3} {
			for _, threads := range threads {
				for _, reads := range []int{0, 20, 40, 60, 80, 100} {
					for repeat := range 6 {
						run++
						spread := 1 + 0.02*float64((7*repeat+reads/20)%6-3)
						set := time.Duration(float64(time.Millisecond) * float64(2+s+3*n) * (1 + float64(threads)/20) * spread)
						get := set / time.Duration(4+3*s)
						share := float64(reads) / 100
						total := float64(threads) / (share*get.Seconds() + (1-share)*set.Seconds())
						r := testRecord{
							Run: run, Started: time.Date(2026, 1, 2+repeat, 0, 0, 0, 0, time.UTC),
							Store: store, Nodes: nodes, Threads: threads, Workload: "read-write",
							Params: map[string]string{"reads": fmt.Sprint(reads), "size": "1024"},
							Reads:  "linearizable", Durability: "fsync", Connections: 1, Phase: "mix", Ops: 1000,
						}
						if reads < 100 {
							r.Op, r.Throughput, r.P99 = "set", (1-share)*total, 5*set
							out = append(out, r)
						}
						if reads > 0 {
							r.Op, r.Throughput, r.P99 = "get", share*total, 3*get
							out = append(out, r)
						}
					}
				}
			}
		}
	}
	return out
}

var params = map[string]comparison.Param{"reads": {Help: "reads in every 100 operations; the others set"}, "size": {Help: "bytes of a value", Unit: workload.UnitBytes}}

func sweepOf(t *testing.T, records []testRecord, over string) (chart.Figure, error) {
	t.Helper()
	w := comparisontest.Workload(t, records)
	w.Params = params
	k, _ := Find("sweep")
	return k.Make(w, Options{Over: over})
}

func sweepOfReads(t *testing.T) chart.Figure {
	t.Helper()
	f, err := sweepOf(t, sweptRecords(10), "")
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// estimatesOf returns the estimates of a panel's lines.
func estimatesOf(p chart.Panel) chart.Estimates { return p.Marks[0].(chart.Lines).Estimates }

func TestSweepSumsThroughputButNotPercentiles(t *testing.T) {
	records := sweptRecords(10)
	f := sweepOfReads(t)
	if len(f.Series) != 6 || f.Series[0].Name() != "etcd, 3 nodes" || f.XLabel != params["reads"].Help {
		t.Errorf("series %v over %q", f.Series, f.XLabel)
	}
	labels := headingsOf(f)
	if want := []string{"Writes and linearizable reads per second", "Writes, p99 latency", "Linearizable reads, p99 latency"}; !slices.Equal(labels, want) {
		t.Fatalf("panels %q", labels)
	}
	of := func(reads, op string, figure func(testRecord) float64) stats.Estimate {
		var perRun []float64
		for _, r := range records {
			if r.Store == "etcd" && r.Nodes == 3 && r.Params["reads"] == reads && r.Op == op {
				perRun = append(perRun, figure(r))
			}
		}
		return stats.Summarize(perRun)
	}
	throughput := func(r testRecord) float64 { return r.Throughput }
	p99 := func(r testRecord) float64 { return float64(r.P99) }
	const series, at40 = 0, 2
	want := of("40", "set", throughput).Value + of("40", "get", throughput).Value // both scale with the same factor
	if got := estimatesOf(f.Panels[0])[series][at40]; math.Abs(got.Value/want-1) > 1e-9 || got.N != 6 {
		t.Errorf("throughput %+v, want %v of 6 runs", got, want)
	}
	if got, want := estimatesOf(f.Panels[1])[series][at40], of("40", "set", p99); got.Value != want.Value {
		t.Errorf("p99 of set %+v, want %+v", got, want)
	}
	if got, want := estimatesOf(f.Panels[2])[series][at40], of("40", "get", p99); got.Value != want.Value {
		t.Errorf("p99 of get %+v, want %+v", got, want)
	}
	if got := estimatesOf(f.Panels[2])[series][0]; got.N != 0 {
		t.Errorf("p99 of get where none was executed: %+v", got)
	}
}

func TestSweepHasAPanelForEachPhase(t *testing.T) {
	r := records() // phases of one operation each
	for i := range r {
		r[i].Phase, r[i].Params = r[i].Op, map[string]string{"size": "1"}
	}
	f, err := sweepOf(t, r, "") // the threads vary
	if err != nil {
		t.Fatal(err)
	}
	labels := headingsOf(f)
	want := []string{"Create requests per second", "Set requests per second", "Delete requests per second", "Create, p99 latency", "Set, p99 latency", "Delete, p99 latency"}
	if !slices.Equal(labels, want) || f.Title != threadsQuestion || f.Series[0].Name() != "etcd, 3 nodes" {
		t.Errorf("%q: panels %q, series %v", f.Title, labels, f.Series)
	}
}

func TestSweepChoosesVaryingKey(t *testing.T) {
	small := func(r testRecord) bool { return r.Nodes == 1 && r.Params["reads"] == "20" }
	only := func(records []testRecord, keep func(testRecord) bool) []testRecord {
		return slices.DeleteFunc(records, func(r testRecord) bool { return !keep(r) })
	}
	noReads := func(r testRecord) bool { return r.Params["reads"] == "20" }
	namesake := sweptRecords(10)
	for i := range namesake {
		namesake[i].Params = map[string]string{"threads": namesake[i].Params["reads"]}
	}
	cases := []struct {
		name    string
		records []testRecord
		over    string
		xLabel  string
		err     string
	}{
		{"a parameter", sweptRecords(10), "", "reads in every 100 operations; the others set", ""},
		{"threads", only(sweptRecords(10, 20), noReads), "", "threads", ""},
		{"nodes, if nothing else", only(sweptRecords(10), noReads), "", "nodes", ""},
		{"chosen", sweptRecords(10, 20), "threads", "threads", ""},
		{"chosen by its key", sweptRecords(10, 20), "param.reads", "reads in every 100 operations; the others set", ""},
		{"a parameter called threads", namesake, "", "threads", ""},
		{"threads beside it", namesake, "threads", "", "cannot plot over threads: it is 10 in all selected runs, and a sweep needs at least two values"},
		{"two", sweptRecords(10, 20), "", "", "the selected runs differ in threads, reads, but the chart can be drawn over only one of them"},
		{"none", only(sweptRecords(10), small), "", "", "nothing was swept: the selected runs all have the same parameters, threads and nodes"},
		{"one value", sweptRecords(10), "size", "", "cannot plot over size: it is 1024 in all selected runs, and a sweep needs at least two values"},
		{"unknown", sweptRecords(10), "colour", "", "cannot plot over colour: the selected runs have no such parameter, only threads, reads, size, nodes"},
	}
	for _, c := range cases {
		f, err := sweepOf(t, c.records, c.over)
		if got := fmt.Sprint(err); f.XLabel != c.xLabel || c.err != "" && got != c.err || c.err == "" && err != nil {
			t.Errorf("%s: %q, %v", c.name, f.XLabel, err)
		}
	}
}

func TestSweepAxisMatchesValueType(t *testing.T) {
	cases := []struct {
		values []string
		unit   workload.Unit
		want   chart.Axis
	}{
		{[]string{"0", "20", "100"}, "", chart.Axis{Places: []float64{0, 20, 100}}},
		{[]string{"1", "10", "100"}, "", chart.Axis{Places: []float64{1, 10, 100}, Log: true}},
		{[]string{"1", "2", "4", "8"}, "", chart.Axis{Places: []float64{1, 2, 4, 8}, Log: true}},
		{[]string{"1", "2", "3", "4"}, "", chart.Axis{Places: []float64{1, 2, 3, 4}}},
		{[]string{"7"}, "", chart.Axis{Places: []float64{7}}},
		{[]string{"1", "10", "10000"}, "", chart.Axis{Places: []float64{1, 10, 10000}, Log: true}},
		{[]string{"0", "10", "10000"}, "", chart.Axis{Places: []float64{0, 10, 10000}}},
		{[]string{"100", "1024"}, workload.UnitBytes, chart.Axis{Places: []float64{100, 1024}, Unit: chart.Bytes}},
		{[]string{"300ms", "1.5s", "2m0s"}, workload.UnitDuration, chart.Axis{Places: []float64{3e8, 1.5e9, 120e9}, Unit: chart.Time, Log: true}},
		{[]string{"1m10s", "1m40s"}, "", chart.Axis{Places: []float64{70e9, 100e9}, Unit: chart.Time}},
	}
	for _, c := range cases {
		if diff := cmp.Diff(&c.want, axisOf(c.values, c.unit)); diff != "" {
			t.Errorf("%v: %s", c.values, diff)
		}
	}
	for _, words := range [][]string{{"uniform", "zipfian"}, {"10", "many"}, {"10", "10s"}, {"1", "inf"}} {
		if axis := axisOf(words, ""); axis != nil {
			t.Errorf("%v: %+v", words, axis)
		}
	}
}

func TestWideThroughputRangeUsesLogScale(t *testing.T) {
	records := sweptRecords(10)
	for i := range records {
		if records[i].Store == "etcd" {
			records[i].Throughput *= 1000
		}
	}
	for log, records := range map[bool][]testRecord{false: sweptRecords(10), true: records} {
		f, err := sweepOf(t, records, "")
		if err != nil {
			t.Fatal(err)
		}
		if p := f.Panels[0]; p.Y.Log != log {
			t.Errorf("logarithmic %v; want %v", p.Y.Log, log)
		}
	}
}
