package comparison_test

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/workload"
)

const withGroups = `name: w
version: 1
summary: Two open-loop groups with the same operation, and a closed loop
source: this test
params: {listers: {default: 2, help: threads}}
keys: {space: shared, count: 10}
values: {size: 10}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - name: load
    for: 1s
    groups:
      - {name: leases, threads: 4, mix: {set: 1}, rate: 1000}
      - {name: pods, threads: 4, mix: {set: 1}, rate: 1000}
      - {name: lists, threads: $listers, mix: {list: 1}}
`

// groupedSide describes six runs of withGroups by the p99 of the open loops and the list
// operations per second.
type groupedSide struct {
	store               string
	listers             int
	leases, pods, lists float64
}

func groupedRuns(t *testing.T, sides ...groupedSide) *concluded.Comparison {
	var records []comparisontest.Record
	for repeat := range 6 {
		for i, s := range sides {
			noise := 1 + 1e-4*float64((repeat*7+i*3)%5)
			add := func(g record.Group, op string, throughput, p99 float64) {
				records = append(records, comparisontest.Record{
					Run: int64(1 + repeat*len(sides) + i), Experiment: 1, Repeat: repeat, Store: s.store, Nodes: 1, Threads: 8 + s.listers, Definition: withGroups,
					Params: map[string]string{"listers": strconv.Itoa(s.listers)}, Phase: "load", Group: g, Op: op, Ops: 1000, Throughput: throughput * noise,
					P50: time.Microsecond, P99: time.Duration(p99 * 1e6 * noise),
				})
			}
			add(record.Group{Name: "leases", Threads: 4, OfferedRate: 1000}, "set", 1000, s.leases)
			add(record.Group{Name: "pods", FirstThread: 4, Threads: 4, OfferedRate: 1000}, "set", 1000, s.pods)
			if s.listers > 0 {
				add(record.Group{Name: "lists", FirstThread: 8, Threads: s.listers}, "list", s.lists, 50)
			}
		}
	}
	return comparisontest.Compare(t, records)
}

func TestGroupsAreJudgedSeparately(t *testing.T) {
	c := groupedRuns(t, groupedSide{"a", 2, 1, 6, 100}, groupedSide{"b", 2, 2, 2, 400})
	w := c.Workloads[0]
	got := strings.Join(w.Summarize().Sentences, " ")
	want := "The lead depends on the client group. For leases, a has 2.00× lower p99 latency than b. " +
		"For pods, b has 3.00× lower p99 latency than a. For lists, b is 4.00× as fast as a. Measured on 1 node."
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	leases, lists := w.Parts[0], w.Parts[2]
	for _, c := range []struct {
		figure workload.MetricName
		part   comparison.Part
		want   float64
	}{{workload.FigureOffered, leases, 1000}, {workload.FigureOffered, lists, 0}, {workload.FigureThroughput, lists, 100}, {workload.FigurePerThread, lists, 50}} {
		if got := w.Series[0].Answer(c.figure, c.part).Value; math.Abs(got-c.want) > 1 {
			t.Errorf("%s of %s is %v, want %v", c.figure, c.part.Name, got, c.want)
		}
	}
	all, err := difference.By(c.Comparison, []string{"store"}, "a")
	if err != nil {
		t.Fatal(err)
	}
	difference.Criteria{}.Judge(all)
	for _, cell := range all[0].Compared() {
		if fixed := cell.Table.Name == "throughput" && cell.Row.Group != "lists"; fixed != (cell.Outcome == finding.NotTested) {
			t.Errorf("%s of %s is %s", cell.Table.Name, cell.Row.Name, cell.Outcome)
		}
	}
	for scope, want := range map[string][2]int{"leases": {1, 1}, "leases/set": {1, 1}, "pods": {1, 0}, "set": {2, 1}, "load": {3, 1}, "pods/list": {0, 0}} {
		threshold, err := difference.ParseThreshold(scope + " p99>+10%")
		if err != nil {
			t.Fatal(err)
		}
		checked, err := comparisontest.CheckThresholds(all, []comparison.Threshold{threshold})
		if got := [2]int{checked[0].Judged, len(checked[0].Exceeded)}; got != want || (err != nil) != (want[0] == 0) {
			t.Errorf("%s: %v judged and exceeded, want %v; %v", scope, got, want, err)
		}
	}
}

func TestGroupSizeIsNoConfounder(t *testing.T) {
	c := groupedRuns(t, groupedSide{"a", 0, 1, 1, 0}, groupedSide{"a", 2, 5, 5, 100})
	all, err := difference.By(c.Comparison, []string{"param.listers"}, "")
	if err != nil {
		t.Fatal(err)
	}
	difference.Criteria{}.Judge(all)
	d, s := all[0], summary.OfDifferences(all[0])
	if slices.Contains(c.Workloads[0].Keys, "threads") || len(d.Keys) > 0 || strings.Contains(strings.Join(d.Warnings, " "), "threads") {
		t.Errorf("keys %v and %v, warnings %q", c.Workloads[0].Keys, d.Keys, d.Warnings)
	}
	if want := "a with listers 0 has 5.00× lower p99 latency than a with listers 2"; s.Headline != want {
		t.Errorf("got  %s\nwant %s", s.Headline, want)
	}
}

func TestShortPhaseGoesByItsPlannedDuration(t *testing.T) {
	for duration, want := range map[string]bool{"1s": false, "990ms": true} {
		m := comparisontest.Measured(t, []comparisontest.Record{{Run: 1, Store: "a", Phase: "load", Op: "set", Ops: 10, Throughput: 10,
			Definition: strings.Replace(withGroups, "for: 1s", "for: "+duration, 1)}})
		m.Summaries[0].Seconds = 0.9
		c, err := reader.Of(m)
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.ContainsFunc(c.Caveats, func(c comparison.Caveat) bool { return c.Code == "short-phase" }); got != want {
			t.Errorf("for: %s: warned: %t", duration, got)
		}
	}
}

// Each group is decided by its own metric, and a rare operation does not block the decision.
func TestGroupsAreDecided(t *testing.T) {
	var records []comparisontest.Record
	var sides []int
	for run := range 12 {
		slower := float64(1+run%2) * (1 + 1e-4*float64(run%5))
		add := func(group string, rate float64, op string, ops int64) {
			records = append(records, comparisontest.Record{
				Run: int64(run + 1), Repeat: run / 2, Store: strconv.Itoa(run % 2), Definition: withGroups, Phase: "load", Op: op, Ops: ops, Throughput: 100 / slower,
				Group: record.Group{Name: group, Threads: 1, OfferedRate: rate}, P50: time.Duration(1e6 * slower), P99: time.Duration(2e6 * slower),
			})
		}
		add("leases", 30, "set", 30)
		add("pods", 1000, "set", 1000)
		add("pods", 1000, "create", 1)
		add("lists", 0, "list", 1000)
		sides = append(sides, run%2)
	}
	m := comparisontest.Measured(t, records)
	for i := range m.Runs {
		m.Runs[i].Position = i
	}
	c, err := reader.Of(m)
	if err != nil {
		t.Fatal(err)
	}
	pair := difference.Deciding{Pairs: []difference.Pair{{A: 0, B: 1}}, Sides: sides, Looks: stats.Looks{At: []int{6}, Level: 0.05}, Margin: 0.05}.Of(c)[0]
	var got []string
	for _, look := range pair.Parts {
		got = append(got, look.Name+" "+look.Metric)
	}
	if want := []string{"pods/set p99", "leases/set p50", "lists/list throughput"}; !pair.Decided || !slices.Equal(got, want) {
		t.Errorf("decided %t by %q, want %q", pair.Decided, got, want)
	}
}
