package runcmd

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

func TestTimeLeftFollowsThePace(t *testing.T) {
	var runs []experiment.PlannedRun
	var estimates []experiment.RunEstimate
	for i, minutes := range []time.Duration{1, 1, 1, 1, 6} {
		runs, estimates = append(runs, experiment.PlannedRun{Position: i}), append(estimates, experiment.RunEstimate{Typical: minutes * time.Minute})
	}
	var left timeLeft
	now := time.Unix(0, 0)
	expect := func(when string, want time.Duration) {
		t.Helper()
		if got := left.at(now).Round(time.Second); got != want {
			t.Errorf("%s: %v left, want %v", when, got, want)
		}
	}
	left.plan(runs, estimates)
	left.start(now, runs[0], runs[1])
	expect("at the start", 10*time.Minute)
	now = now.Add(time.Minute)
	expect("within a round", 9*time.Minute)
	now = now.Add(5 * time.Minute)
	expect("in a round that is late", 8*time.Minute)
	if left.end(now, true) || !left.end(now, true) {
		t.Error("a round ends with its last run")
	}
	expect("after a slow round", 16*time.Minute) // with the prior, 8 minutes were needed for 4
	left.start(now, runs[2])
	left.end(now, false)
	expect("after a failed run", 14*time.Minute)
	left.plan(runs[4:], estimates[4:])
	expect("after an interim analysis", 9*time.Minute)
}

func TestOnlyALongExperimentLogsTheTimeLeft(t *testing.T) {
	definition, err := workloads.Find("create-set-delete")
	testenv.Must(t, err)
	for repeat, want := range map[int]bool{1: false, 100: true} {
		s := experiment.Defaults()
		s.Stores, s.Repeat, s.Workloads = []string{"a"}, repeat, []experiment.Workload{{Definition: definition}}
		plan, err := experiment.NewPlan(s)
		testenv.Must(t, err)
		var out strings.Builder
		p := newProgress(cmdenv.NewConsole(cmdenv.NewText(&out)), plan, "a.db")
		p.ExperimentStarted(1, plan.Runs)
		p.RunStarted(plan.Runs[0])
		if bar := p.drawBar(cmdenv.UsualWidth); !strings.Contains(bar, " left") {
			t.Errorf("status %q", bar)
		}
		p.RunEnded(plan.Runs[0], 1, record.Complete, time.Second, nil)
		if got := strings.HasSuffix(out.String(), " left\n"); got != want {
			t.Errorf("%d repeats:\n%s", repeat, &out)
		}
	}
}

func TestNoTimeIsAnnouncedUntilEachStoreHasRun(t *testing.T) {
	definition, err := workloads.Find("dbtester")
	testenv.Must(t, err)
	s := experiment.Defaults()
	s.Stores = []string{"a", "b"}
	s.Setups[0].Nodes = []int{3}
	s.Repeat = 3
	s.Workloads = []experiment.Workload{{Definition: definition}}
	plan, err := experiment.NewPlan(s)
	testenv.Must(t, err)
	var left timeLeft
	left.plan(plan.Runs, plan.Estimates(plan.Runs))
	if got := describeDuration(plan, left.remaining); got != unknownDuration {
		t.Errorf("announced %q", got)
	}
	now := time.Unix(0, 0)
	for i, want := range []time.Duration{0, 22 * time.Minute} {
		left.start(now, plan.Runs[i])
		now = now.Add([]time.Duration{10 * time.Minute, time.Minute}[i])
		left.end(now, true)
		if got := left.at(now).Round(time.Second); got != want {
			t.Errorf("after run %d: %v left, want %v", i+1, got, want)
		}
	}
}
