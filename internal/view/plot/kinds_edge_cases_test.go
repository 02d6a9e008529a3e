package plot

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// made makes a figure of a kind with options.
func made(t *testing.T, kind string, records []testRecord, o Options) (chart.Figure, error) {
	t.Helper()
	k, ok := Find(kind)
	if !ok {
		t.Fatalf("no kind %s", kind)
	}
	return k.Make(comparisontest.Workload(t, records), o)
}

func mustMake(t *testing.T, kind string, records []testRecord, o Options) chart.Figure {
	t.Helper()
	f, err := made(t, kind, records, o)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// only returns the records that satisfy the predicate `keep`.
func only(records []testRecord, keep func(testRecord) bool) []testRecord {
	return moreslices.Filter(records, func(r testRecord) bool { return keep(r) })
}

// costed returns the records of one experiment with resource usage.
func costed() []testRecord {
	all := only(records(), func(r testRecord) bool { return r.Threads == 10 })
	random := rand.New(rand.NewPCG(3, 4))
	for i := range all {
		r := &all[i]
		written := int64(r.Nodes) * 700_000
		noise := 1 + 0.03*random.NormFloat64()
		r.Throughput *= noise
		r.Experiment, r.Repeat, r.Phase, r.Folder = 1, int(r.Run), r.Op, "ext4"
		r.Repeat = r.Started.Day()
		r.Cost = record.Cost{Ops: 1000, CPUSeconds: 0.3 / math.Sqrt(r.Throughput) * float64(r.Nodes), RSSBytes: int64(r.Nodes) * 80 << 20, WrittenBytes: &written}
		if r.Store == "zookeeper" {
			r.Cost.RSSBytes *= 4
		}
	}
	return all
}

// nightly returns daily experiments of six repeats. etcd's set operations slow down on the
// day given by `slower`. All of ZooKeeper's operations speed up on the day given by
// `faster`.
func nightly(days, slower, faster int) []testRecord {
	var all []testRecord
	random := rand.New(rand.NewPCG(1, 2))
	run := int64(0)
	for day := range days {
		for _, store := range []string{"etcd", "zookeeper"} {
			for repeat := range 6 {
				run++
				for _, op := range []string{"get", "set"} {
					latency := float64(2*time.Millisecond) * (1 + 0.02*random.NormFloat64())
					switch {
					case store == "etcd" && op == "set" && day >= slower:
						latency *= 1.25
					case store == "zookeeper":
						latency *= 2
						if day >= faster {
							latency *= 0.8
						}
					}
					p99 := time.Duration(3 * latency)
					all = append(all, testRecord{
						Run: run, Experiment: int64(day + 1), Repeat: repeat, Started: time.Date(2026, 3, 1+day, 2, repeat, 0, 0, time.UTC), Store: store, Nodes: 3, Threads: 10,
						Workload: "read-write", Phase: "mix", Op: op, Ops: 1000, Throughput: 5e9 / latency, P50: time.Duration(latency), P90: p99, P99: p99, P999: 2 * p99, Max: 3 * p99,
						Reads: "linearizable", Durability: "fsync", Connections: 1, Labels: map[string]string{"build": fmt.Sprintf("b%d", day*13%days)},
					})
				}
			}
		}
	}
	return all
}

// moreFigures returns figures of the kinds that need only a comparison's summaries.
func moreFigures(t *testing.T) map[string]chart.Figure {
	t.Helper()
	ten := only(records(), func(r testRecord) bool { return r.Threads == 10 })
	return map[string]chart.Figure{
		"replication":          mustMake(t, "replication", ten, Options{}),
		"tradeoff":             mustMake(t, "tradeoff", records(), Options{}),
		"boxplot":              mustMake(t, "boxplot", costed(), Options{}),
		"cost":                 mustMake(t, "cost", costed(), Options{}),
		"history":              mustMake(t, "history", nightly(30, 20, 12), Options{}),
		"verdict":              mustMake(t, "verdict", costed(), Options{Versus: "etcd"}),
		"grid":                 mustMake(t, "grid", gridded(), Options{}),
		"latency-floor":        mustMake(t, "latency", costed(), Options{Floor: true}),
		"outage":               mustMake(t, "outage", faulted(), Options{}),
		"outage-kinds":         mustMake(t, "outage", heldApart(), Options{}),
		"recovery":             mustMake(t, "recovery", faulted(), Options{Published: true}),
		"throughput-published": mustMake(t, "throughput", ten, Options{Published: true}),
	}
}

// saidOf returns a mark's content other than its estimates, as text.
func saidOf(m chart.Mark) string {
	var b strings.Builder
	switch m := m.(type) {
	case chart.Points:
		for _, points := range m.Series {
			for _, p := range points {
				fmt.Fprintf(&b, "  (%.4g, %.4g) %s", p.X, p.Y, p.Label)
				if p.Flagged {
					b.WriteString(" flagged")
				}
			}
			b.WriteByte('\n')
		}
	case chart.Grid:
		fmt.Fprintf(&b, "  %.4g %q, %s from %.4g to %.4g\n", m.Values, m.Labels, m.Of, m.Low, m.High)
	case chart.Boxes:
		for _, boxes := range m.Boxes {
			for _, box := range boxes {
				fmt.Fprintf(&b, "  %.4g [%.4g %.4g %.4g] %.4g of %d", box.Low, box.Q1, box.Median, box.Q3, box.High, box.N)
			}
			b.WriteByte('\n')
		}
	case chart.Levels:
		for _, levels := range m {
			for _, level := range levels {
				fmt.Fprintf(&b, "  %d at %.4g %s", level.Place, level.Value, level.Label)
			}
			b.WriteByte('\n')
		}
	case chart.Bands:
		fmt.Fprintln(&b, " ", m)
	case chart.Rules:
		for _, r := range m.Y {
			fmt.Fprintf(&b, "  %s at %.4g\n", r.Label, r.At)
		}
	case chart.References:
		for _, r := range m {
			fmt.Fprintf(&b, "  %d: %s at %.4g\n", r.Place, r.Label, r.At)
		}
	}
	return b.String()
}

// hardRecords returns runs that are hard to draw.
func hardRecords() map[string][]testRecord {
	ten := only(records(), func(r testRecord) bool { return r.Threads == 10 })
	eachOf := func(records []testRecord, change func(*testRecord)) []testRecord {
		records = slices.Clone(records)
		for i := range records {
			change(&records[i])
		}
		return records
	}
	failed := func(r *testRecord) { r.Ops, r.Errors, r.Throughput = 0, 100, 0 }
	stretched := func(r *testRecord) {
		if r.Store == "zookeeper" {
			by := time.Duration(1_000_000)
			r.Throughput /= 1e6
			r.P50, r.P90, r.P99, r.P999, r.Max = r.P50*by/10, r.P90*by/10, r.P99*by/10, r.P999*by/10, r.Max*by/10
		}
	}
	var eighteen []testRecord
	for i, store := range []string{"etcd", "raftembed", "zookeeper"} {
		for _, r := range records() {
			if r.Store == "etcd" {
				r.Store, r.Run = store, r.Run+int64(1000*i)
				eighteen = append(eighteen, r)
			}
		}
	}
	named := func(r *testRecord) {
		r.Labels = map[string]string{"policy": fmt.Sprintf("snapshot-every-%d-entries-or-when-the-log-exceeds-%d-MiB-whichever-comes-first-%s", r.Nodes*1000, r.Nodes*64, r.Store)}
	}
	return map[string][]testRecord{
		"one-point":  only(ten, func(r testRecord) bool { return r.Run == ten[0].Run }),
		"all-errors": eachOf(records(), failed), "some-errors": eachOf(records(), func(r *testRecord) {
			if r.Store == "etcd" {
				failed(r)
			}
		}),
		"eighteen": eighteen, "million": eachOf(records(), stretched), "long-names": eachOf(ten, named), "long-history": nightly(60, 30, 20), "costed": costed(),
	}
}

// TestEdgeCaseRunsAreDrawnOrRejected checks that each kind either draws a chart or explains why
// it cannot.
func TestEdgeCaseRunsAreDrawnOrRejected(t *testing.T) {
	testenv.Slow(t)
	for name, records := range hardRecords() {
		for _, kind := range []string{"replication", "tradeoff", "boxplot", "cost", "history", "verdict", "grid"} {
			f, err := made(t, kind, records, Options{})
			if err != nil {
				if len(err.Error()) < 20 {
					t.Errorf("%s of %s: %v", kind, name, err)
				}
				continue
			}
			keepPictures(t, "hard-"+kind+"-"+name, f)
			if err := f.Render(discard{}, chart.SVG, chart.Page); err != nil && !errors.Is(err, chart.ErrEmpty) && !errors.Is(err, chart.ErrSmall) {
				t.Errorf("%s of %s: %v", kind, name, err)
			}
		}
	}
}

type discard struct{}

func (discard) Write(b []byte) (int, error) { return len(b), nil }

func TestRejectsUnplottableSelections(t *testing.T) {
	ten := only(records(), func(r testRecord) bool { return r.Threads == 10 })
	etcd := only(ten, func(r testRecord) bool { return r.Store == "etcd" && r.Nodes == 3 })
	two := only(records(), func(r testRecord) bool { return r.Threads != 10 })
	cases := map[string]struct {
		kind    string
		records []testRecord
		options Options
		err     string
	}{
		"one number of nodes": {"replication", etcd, Options{}, "all selected runs have 3 nodes, but this chart needs several cluster sizes"},
		"one series":          {"verdict", etcd, Options{}, "the selected runs differ only in when they ran: there is nothing to compare them by"},
		"no key":              {"verdict", ten, Options{By: "colour"}, `cannot compare: unknown run key "colour"; the keys are `},
		"no such side":        {"verdict", ten, Options{Versus: "consul"}, "no complete run has store consul; available values: etcd, zookeeper"},
		"no label":            {"history", ten, Options{Over: "build"}, "cannot plot over build: no selected run has such a label or key"},
		"one value":           {"history", ten, Options{Over: "threads"}, "cannot plot over threads: it is 10 in all selected runs, and a history needs at least two values"},
		"no floor":            {"latency", ten, Options{Floor: true}, "no fsync time was measured: the nodes of the selected runs stored no data on this machine"},
		"nothing published":   {"throughput", two, Options{Published: true}, "no published result is comparable with these runs: results exist for throughput of create-set-delete with 10 threads"},
	}
	for name, c := range cases {
		if _, err := made(t, c.kind, c.records, c.options); err == nil || !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestHistoryOverLabelIsChronological(t *testing.T) {
	f := mustMake(t, "history", nightly(7, 99, 99), Options{Over: "build"})
	if want := []string{"b0", "b6", "b5", "b4", "b3", "b2", "b1"}; !slices.Equal(f.Panels[0].X.Names, want) || f.Provenance.Options["over"] != "build" {
		t.Errorf("%q, %v", f.Panels[0].X.Names, f.Provenance.Options)
	}
}

// TestVerdictChartMatchesComparison checks a few differences against the ratios of their
// medians.
func TestVerdictChartMatchesComparison(t *testing.T) {
	f := mustMake(t, "verdict", costed(), Options{By: "nodes", Versus: "1"})
	if !strings.HasPrefix(f.Title, "1 node is ") || len(f.Series) != 2 || f.Series[1].Name() != "3 nodes" || len(f.Panels) != 1 || len(f.Panels[0].Groups) != 6 {
		t.Fatalf("%q: %v, %v", f.Title, f.Series, f.Panels)
	}
	bars := f.Panels[0].Marks[0].(chart.Bars)
	for i, row := range f.Panels[0].Groups {
		// etcd's latencies are 200 µs and 600 µs; ZooKeeper's are 400 µs and 800 µs.
		want := 2.0
		if strings.Contains(row, "etcd") {
			want = 3
		}
		lead := bars.Leads[i]
		drawn := bars.Estimates[0][i].Value / bars.Estimates[1][i].Value
		if math.Abs(drawn/want-1) > 0.05 || math.Abs(numbersIn(lead)[0].value/want-1) > 0.05 || !strings.HasPrefix(lead, "1 node is ") || !strings.Contains(lead, " to ") {
			t.Errorf("%s: %v, %q; want %v", row, drawn, lead, want)
		}
	}
	if more := mustMake(t, "verdict", costed(), Options{Metric: "p99,cpu"}); len(more.Panels) != 3 || len(more.Tables) != 3 {
		t.Errorf("with two more metrics: %d panels, %d tables", len(more.Panels), len(more.Tables))
	}
}

func TestOptionsRoundTripThroughProvenance(t *testing.T) {
	for _, o := range []Options{{}, {Over: "reads"}, {By: "store,nodes", Versus: "etcd,1", Margin: "2%"}, {Published: true}, {Floor: true}, {Change: 2}} {
		if got := OptionsOf(chart.Provenance{Options: o.given()}); got != o {
			t.Errorf("%+v became %+v", o, got)
		}
	}
}

func TestBoxplotShowsIndividualRuns(t *testing.T) {
	f := mustMake(t, "boxplot", costed(), Options{})
	box := f.Panels[0].Marks[0].(chart.Boxes).Boxes[0][0]
	var want []float64
	for _, r := range costed() {
		if r.Store == "etcd" && r.Nodes == 1 && r.Op == "create" {
			want = append(want, r.Throughput/10)
		}
	}
	if !slices.Equal(slices.Sorted(slices.Values(box.Beside)), slices.Sorted(slices.Values(want))) || box.N != 6 || box.Low != slices.Min(want) {
		t.Errorf("%+v; want %v", box, want)
	}
}

func TestAFailedStoreHasNoVerdict(t *testing.T) {
	all := costed()
	for i := range all {
		if all[i].Store == "etcd" {
			all[i].Throughput, all[i].Ops = 0, 0
		}
	}
	f := mustMake(t, "verdict", all, Options{Versus: "etcd"})
	bars := f.Panels[0].Marks[0].(chart.Bars)
	if f.Title != verdictQuestion || bars.Estimates[0][0].Value != 0 || strings.Contains(bars.Leads[0], "×") {
		t.Errorf("%q: %+v", f.Title, bars)
	}
}
