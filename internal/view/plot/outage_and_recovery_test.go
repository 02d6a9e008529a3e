package plot

import (
	"errors"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// faulted returns ten repeats of three stores, in which the leader and then a follower are
// killed. In the last repeat, one store does not replace its leader.
func faulted() []testRecord {
	rng := rand.New(rand.NewPCG(1, 2))
	var records []testRecord
	for i, store := range []string{"etcd", "raftembed", "zookeeper"} {
		for repeat := range 10 {
			r := testRecord{
				Run: int64(100*i + repeat + 1), Repeat: repeat, Started: time.Date(2026, 1, 1, repeat, i, 0, 0, time.UTC), Store: store, Nodes: 3, Threads: 10,
				Phase: "mix", Op: "set", Ops: 10_000, Throughput: 1000, Reads: "linearizable", Durability: "fsync", Connections: 1,
			}
			for n, target := range []string{"leader", "follower"} {
				out := time.Duration([]float64{1500, 25}[n] * float64(i+1) * math.Exp(0.3*rng.NormFloat64()) * float64(time.Millisecond))
				back := out + time.Duration(rng.IntN(20)*int(10*time.Millisecond))
				cost := &record.Recovery{Outage: out, ThreadOutage: out, FirstAck: &out, Recovered: &back, RateBefore: 1000, LostOps: 1000 * back.Seconds()}
				if store == "zookeeper" && repeat == 9 && n == 0 {
					cost.FirstAck, cost.Recovered = nil, nil
				}
				r.Faults = append(r.Faults, record.Fault{Phase: "mix", Action: "kill", Target: target, Injected: time.Duration(10+20*n) * time.Second, Recovery: cost})
			}
			records = append(records, r)
		}
	}
	return records
}

// heldApart is like faulted, but has a separate run for each kind of fault, and ZooKeeper never
// recovers from losing its leader.
func heldApart() []testRecord {
	var records []testRecord
	for _, r := range faulted() {
		for i, f := range r.Faults {
			one := r
			one.Run, one.Faults = r.Run+int64(1000*i), []record.Fault{f}
			one.Params = map[string]string{"faults": "kill:" + f.Target + "@10s"}
			if r.Store == "zookeeper" && i == 0 {
				one.Faults[0].Recovery = &record.Recovery{Outage: time.Minute, ThreadOutage: time.Minute, RateBefore: 1000, LostOps: 60_000}
			}
			records = append(records, one)
		}
	}
	return records
}

func TestFaultChartsRequireFaults(t *testing.T) {
	for _, name := range []string{"outage", "recovery"} {
		k, _ := Find(name)
		if err := k.Fits(comparisontest.Workload(t, records())); !errors.Is(err, ErrNoFaults) {
			t.Errorf("%s: %v", name, err)
		}
	}
	followers := faulted()
	for i := range followers {
		followers[i].Faults = followers[i].Faults[1:]
	}
	k, _ := Find("recovery")
	if _, err := k.Make(comparisontest.Workload(t, followers), Options{Published: true}); !errors.Is(err, ErrPublished) {
		t.Errorf("of followers, with what is published of leaders: %v", err)
	}
}

// TestUnendedOutagesAreReported checks that empty panels are omitted with an explanation.
func TestUnendedOutagesAreReported(t *testing.T) {
	for _, c := range []struct {
		acknowledged bool
		panels       int
		missing      []string
	}{
		{true, 1, []string{"kill:leader, throughput recovery: did not finish after any fault"}},
		{false, 0, []string{"kill:leader, outage: did not finish after any fault", "kill:leader, throughput recovery: did not finish after any fault"}},
	} {
		all := faulted()
		for i := range all {
			all[i].Faults = all[i].Faults[:1]
			cost := *all[i].Faults[0].Recovery
			cost.Recovered = nil
			if !c.acknowledged {
				cost.FirstAck = nil
			}
			all[i].Faults[0].Recovery = &cost
		}
		k, _ := Find("recovery")
		f, err := k.Make(comparisontest.Workload(t, all), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(c.missing, f.Missing); diff != "" || len(f.Panels) != c.panels {
			t.Errorf("%d panels: %s", len(f.Panels), diff)
		}
	}
}

func TestATitleStatesOnlyOutagesThatEnded(t *testing.T) {
	for omitted, want := range map[string]int{"zookeeper": 2, "raftembed": 0} {
		all := only(faulted(), func(r testRecord) bool { return r.Store != omitted })
		for i := range all {
			all[i].Faults = all[i].Faults[:1]
		}
		drawn := valuesIn(figureOf(t, "outage", all).Panels[0])
		for _, kind := range []string{"outage", "recovery"} {
			title := figureOf(t, kind, all).Title
			if !slices.EqualFunc(numbersIn(title), []float64{drawn[0][0].Value, drawn[1][0].Value}[:want], printedNumber.matches) {
				t.Errorf("%s without %s: %q", kind, omitted, title)
			}
		}
	}
}

func TestNoDrawnRecoveryPrecedesTheEndOfItsOutage(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 3))
		repeats := 1 + rng.IntN(4)
		all := only(faulted(), func(r testRecord) bool { return r.Repeat < repeats })
		for _, r := range all {
			for _, f := range r.Faults {
				f.Recovery.Recovered = new(time.Duration(2 * rng.Float64() * float64(f.Recovery.Outage)))
				if rng.IntN(8) == 0 { // reads keep the throughput up, but writes never resume
					f.Recovery.FirstAck = nil
				}
			}
		}
		for _, kind := range []string{"outage", "recovery"} {
			panels := figureOf(t, kind, all).Panels
			outages := slices.Concat(valuesIn(panels[0])...)
			for i, back := range slices.Concat(valuesIn(panels[len(panels)-1])...) {
				if back.N == 0 || back.Value < outages[i].Value {
					t.Errorf("seed %d, %s: recovery %+v, outage %+v", seed, kind, back, outages[i])
				}
			}
		}
	}
}

func TestRecoveryDrawsABarForEachOfFewFaults(t *testing.T) {
	for repeats, rows := range map[int][]string{
		1: {"kill:leader", "kill:follower"},
		2: {"kill:leader, fault 1", "kill:leader, fault 2", "kill:follower, fault 1", "kill:follower, fault 2"},
	} {
		all := only(faulted(), func(r testRecord) bool { return r.Store == "etcd" && r.Repeat < repeats })
		all[0].Faults[0].Recovery.Recovered = nil
		all[0].Faults[1].Recovery.Recovered = nil
		all[0].Faults[1].EndsPhase = true
		f := figureOf(t, "recovery", all)
		if !slices.Equal(f.Panels[0].Groups, rows) {
			t.Fatalf("rows %q, want %q", f.Panels[0].Groups, rows)
		}
		for i, e := range valuesIn(f.Panels[0])[0] {
			want := all[i%repeats].Faults[i/repeats].Recovery.Outage
			if e.Value != float64(want) {
				t.Errorf("%s: %v, want %v", rows[i], e.Value, want)
			}
		}
		back := valuesIn(f.Panels[1])[0]
		if !math.IsInf(back[0].Value, 1) || back[repeats].N != 0 {
			t.Errorf("want an endless recovery and one that was not measured, got %+v", back)
		}
	}
}

func TestRecoveryDrawsADistributionOnlyOfManyFaults(t *testing.T) {
	all := only(faulted(), func(r testRecord) bool {
		return r.Store == "etcd" && r.Repeat < fewestDistributed || r.Store == "zookeeper" && r.Repeat == 0
	})
	var outages []float64
	for _, r := range all {
		outages = append(outages, float64(r.Faults[0].Recovery.Outage))
	}
	slices.Sort(outages[:fewestDistributed])
	curves := marksOfType[chart.Curves](figureOf(t, "recovery", all).Panels[0])[0].Series
	var want []chart.Point
	for i, y := range outages[:fewestDistributed] {
		want = append(want, chart.Point{X: float64(i) / fewestDistributed, Y: y}, chart.Point{X: float64(i+1) / fewestDistributed, Y: y})
	}
	want = slices.Insert(want, fewestDistributed, chart.Point{X: 0.5, Y: outages[2], Label: formatNanoseconds(outages[2])})
	if !reflect.DeepEqual(want, curves[0]) {
		t.Errorf("five faults: %v, want %v", curves[0], want)
	}
	if !slices.Equal(heights([]curve{{points: curves[1]}}), outages[fewestDistributed:]) {
		t.Errorf("one fault: %v, want one point", curves[1])
	}
}

func TestFailoverHasAPanelForEachLibrary(t *testing.T) {
	o := openArchive(t, "archives/both-suites-5-adapters.db.gz")
	c, err := concluded.OfRead(reader.Experiment(o.Context(), o.archive, 2, NeedsOf(All...)))
	o.must(err)
	o.must(results.JudgeGates(o.Context(), o.archive, c))
	var got []string
	for _, p := range failoverOfClients(c.Workloads[0], false).Panels {
		texts := slices.Concat([]string{p.Title}, p.Findings)
		back := marksOfType[chart.Points](p)[0]
		for i, line := range marksOfType[chart.Curves](p)[0].Series {
			if len(line) > 0 {
				texts = append(texts, back.Key[i])
			}
		}
		got = append(got, strings.Join(texts, " | "))
	}
	want := []string{
		"etcd, Go | Silence: 19 of 50 sessions lost | crash, 1.3 s | silence, not within 21 s",
		"etcd, Go with keepalive | crash, 1.3 s | silence, 1.5 s",
		"ZooKeeper, Go | crash, 1.8 s | silence, 12.0 s",
		"ZooKeeper, java | crash, 3.5 s | silence, 19.1 s",
		"ZooKeeper, kazoo | Silence: 24 of 50 sessions lost | crash, 2.1 s | silence, not within 31 s",
	}
	diff := cmp.Diff(want, got)
	if diff != "" {
		t.Error(diff)
	}
}
