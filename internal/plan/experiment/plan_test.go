package experiment_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/workloads"
)

func TestEachRepeatShufflesAllCombinations(t *testing.T) {
	plan, err := experiment.NewPlan(plantest.Spec(t))
	if err != nil {
		t.Fatal(err)
	}
	const combinations = 2 * 2 * 2 * 2
	if len(plan.Runs) != 4*combinations {
		t.Fatalf("%d runs", len(plan.Runs))
	}
	var orders []string
	for repeat := range 4 {
		var order []string
		for _, run := range plan.Runs[repeat*combinations : (repeat+1)*combinations] {
			if run.Repeat != repeat || run.Seed != 9+uint64(repeat) || plan.Runs[run.Position].Combination() != run.Combination() {
				t.Errorf("run %+v in repeat %d", run, repeat)
			}
			order = append(order, run.Combination())
		}
		orders = append(orders, strings.Join(order, ";"))
		slices.Sort(order)
		if len(slices.Compact(order)) != combinations {
			t.Errorf("repeat %d has a combination twice", repeat)
		}
	}
	slices.Sort(orders)
	if len(slices.Compact(orders)) != 4 {
		t.Error("two repeats have the same order")
	}
	again, err := experiment.NewPlan(plantest.Spec(t))
	if err != nil {
		t.Fatal(err)
	}
	for i := range plan.Runs {
		if plan.Runs[i].Combination() != again.Runs[i].Combination() {
			t.Fatal("the same seed gives another order")
		}
	}
}

func TestGateRunsBothSidesInSuccession(t *testing.T) {
	s := plantest.Spec(t)
	s.Stores, s.Repeat, s.Gate = []string{"a"}, 10, &design.Gate{Baseline: "old"}
	s.Setups = []experiment.Setup{s.Setups[0], s.Setups[0]}
	s.Setups[0].Name, s.Setups[1].Name = "old", "new"
	plan, err := experiment.NewPlan(s)
	if err != nil {
		t.Fatal(err)
	}
	first := map[string]int{}
	for pair := range slices.Chunk(plan.Runs, 2) {
		if pair[0].ComparisonKey() != pair[1].ComparisonKey() || pair[0].Repeat != pair[1].Repeat {
			t.Fatalf("%s is followed by %s", pair[0], pair[1])
		}
		first[pair[0].Setup]++
	}
	if first["old"] < 20 || first["new"] < 20 {
		t.Errorf("the order of the sides is not random: %v", first)
	}
	if rounds := plan.Rounds(plan.Runs); len(rounds) != len(plan.Runs) {
		t.Errorf("%d unpaired runs are executed in %d rounds", len(plan.Runs), len(rounds))
	}
}

func TestRejectsInvalidSpecs(t *testing.T) {
	cases := map[string]struct {
		change func(*experiment.Spec)
		want   string
	}{
		"no store":      {func(s *experiment.Spec) { s.Stores = nil }, "no store is given"},
		"no repeat":     {func(s *experiment.Spec) { s.Repeat = -1 }, "repeats -1: want at least 1"},
		"no node":       {func(s *experiment.Spec) { s.Setups[0].Nodes = []int{0} }, "nodes 0: want at least 1"},
		"no thread":     {func(s *experiment.Spec) { s.Threads = []int{-1} }, "threads -1: want at least 1"},
		"many threads":  {func(s *experiment.Spec) { s.Threads = []int{1<<32 + 1} }, "threads 4294967297: want at most 1000000"},
		"many nodes":    {func(s *experiment.Spec) { s.Setups[0].Nodes = []int{1<<32 + 1} }, "nodes 4294967297: want at most 1000"},
		"many repeats":  {func(s *experiment.Spec) { s.Repeat = 1 << 40 }, "repeats 1099511627776: want at most 100000"},
		"other option":  {func(s *experiment.Spec) { s.Setups[0].Options = map[string]map[string][]string{"c": {}} }, "store c, but the experiment uses only a, b"},
		"bad parameter": {func(s *experiment.Spec) { s.Workloads[0].Params["size"] = []string{"x"} }, `"x" is not an integer`},
		"password in a URL": {func(s *experiment.Spec) { s.Setups[0].Endpoints = map[string][]string{"a": {"http://me:secret@x:1"}} },
			"an endpoint of a contains a user name or password"},
		"label of a setup": {func(s *experiment.Spec) { s.Setups[0].Name, s.Labels = "durable", map[string]string{"setup": "x"} },
			`the label "setup" is reserved for setup names such as "durable"`},
		"too many":        {func(s *experiment.Spec) { s.Repeat = 1e5 }, "number of runs is 1,600,000, which exceeds the limit of 100,000"},
		"nothing is left": {func(s *experiment.Spec) { s.Exclude = append(s.Exclude, expression(t, "nodes:(1 OR 3)")) }, "every run is excluded"},
	}
	for name, c := range cases {
		s := plantest.Spec(t)
		c.change(&s)
		if _, err := experiment.NewPlan(s); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %s", name, err, c.want)
		}
	}
}

func TestOptionsAreSwept(t *testing.T) {
	s := plantest.Spec(t)
	s.Workloads[0].Params, s.Threads, s.Repeat = nil, []int{1}, 1
	s.Setups = []experiment.Setup{{Nodes: []int{1}, Reads: []driver.Consistency{driver.Linearizable}, Options: map[string]map[string][]string{"a": {"binary": {"", "x", "y"}, "sync": {"true", "false"}}}}}
	plan, err := experiment.NewPlan(s)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, run := range plan.Runs {
		names = append(names, run.String())
	}
	slices.Sort(names)
	want := []string{
		"a, 1 node, 1 thread, binary x, sync false", "a, 1 node, 1 thread, binary x, sync true",
		"a, 1 node, 1 thread, binary y, sync false", "a, 1 node, 1 thread, binary y, sync true",
		"a, 1 node, 1 thread, sync false", "a, 1 node, 1 thread, sync true", "b, 1 node, 1 thread",
	}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Error(diff)
	}
}

func expression(t *testing.T, text string) *selection.Expression {
	t.Helper()
	s, err := selection.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestPlanIsProductOfListsMinusExclusions(t *testing.T) {
	s := plantest.Spec(t)
	readWrite, err := workloads.Find("read-write")
	if err != nil {
		t.Fatal(err)
	}
	s.Workloads = []experiment.Workload{{Definition: s.Workloads[0].Definition}, {Definition: readWrite, Params: map[string][]string{"reads": {"0", "100"}}}}
	s.Setups = []experiment.Setup{
		{Name: "plain", Nodes: []int{1, 3}, Reads: []driver.Consistency{driver.Linearizable, driver.Sequential}},
		{Name: "loose", Nodes: []int{1}, Reads: []driver.Consistency{driver.Linearizable}, Options: map[string]map[string][]string{"a": {"sync": {"false"}}}},
	}
	s.Labels["purpose"], s.Repeat = "test", 1
	const all = 2 * (2*2 + 1) * 2 * 3
	cases := map[string]struct {
		exclude []string
		runs    int
	}{
		"nothing":       {nil, all},
		"a store":       {[]string{"store:b nodes:3"}, all - 2*2*3},
		"two":           {[]string{"threads:10", "workload:read-write"}, 2 * 5 * 1 * 1},
		"a parameter":   {[]string{"param.reads:100"}, all - 2*5*2},
		"reads":         {[]string{"reads:sequential"}, 2 * 3 * 2 * 3},
		"an option":     {[]string{"option.sync:false"}, all - 2*3},
		"a setup":       {[]string{"label.setup:loose"}, all - 2*2*3},
		"all but one":   {[]string{"-(store:a label.purpose:test nodes:3 reads:sequential threads:1 param.reads:0)"}, 1},
		"what is twice": {[]string{"nodes:3", "nodes:3 threads:1"}, 2 * 3 * 2 * 3},
	}
	for name, c := range cases {
		s.Exclude = nil
		for _, text := range c.exclude {
			s.Exclude = append(s.Exclude, expression(t, text))
		}
		plan, err := experiment.NewPlan(s)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if len(plan.Runs) != c.runs {
			t.Errorf("%s: %d runs, want %d", name, len(plan.Runs), c.runs)
		}
	}
}

func TestACombinationIsPlannedOnceEvenIfListsOverlap(t *testing.T) {
	s := plantest.Spec(t)
	s.Threads = []int{1, 1}
	s.Setups = append(s.Setups, s.Setups[0])
	s.Workloads = append(s.Workloads, s.Workloads[0])
	s.Workloads[0].Params = map[string][]string{"size": {"1", "01", "2"}}
	plan, err := experiment.NewPlan(s)
	if err != nil {
		t.Fatal(err)
	}
	if want := 2 * 2 * 1 * 2 * 4; len(plan.Runs) != want {
		t.Errorf("%d runs, want %d", len(plan.Runs), want)
	}
}

func TestRejectsOperationUnsupportedByPlugin(t *testing.T) {
	plan, err := experiment.NewPlan(plantest.Spec(t))
	if err != nil {
		t.Fatal(err)
	}
	_, err = plan.DriverSetup(protocol.Description{Name: "a", Ops: []sample.Op{sample.OpCreate, sample.OpSet}}, plan.Runs[0])
	if err == nil || err.Error() != "workload create-set-delete@1 needs the operation delete, which plugin a does not support; it supports create, set" {
		t.Error(err)
	}
}
