package kinds

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	measured "github.com/benchctl/benchctl/core/record"
)

// faulted returns ten repeats of three stores, in which the leader and then a follower are
// killed. In the last repeat, one store does not replace its leader.
func faulted() []record {
	rng := rand.New(rand.NewPCG(1, 2))
	var records []record
	for i, store := range []string{"etcd", "raftembed", "zookeeper"} {
		for repeat := range 10 {
			r := record{
				Run: int64(100*i + repeat + 1), Repeat: repeat, Started: time.Date(2026, 1, 1, repeat, i, 0, 0, time.UTC), Store: store, Nodes: 3, Threads: 10,
				Phase: "mix", Op: "set", Ops: 10_000, Throughput: 1000, Reads: "linearizable", Durability: "fsync", Connections: 1,
			}
			for n, target := range []string{"leader", "follower"} {
				out := time.Duration([]float64{1500, 25}[n] * float64(i+1) * math.Exp(0.3*rng.NormFloat64()) * float64(time.Millisecond))
				back := out + time.Duration(rng.IntN(20)*int(10*time.Millisecond))
				cost := &measured.Recovery{Outage: out, ThreadOutage: out, FirstAck: &out, Recovered: &back, RateBefore: 1000, LostOps: 1000 * back.Seconds()}
				if store == "zookeeper" && repeat == 9 && n == 0 {
					cost.FirstAck, cost.Recovered = nil, nil
				}
				r.Faults = append(r.Faults, measured.Fault{Phase: "mix", Action: "kill", Target: target, Injected: time.Duration(10+20*n) * time.Second, Recovery: cost})
			}
			records = append(records, r)
		}
	}
	return records
}

// heldApart is like faulted, but has a separate run for each kind of fault, and ZooKeeper never
// recovers from losing its leader.
func heldApart() []record {
	var records []record
	for _, r := range faulted() {
		for i, f := range r.Faults {
			one := r
			one.Run, one.Faults = r.Run+int64(1000*i), []measured.Fault{f}
			one.Params = map[string]string{"faults": "kill:" + f.Target + "@10s"}
			if r.Store == "zookeeper" && i == 0 {
				one.Faults[0].Recovery = &measured.Recovery{Outage: time.Minute, ThreadOutage: time.Minute, RateBefore: 1000, LostOps: 60_000}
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
		all := only(faulted(), func(r record) bool { return r.Store != omitted })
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
