package cli

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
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
func executeAsEstimated(plan *experiment.Plan) (executed []experiment.Run) {
	pending := slices.Clone(plan.Runs)
	var archived []record.Run
	var now time.Time
	for {
		var next []experiment.Run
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
		pending = slices.DeleteFunc(pending, func(r experiment.Run) bool { return r.Position == run.Position })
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
					orFatal(t, err)
					plan, err := experiment.NewPlan(spec)
					orFatal(t, err)
					return plan
				}
				hasVerdict := func(plan *experiment.Plan) bool {
					return len(runcmd.FirstRepeats(executeAsEstimated(plan), file.fewest)) == len(runcmd.FirstRepeats(plan.Runs, file.fewest))
				}
				plan := planWith(budget.String())
				want := plan.Estimate(executeAsEstimated(plan))
				if got := runcmd.TotalEstimate(plan, runcmd.ExpectedRuns(plan, plan.Runs)).Typical; got != want || got == 0 {
					t.Errorf("budget %v: the estimate is %v, but the runs take %v", budget, got, want)
				}

				var out strings.Builder
				p := runcmd.NewProgress(cmdenv.NewConsole(cmdenv.NewText(&out)), plan, "a.db")
				p.ExperimentStarted(1, plan.Runs)
				p.Looked(plan.Runs)
				expectMentions(t, out.String(), "about "+runcmd.Roughly(want))
				if got := p.TimeLeft.Remaining.Typical; got != want {
					t.Errorf("budget %v: the bar covers %v, want %v", budget, got, want)
				}

				_, enough, advised := strings.Cut(runcmd.DescribeLeastTime(plan, plan.Runs), "--budget ")
				if advised == hasVerdict(plan) || advised && !hasVerdict(planWith(enough)) {
					t.Errorf("budget %v: the advised budget is %q", budget, enough)
				}
			}
		})
	}
}

func TestLawTheAdvisedBudgetAllowsTheAdvisedRepeats(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	advised := regexp.MustCompile(`benchctl (suite run .*? --repeat (\d+))`)
	// Neither noisy pair of stores lets the advised experiment stop early.
	for flags, milliseconds := range map[string][2]time.Duration{
		"--budget 1s":             {4, 6},
		"--budget 45s":            {20, 30},
		"--budget 50s --repeat 3": {20, 30},
	} {
		t.Run(flags, func(t *testing.T) {
			l := newRoundsLab(t)
			l.beforeRound = func(round int, stores map[string]storeModel, _ func()) {
				stores["beta"] = storeWithLatency(milliseconds[round%2] * time.Millisecond)
			}
			answer, _ := l.run("suite run compare-stores"+oneSetup+" "+flags, cmdenv.ExitDone)
			advice := advised.FindStringSubmatch(strings.Join(strings.Fields(strings.ReplaceAll(answer, `\`, "")), " "))
			if advice == nil {
				t.Fatalf("the answer has no command:\n%s", answer)
			}
			l.run(advice[1], cmdenv.ExitDone)
			var repeats int
			db, err := sql.Open("sqlite3", filepath.Join(l.dir, "a.db"))
			orFatal(t, err)
			defer db.Close()
			orFatal(t, db.QueryRow("select max(repeat) + 1 from runs where experiment = 2").Scan(&repeats))
			if fmt.Sprint(repeats) != advice[2] {
				t.Errorf("%s ended after %d repeats", advice[1], repeats)
			}
		})
	}
}
