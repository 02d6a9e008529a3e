package experiment_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestRoundsAreResumedAndSkippedAsAUnit(t *testing.T) {
	plan := plantest.Paired(t, func(s *experiment.Spec) { s.Stores, s.Threads, s.Repeat = []string{"a", "b", "c"}, []int{1, 2}, 2 })
	rounds := plan.Rounds(plan.Runs)
	if len(rounds) != 2 || slices.ContainsFunc(rounds, func(runs []experiment.PlannedRun) bool { return len(runs) != 6 }) {
		t.Fatalf("rounds: %v", rounds)
	}
	var earlier experiment.Earlier
	for position := range 8 {
		earlier.Complete = append(earlier.Complete, experiment.Completed{Position: position})
	}
	if missing := earlier.Missing(plan); len(missing) != 6 || missing[0].Position != 6 {
		t.Errorf("missing: %v", missing)
	}
	if needed := experiment.NeededByPairs(plan, plan.Runs, experiment.Pairs(plan)[:1]); len(needed) != 12 {
		t.Errorf("one undecided pair needs %v", needed)
	}
}

func TestPlansThatCannotBePaired(t *testing.T) {
	phase := func(p load.Phase) func(*experiment.Plan) {
		return func(plan *experiment.Plan) { plan.Runs[0].Load = &load.Load{Phases: []load.Phase{p}} }
	}
	for want, change := range map[string]func(*experiment.Plan){
		"cannot be reused":   func(p *experiment.Plan) { p.ReuseClusters = true },
		"one load generator": func(p *experiment.Plan) { p.Hosts = []string{experiment.Local, experiment.Local} },
		"has no other store": func(p *experiment.Plan) { p.Runs = p.Runs[:1] },
		"the limit is 8":     func(p *experiment.Plan) { p.Runs = slices.Repeat(p.Runs, 5) },
		"two setups use the cluster": func(p *experiment.Plan) {
			p.Runs[0].Endpoints, p.Runs[1].Endpoints = []string{"localhost:1"}, []string{"http://127.0.0.1:1"}
		},
		"injects faults":      phase(load.Phase{Warmup: true, Faults: []load.PlannedFault{{}}}),
		"searches for a rate": phase(load.Phase{Rate: 1, Until: &load.Bound{}}),
		"is an open loop":     phase(load.Phase{Rate: 1}),
		"has think time":      phase(load.Phase{Think: 1}),
		"active threads":      phase(load.Phase{Active: 1}),
		"has watchers":        phase(load.Phase{Watchers: 1}),
		"has a barrier":       phase(load.Phase{Mix: []load.Share{{Op: sample.OpBarrierEnter}}}),
		"sessions to expire":  phase(load.Phase{Mix: []load.Share{{Op: sample.OpExpire}}}),
	} {
		plan := plantest.Paired(t, plantest.Repeated(1))
		change(plan)
		if err := plan.CheckPaired(""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
