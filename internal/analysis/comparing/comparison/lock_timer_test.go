package comparison_test

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/workloads"
)

// lockedSide is a store's result in the workload `lock`.
type lockedSide struct {
	store         string
	threads       int
	rate, offered float64
	recipe        bool
	params        map[string]string
	faults        []record.Fault
}

// killedFor returns a fault in a phase of one second.
func killedFor(outage, firstAck time.Duration) []record.Fault {
	return []record.Fault{{Phase: "contend", Action: "kill", Target: "leader", Recovery: &record.Recovery{Outage: outage, FirstAck: &firstAck}}}
}

func lockRuns(t *testing.T, sides ...lockedSide) (runs comparisontest.ScoredRuns) {
	t.Helper()
	d, err := workloads.Find("lock")
	if err != nil {
		t.Fatal(err)
	}
	for _, side := range sides {
		_, params, err := d.Bind(maps.Clone(side.params))
		if err != nil {
			t.Fatal(err)
		}
		runs.Add(d.Name, side.store, side.rate, func(r *comparisontest.Record) {
			r.Phase = "contend"
			r.Op = "lock"
			r.Threads = side.threads
			r.Params = params
			r.P50 = r.P99
			r.Faults = side.faults
			r.Offered = record.Offered{Rate: side.offered}
			r.Notes = []string{warning.NativeNote("lock")}
			if side.recipe {
				r.Notes = []string{warning.RecipeNote("lock")}
			}
		})
	}
	runs[0].Definition = string(d.Text())
	return runs
}

func TestATimerWithholdsOnlyTheLeadThatItSets(t *testing.T) {
	for name, c := range map[string]struct {
		lockedSide
		limited bool
	}{
		"at the limit":       {lockedSide{store: "etcd", threads: 10, rate: 98}, true},
		"few threads":        {lockedSide{store: "etcd", threads: 3, rate: 36}, true},
		"a short hold":       {lockedSide{store: "etcd", threads: 10, rate: 98, params: map[string]string{"hold": "2ms"}}, true},
		"a rate beyond it":   {lockedSide{store: "etcd", threads: 10, rate: 98, offered: 1000}, true},
		"a rate that it met": {lockedSide{store: "etcd", threads: 10, rate: 90, offered: 90}, false},
		"holds set the rate": {lockedSide{store: "etcd", threads: 10, rate: 90, params: map[string]string{"hold": "10ms"}}, false},
		"no contention":      {lockedSide{store: "etcd", threads: 10, rate: 98, params: map[string]string{"locks": "1000"}}, false},
		"one thread":         {lockedSide{store: "etcd", threads: 1, rate: 10}, false},
		"a slow server":      {lockedSide{store: "etcd", threads: 30, rate: 150}, false},
		"the recipe":         {lockedSide{store: "etcd", threads: 10, rate: 98, recipe: true}, false},
		"no timer":           {lockedSide{store: "consul", threads: 10, rate: 98}, false},
	} {
		t.Run(name, func(t *testing.T) {
			rival := c.lockedSide
			rival.store = "zookeeper"
			rival.rate = max(c.offered, 400)
			runs := lockRuns(t, c.lockedSide, rival)
			found := comparisontest.Workload(t, runs).Summarize().Findings
			if found.AtTimer() != c.limited {
				t.Fatalf("at the timer: %t", found.AtTimer())
			}
			if !c.limited {
				return
			}
			if found.Undecided() || !found.Precise(0.05) {
				t.Error("the experiment would go on repeating")
			}
			for _, turn := range found.BySetup.MainSetup().Cases()[0].Turns {
				want := rival.rate
				isEtcd := found.BySetup.Stores[turn.Side] == "etcd"
				if isEtcd {
					want = c.rate
				}
				if math.Abs(turn.PerSecond/want-1) > 0.01 || (turn.Timer > 0) != isEtcd {
					t.Errorf("got %+v, want a rate of %v", turn, want)
				}
			}
		})
	}
}

func TestATimerKeepsTheRatesAndTheirOrder(t *testing.T) {
	runs := lockRuns(t,
		lockedSide{store: "etcd", threads: 10, rate: 98},
		lockedSide{store: "nats", threads: 10, rate: 400},
		lockedSide{store: "zookeeper", threads: 10, rate: 800},
	)
	for i := range runs {
		runs[i].Paired = true // the table then has geometric means
	}
	s := comparisontest.Workload(t, runs).Summarize()
	turns := s.Findings.BySetup.MainSetup().Cases()[0].Turns
	for i, store := range []string{"zookeeper", "nats", "etcd"} {
		e := s.Setups[0].Entries[i]
		if s.Findings.BySetup.Stores[e.SideIndex] != store || e.Rank != i+1 || e.Tied {
			t.Errorf("got %+v, want %s alone at rank %d", e, store, i+1)
		}
		if !e.Estimate.Geometric || math.Abs(turns[i].PerSecond/e.Estimate.Value-1) > 1e-9 {
			t.Errorf("the headline has %+v, but the table has %+v", turns[i], e.Estimate)
		}
	}
}

func TestADeclaredTimerChangesNoGate(t *testing.T) {
	timed := premisedSide{store: "a", note: warning.NativeNote("lock"), declares: `"lock_timer_ns":10000000`}
	_, all := compareTwo(t, "lock", timed, premisedSide{store: "b", note: timed.note})
	difference.Criteria{}.Judge(all)
	cell := firstCompared(all)
	if cell.NoLead != string(finding.AtTimer) {
		t.Errorf("no lead: %q", cell.NoLead)
	}
	difference.Criteria{Thresholds: comparisontest.Thresholds(t, "throughput<-10%")}.Judge(all)
	if cell.NoLead != "" || cell.Outcome != finding.Differs {
		t.Errorf("in a gate: no lead %q, outcome %q", cell.NoLead, cell.Outcome)
	}
}

func TestATimerEndsTheRepeatsOfAScaling(t *testing.T) {
	one := lockedSide{store: "etcd", threads: 1, rate: 700}
	ten := lockedSide{store: "etcd", threads: 10, rate: 98}
	rivals := []lockedSide{{store: "zookeeper", threads: 1, rate: 500}, {store: "zookeeper", threads: 10, rate: 400}}
	for _, sides := range [][]lockedSide{{one, ten}, append(rivals, one, ten)} {
		found := comparisontest.Workload(t, lockRuns(t, sides...)).Summarize().Findings
		if !found.AtTimer() || found.Undecided() {
			t.Errorf("%d sides: at the timer %t, undecided %t", len(sides), found.AtTimer(), found.Undecided())
		}
	}
}

func TestAnOutageHidesNoTimer(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		rate    float64
		faults  []record.Fault
		limited bool
	}{
		"an outage":      {69, killedFor(300*ms, 0), true},
		"older requests": {69, killedFor(120*ms, 200*ms), true},
		"a short outage": {69, killedFor(10*ms, 10*ms), false},
		"a slow server":  {40, killedFor(300*ms, 300*ms), false},
		"no service":     {1, killedFor(time.Second, time.Second), false},
	} {
		etcd := lockedSide{store: "etcd", threads: 10, rate: c.rate, faults: c.faults}
		rival := lockedSide{store: "zookeeper", threads: 10, rate: 400, faults: c.faults}
		found := comparisontest.Workload(t, lockRuns(t, etcd, rival)).Summarize().Findings
		if slices.ContainsFunc(found.Cases, finding.Case.AtTimer) != c.limited {
			t.Errorf("%s: got %+v", name, found.Cases)
		}
	}
}
