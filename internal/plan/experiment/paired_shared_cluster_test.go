package experiment_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

func TestAGuestShortensOnlyWarmUpsThatLeaveNoData(t *testing.T) {
	const shared, thread = "shared, count: 5", "thread"
	for _, c := range []struct {
		keys, phase string
		want        time.Duration
	}{
		{thread, "mix: {create: 1}, for: auto", experiment.GuestWarmUp},
		{thread, "mix: {create: 1}, for: 9s", experiment.GuestWarmUp},
		{thread, "mix: {create: 1}, for: 9ms", 9 * time.Millisecond},
		{thread, "mix: {create: 1}, ops: 9", 0},
		{thread, "mix: {create: 1}, for: 9s, rate: 1", 9 * time.Second},
		{shared, "mix: {get: 1}, for: 9s", experiment.GuestWarmUp},
		{shared, "mix: {put: 1}, for: 9s", 9 * time.Second},
	} {
		definition, err := workload.Parse("w.yaml", fmt.Appendf(nil, `{name: w, version: 1, summary: s, source: s, keys: {space: %s}, values: {size: 1},
  phases: [{name: warm, warmup: true, %s}, {name: p, mix: {%s: 1}, for: 2s}]}`, c.keys, c.phase, map[string]string{shared: "get", thread: "create"}[c.keys]))
		if err != nil {
			t.Fatal(err)
		}
		l, _, err := definition.Bind(nil)
		if err != nil {
			t.Fatal(err)
		}
		short := experiment.PlannedRun{Guest: true, Load: l.WithMinimumWarmUp(time.Minute, 50_000)}.PlannedLoad()
		warm := short.Phases[0]
		if warm.For != c.want || short.Phases[1].For != 2*time.Second || warm.Auto != nil && *warm.Auto != (load.Auto{Min: experiment.GuestWarmUp}) {
			t.Errorf("%s in a %s space: %+v", c.phase, c.keys, short.Phases)
		}
	}
}

func TestAGuestShortensAWarmUpThatOverwritesFilledKeys(t *testing.T) {
	definition, err := workloads.Find("put-then-get")
	if err != nil {
		t.Fatal(err)
	}
	l, _, err := definition.Bind(map[string]string{"warmup": "9s"})
	if err != nil {
		t.Fatal(err)
	}
	got := experiment.PlannedRun{Guest: true, Load: l}.PlannedLoad().Phases[1].For
	if got != experiment.GuestWarmUp {
		t.Errorf("the guest warms up for %v", got)
	}
}

func TestEstimateCountsASharedClusterOnce(t *testing.T) {
	all, highest := plantest.Matrix(t, plantest.Repeated(1)), plantest.Matrix(t, func(s *experiment.Spec) { s.Threads = []int{16} })
	if got, want := all.Estimate(all.Runs)-highest.Estimate(highest.Runs), 8*(experiment.TypicalPerGuest+experiment.GuestWarmUp+(286+130)*time.Millisecond); got != want { // phase and read-back
		t.Errorf("eight guests add %v, want %v", got, want)
	}
}
