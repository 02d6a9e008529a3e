package runcmd

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

// budgetedFiles holds experiment files that lack their duration, and the repeats that a verdict needs.
var budgetedFiles = map[string]struct {
	source string
	fewest int
}{
	"unpaired": {"stores: [a, b]\nworkloads: [{workload: put-then-get, params: {duration: %v}}]", 4},
	"unequal repeats": {`stores: [a, b]
paired: true
precision: 10%%
brief_single_node: true
other_setups_for: 1s
setups: [{nodes: [1, 3]}]
workloads: [{workload: put-then-get, params: {duration: %v}}]`, 3},
	"gate": {`stores: a
setups: [{name: a, nodes: 1}, {name: b, nodes: 1}]
workloads:
  - {workload: put-then-get, params: {duration: %v}, fail_on: p99>+10%%}
  - {workload: read-write, fail_on: p99>+10%%}`, 6},
}

// executeAsEstimated asks the stopping rule before every run, and returns the runs that it chooses.
func executeAsEstimated(plan *experiment.Plan) (executed []experiment.PlannedRun) {
	pending := slices.Clone(plan.Runs)
	var archived []record.Run
	var now time.Time
	for {
		var next []experiment.PlannedRun
		if plan.Adaptive() {
			next = experiment.WithinBudget(plan, pending, archived, func(string) bool { return true })
		} else {
			next = experiment.HeadlineRuns(plan, pending, archived, true)
		}
		if len(next) == 0 {
			return executed
		}
		run := next[0]
		end := now.Add(plan.Estimate(next[:1]))
		archived = append(archived, record.Run{Position: run.Position, State: record.Complete, StartedAt: now, EndedAt: end})
		now = end
		executed = append(executed, run)
		pending = slices.DeleteFunc(pending, func(r experiment.PlannedRun) bool { return r.Position == run.Position })
	}
}

func TestLawTheEstimateFollowsTheStoppingRule(t *testing.T) {
	for name, file := range budgetedFiles {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			for budget := time.Second; budget < 2*time.Hour; budget *= 2 {
				duration := time.Duration(1+random.IntN(30)) * time.Second
				planWith := func(budget string) *experiment.Plan {
					source := "name: x\nrepeat: 8\nbudget: " + budget + "\n" + fmt.Sprintf(file.source, duration)
					spec, err := experiment.ParseFile("x.yaml", []byte(source), workloads.Find)
					testenv.Must(t, err)
					plan, err := experiment.NewPlan(spec)
					testenv.Must(t, err)
					return plan
				}
				hasVerdict := func(plan *experiment.Plan) bool {
					return len(firstRepeats(executeAsEstimated(plan), file.fewest)) == len(firstRepeats(plan.Runs, file.fewest))
				}
				plan := planWith(budget.String())
				want := plan.Estimate(executeAsEstimated(plan))
				if got := totalEstimate(plan, expectedRuns(plan, plan.Runs)).Typical; got != want || got == 0 {
					t.Errorf("budget %v: the estimate is %v, but the runs take %v", budget, got, want)
				}

				var out strings.Builder
				p := newProgress(cmdenv.NewConsole(cmdenv.NewText(&out)), plan, "a.db")
				p.ExperimentStarted(1, plan.Runs)
				p.Looked(plan.Runs)
				expectMentions(t, out.String(), "about "+roughly(want))
				if got := p.timeLeft.remaining.Typical; got != want {
					t.Errorf("budget %v: the bar covers %v, want %v", budget, got, want)
				}

				_, enough, advised := strings.Cut(describeLeastTime(plan, plan.Runs), "--budget ")
				if advised == hasVerdict(plan) || advised && !hasVerdict(planWith(enough)) {
					t.Errorf("budget %v: the advised budget is %q", budget, enough)
				}
			}
		})
	}
}
