package experiment_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload"
)

// shapes describes each round of a plan as runs/clusters, in sorted order.
func shapes(p *experiment.Plan) string {
	var all []string
	for _, round := range p.Rounds(p.Runs) {
		owners := moreslices.Filter(round, func(r experiment.PlannedRun) bool { return !r.Guest })
		all = append(all, fmt.Sprintf("%d/%d", len(round), len(owners)))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestRoundsFallBack(t *testing.T) {
	stores := func(names ...string) func(*experiment.Spec) { return func(s *experiment.Spec) { s.Stores = names } }
	reading := func(op string, keys int) func(*experiment.Spec) {
		definition, err := workload.Parse("w.yaml", fmt.Appendf(nil, `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: %d}, values: {size: 1},
  phases: [{name: p, mix: {%s: 1}, for: 2s}]}`, keys, op))
		if err != nil {
			t.Fatal(err)
		}
		return func(s *experiment.Spec) {
			s.Stores, s.Workloads = []string{"a"}, []experiment.Workload{{Definition: definition}}
		}
	}
	for name, c := range map[string]struct {
		change    func(*experiment.Spec)
		memory    int64
		footprint experiment.Footprint
		want      string
		reasons   int
	}{
		"matrix":       {change: plantest.Repeated(2), want: "12/4 12/4"},
		"only threads": {change: func(s *experiment.Spec) { s.Stores, s.Setups[0].Nodes = []string{"a"}, []int{3} }, want: "3/1"},
		"only nodes":   {change: func(s *experiment.Spec) { s.Stores, s.Threads = []string{"a"}, []int{3} }, want: "2/2"},
		"identical setups": {change: func(s *experiment.Spec) {
			s.Stores, s.Setups = []string{"a"}, []experiment.Setup{s.Setups[0], s.Setups[0]}
			s.Setups[0].Name, s.Setups[1].Name = "x", "y"
		}, want: "12/4"},
		"many clusters": {change: stores("a", "b", "c", "d", "e"), want: "15/5 15/5", reasons: 1},
		"less memory":   {change: plantest.Repeated(1), memory: 2 << 30, want: "6/2 6/2", reasons: 1},
		"little memory": {change: plantest.Repeated(1), memory: 1 << 30, want: "2/2 2/2 2/2 6/2", reasons: 2},
		"embedded":      {change: stores("a"), footprint: experiment.Footprint{Embedded: true}, want: "6/6", reasons: 1},
		"many embedded": {change: plantest.Repeated(1), footprint: experiment.Footprint{Embedded: true}, want: "6/6 6/6", reasons: 3},
		"much data":     {change: stores("a"), footprint: experiment.Footprint{Bytes: 1 << 30}, want: "6/6", reasons: 1},
		"profiles":      {change: func(s *experiment.Spec) { s.Stores, s.Profile = []string{"a"}, []driver.ProfileKind{driver.ProfileCPU} }, want: "6/6", reasons: 1},
		"network": {change: func(s *experiment.Spec) {
			s.Stores, s.Setups[0].Distance = []string{"a"}, []time.Duration{time.Millisecond}
		}, want: "6/2"},
		"disks": {change: func(s *experiment.Spec) {
			s.Stores, s.Setups[0].Fsync = []string{"a"}, []time.Duration{0, time.Millisecond}
		}, want: "12/2"},
		"memory target": {change: func(s *experiment.Spec) { s.Stores, s.Require = []string{"a"}, []string{"memory<1GiB"} }, want: "6/6", reasons: 1},
		"other target":  {change: func(s *experiment.Spec) { s.Stores, s.Require = []string{"a"}, []string{"cpu<1ms"} }, want: "6/2"},
		"reads":         {change: reading("get", 100), want: "6/2"},
		"lists":         {change: reading("list", 100), want: "6/6", reasons: 1},
		"many keys":     {change: reading("get", experiment.MaxSharedKeys+1), want: "6/6", reasons: 1},
		"existing cluster": {change: func(s *experiment.Spec) {
			s.Setups[0].Nodes, s.Setups[0].Endpoints = []int{1}, map[string][]string{"a": {"127.0.0.1:1"}}
		}, want: "2/2 2/2 2/2", reasons: 1},
	} {
		t.Run(name, func(t *testing.T) {
			plan := plantest.Matrix(t, c.change)
			reasons, err := plan.FitRounds(c.memory, func(experiment.PlannedRun) experiment.Footprint { return c.footprint })
			if got := shapes(plan); err != nil || got != c.want || len(reasons) != c.reasons {
				t.Errorf("rounds %s, want %s; %q, %v", got, c.want, reasons, err)
			}
			for i, run := range plan.Runs {
				if run.Position != i || run.Guest && run.Threads == 16 && run.Latencies().Fsync == 0 {
					t.Errorf("run %d: %+v", i, run)
				}
			}
		})
	}
	alone := plantest.Matrix(t, stores("a"))
	if _, err := alone.FitRounds(1, func(experiment.PlannedRun) experiment.Footprint { return experiment.Footprint{} }); !errors.As(err, new(*experiment.Refused)) {
		t.Errorf("rounds of one run: %v", err)
	}
}

func TestArchivedPlansKeepTheirRounds(t *testing.T) {
	plan := plantest.Matrix(t, plantest.Repeated(1))
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	parse := func(text string) (*experiment.Plan, error) {
		return experiment.ParsePlan([]byte(text), func(string) (*workload.Definition, error) { return plan.Runs[0].Definition, nil })
	}
	earlierRelease := strings.NewReplacer(`,"round_span":"threads+nodes"`, "", `,"guest":true`, "").Replace(string(document))
	for text, want := range map[string]string{string(document): "12/4", earlierRelease: "2/2 2/2 2/2 2/2 2/2 2/2"} {
		read, err := parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := shapes(read); got != want {
			t.Errorf("rounds %s, want %s", got, want)
		}
	}
	if _, err := parse(strings.Replace(string(document), "threads+nodes", "stores", 1)); !errors.Is(err, experiment.ErrPlan) {
		t.Errorf("an unknown span: %v", err)
	}
	var earlier experiment.Earlier
	for position := range 11 {
		earlier.Complete = append(earlier.Complete, experiment.Completed{Position: position})
	}
	if missing := earlier.Missing(plan); len(missing) != 12 {
		t.Errorf("an interrupted round resumes with %d runs", len(missing))
	}
}

func TestAnExtensionHasTheRoundsOfANewPlan(t *testing.T) {
	plan, want := plantest.Matrix(t, plantest.Repeated(1)), plantest.Matrix(t, plantest.Repeated(3))
	document, err := plan.Document()
	if err == nil {
		document, err = plan.Extend(document, 3, experiment.Earlier{})
	}
	if err == nil {
		plan, err = experiment.ParsePlan(document, func(string) (*workload.Definition, error) { return want.Runs[0].Definition, nil })
	}
	if err != nil {
		t.Fatal(err)
	}
	if shapes(plan) != "12/4 12/4 12/4" || fmt.Sprint(plan.Runs) != fmt.Sprint(want.Runs) {
		t.Errorf("rounds %s, runs %v, want %v", shapes(plan), plan.Runs, want.Runs)
	}
}
