package comparison_test

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// outages returns runs of two stores in which the leader is killed three times and a
// follower once. A negative duration stands for an outage that never ends.
func outages(of map[string][]time.Duration) []comparisontest.Record {
	var records []comparisontest.Record
	for i, store := range []string{"a", "b"} {
		for repeat, outage := range of[store] {
			r := comparisontest.Record{Run: int64(100*i + repeat + 1), Experiment: 1, Repeat: repeat, Store: store, Nodes: 3, Threads: 1, Phase: "mix", Op: "set", Ops: 1000, Throughput: 1000}
			for n, target := range []string{"leader", "leader", "leader", "follower"} {
				one := time.Duration(n+1) * outage / 2 // the median of the first three values equals `outage`
				cost := &record.Recovery{Outage: one, FirstAck: new(one), Recovered: new(2 * one), RateBefore: 1000}
				if outage < 0 {
					cost = &record.Recovery{Outage: time.Minute, RateBefore: 1000}
				}
				r.Faults = append(r.Faults, record.Fault{Phase: "mix", Action: "kill", Target: target, Recovery: cost})
			}
			r.Faults = append(r.Faults, record.Fault{Phase: "mix", Action: "pause", Target: "any"}) // a fault with no measured impact
			records = append(records, r)
		}
	}
	return records
}

func secondsOf(seconds ...float64) []time.Duration {
	var all []time.Duration
	for _, s := range seconds {
		all = append(all, time.Duration(s*float64(time.Second)))
	}
	return all
}

func TestFaultsOfASeries(t *testing.T) {
	wl := comparisontest.Workload(t, outages(map[string][]time.Duration{"a": secondsOf(1, 2, 3, 4, 5, -1, -1), "b": secondsOf(1, -1, -1)}))
	var names []string
	for _, p := range wl.Faults {
		names = append(names, p.Name)
	}
	if want := []string{"kill:leader", "kill:follower"}; !slices.Equal(names, want) {
		t.Fatalf("faults %q, want %q", names, want)
	}
	a, b := wl.Series[0].Fault(wl.Faults[0]), wl.Series[1].Fault(wl.Faults[0])
	if a.Outage.Value != 4e9 || a.Recovered.Value != 8e9 || !math.IsInf(a.Outage.High, 1) || a.Runs != 7 || a.Faults != 21 || a.Silent != 6 || a.NotBack != 6 {
		t.Errorf("%+v", a)
	}
	if b.Outage.N != 0 || b.Recovered.N != 0 || b.Silent != 6 {
		t.Errorf("most do not end, and there is an estimate: %+v", b)
	}
	said := slices.ContainsFunc(wl.Warnings, func(w string) bool {
		return strings.HasPrefix(w, "b, 3 nodes, 1 thread, phase ") &&
			strings.Contains(w, "after kill:leader, no write was acknowledged before the phase ended or the next fault began (6 of 9 times), the worst of 4 cases")
	})
	if !said {
		t.Errorf("warnings %q", wl.Warnings)
	}
	if _, err := json.Marshal(jsondoc.NewWorkload(wl)); err != nil {
		t.Error(err)
	}
}

func TestOutagesAreCompared(t *testing.T) {
	slow := map[string][]time.Duration{"a": secondsOf(1.0, 1.1, 1.2, 1.3, 1.4, 1.5, 1.6, 1.7, 1.8, 1.9), "b": secondsOf(2.0, 2.2, 2.4, 2.7, 2.8, 3.1, 3.2, 3.5, 3.6, 3.9)}
	all, err := difference.By(comparisontest.Compare(t, outages(slow)).Comparison, []string{"store"}, "a")
	if err != nil {
		t.Fatal(err)
	}
	difference.Criteria{}.Judge(all)
	for _, c := range all[0].Compared() {
		if c.Table.OfFaults() && (c.Verdict != difference.Worse || c.Difference.Effect < 0.9 || c.Difference.Effect > 1.2) {
			t.Errorf("%s of %s: %s by %v", c.Table.Name, c.Row.Name, c.Verdict, c.Difference.Effect)
		}
	}
	for text, exceeded := range map[string]int{"outage>+20%": 2, "kill:leader outage>+20%": 1, "recovery>+300%": 0} {
		threshold, err := difference.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		checked, err := comparisontest.CheckThresholds(all, []comparison.Threshold{threshold})
		if err != nil || len(checked[0].Exceeded) != exceeded {
			t.Errorf("%s: %+v, %v", text, checked, err)
		}
	}
}

// runsWithFaults returns runs of the same load under two kinds of faults, each with its own workload
// definition.
func runsWithFaults(t *testing.T) comparison.Measured {
	const definition = `{name: %s, version: 1, summary: s, source: t, params: {%s: {default: 1s, help: h}}, keys: {space: thread}, values: {size: 10},
		phases: [{name: mix, mix: {set: 1}, for: 20s, faults: [{do: %s, to: leader, at: 5s, for: $%s}]}]}`
	var records []comparisontest.Record
	for i, action := range []string{"kill", "pause"} {
		for repeat := range 10 {
			outage := time.Duration(1000*(i+1)+10*repeat) * time.Millisecond
			name, param := "leader-"+action, []string{"down", "pause"}[i]
			records = append(records, comparisontest.Record{
				Run: int64(100*i + repeat + 1), Experiment: 1, Repeat: repeat, Store: "a", Nodes: 3, Threads: 1, Phase: "mix", Op: "set", Ops: 1000, Throughput: 1000,
				Workload: name, Params: map[string]string{param: "1s"}, Definition: fmt.Sprintf(definition, name, param, action, param),
				Faults: []record.Fault{{Phase: "mix", Action: action, Target: "leader", Recovery: &record.Recovery{Outage: outage, ThreadOutage: outage, FirstAck: new(outage), Recovered: new(outage), RateBefore: 1000}}},
			})
		}
	}
	return comparisontest.Measured(t, records)
}

// TestComparesFaultKinds compares faults under the same load, even if the workloads have
// different names.
func TestComparesFaultKinds(t *testing.T) {
	m := runsWithFaults(t)
	apart, err := reader.Of(m)
	if err != nil || len(apart.Workloads) != 2 {
		t.Fatalf("%d workloads, %v", len(apart.Workloads), err)
	}
	if got := apart.Workloads[0].Answers.Figures[0]; got != "outage" {
		t.Errorf("answered by %s", got)
	}
	m.Alike = true
	c, err := reader.Of(m)
	if err != nil || len(c.Workloads) != 1 || c.Workloads[0].Ref() != "leader-kill@1, leader-pause@1" {
		t.Fatalf("%d workloads: %s, %v", len(c.Workloads), c.Refs(), err)
	}
	if want := []string{"store", "nodes", "threads", "workload"}; !slices.Equal(c.Workloads[0].Keys, want) {
		t.Errorf("series by %q, want %q", c.Workloads[0].Keys, want)
	}
	all, err := difference.By(c, []string{"fault"}, "pause:leader")
	if err != nil {
		t.Fatal(err)
	}
	difference.Criteria{}.Judge(all)
	var said []string
	for _, one := range all[0].Compared() {
		if one.Table.OfFaults() {
			said = append(said, fmt.Sprintf("%s of %s against %s: %s", one.Table.Name, one.Of.Sides[one.Side].Name, one.Row.Name, one.Verdict))
		}
	}
	if want := []string{"outage of kill:leader against fault: better", "recovery of kill:leader against fault: better"}; !slices.Equal(said, want) {
		t.Errorf("%q, want %q", said, want)
	}
	if slices.ContainsFunc(all[0].Warnings, func(w string) bool { return strings.Contains(w, "confounded") }) {
		t.Errorf("warnings %q", all[0].Warnings)
	}
}

// TestInterruptedVerificationDoesNotPass covers runs that have verification results for only
// their first phases.
func TestInterruptedVerificationDoesNotPass(t *testing.T) {
	for state, want := range map[record.State]record.Result{record.Complete: record.Held, record.Interrupted: "", record.Failed: "", record.Running: ""} {
		if got := record.Held.InAll(state); got != want {
			t.Errorf("%s: %q, want %q", state, got, want)
		}
		if record.Violated.InAll(state) != record.Violated {
			t.Errorf("%s: what was violated is not said", state)
		}
	}
}
