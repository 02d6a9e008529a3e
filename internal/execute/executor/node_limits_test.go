package executor

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func (c *fakeCluster) killForMemory(name string) {
	c.report(node.LifecycleEvent{At: time.Now(), Kind: node.Exited, Node: name, Detail: "killed", OutOfMemory: true})
}

// allowLimits lets a test that is not parallel limit fake nodes, whether or not it may create cgroups.
func allowLimits(t *testing.T) {
	original := checkLimits
	t.Cleanup(func() { checkLimits = original })
	checkLimits = func(hardware.NodeLimits) error { return nil }
}

func TestAMemoryKillFailsOnlyItsRun(t *testing.T) {
	allowLimits(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = lasting(func() {
			if len(w.clusters) == 1 {
				w.clusters[0].killForMemory("node-2")
			}
		})
		plan := plantest.Plan(t, func(s *experiment.Spec) { s.Setups[0].NodeMemory = []string{"64Mi", "1Gi"} })
		outcome, err := w.Execute(t.Context(), plan)
		if err != nil || w.ended() != "failed, complete" || !errors.Is(outcome.Failure, node.ErrOutOfMemory) {
			t.Fatalf("%+v, %v: %s", outcome, err, w.ended())
		}
		namesLimit := func(text string) bool { return strings.Contains(text, "limit of "+plan.Runs[0].NodeMemory) }
		if !slices.ContainsFunc(w.runs[0].warnings, namesLimit) {
			t.Errorf("the warnings are %q", w.runs[0].warnings)
		}
	})
}

func TestTheLastSideOfARoundOutlivesAMemoryKill(t *testing.T) {
	allowLimits(t)
	w := newPairedWorld(t)
	w.on["turn a warm"] = func() error {
		at := slices.IndexFunc(w.runs, func(r *fakeRun) bool { return r.Store == "a" })
		w.clusters[at].killForMemory("node-1")
		return errors.New("connection refused")
	}
	outcome, err := w.Execute(t.Context(), plantest.Paired(t, func(s *experiment.Spec) { s.Setups[0].NodeMemory = []string{"64Mi"} }))
	if err != nil || outcome.Failed != 1 || outcome.Complete != 1 || !errors.Is(outcome.Failure, node.ErrOutOfMemory) {
		t.Errorf("%+v, %v: %s", outcome, err, w.ended())
	}
}

func TestASliceSpansManyPeriodsOfAQuota(t *testing.T) {
	allowLimits(t)
	w := newPairedWorld(t)
	_, err := w.Execute(t.Context(), plantest.Paired(t, func(s *experiment.Spec) { s.Setups[0].NodeCPU = []string{"200m"} }))
	steps, _ := w.steps()
	steps = slices.DeleteFunc(steps, func(step string) bool { return !strings.HasPrefix(step, "slice") })
	if err != nil || !slices.Equal(steps, []string{"slice 260ms", "slice 260ms"}) { // the whole phase
		t.Errorf("%q, %v", steps, err)
	}
}

func TestQuotasAndTheLoadMustFitTheCores(t *testing.T) {
	for name, c := range map[string]struct {
		quota string
		load  float64
		fits  bool
	}{
		"no quota":                   {"", 3, true},
		"both fit":                   {"0.3", 0.4, true},
		"only the quotas fit":        {"0.3", 0.6, false},
		"the quotas do not fit":      {"0.5", 0, false},
		"a core for an unknown load": {"0.2", math.NaN(), true},
		"less for an unknown load":   {"0.3", math.NaN(), false},
	} {
		warnings := quotaWarnings(experiment.PlannedRun{Nodes: 5, NodeCPU: c.quota}, c.load, 2)
		if (warnings == nil) != c.fits {
			t.Errorf("%s: %v", name, warnings)
		}
	}
}

func TestThrottlingIsThatOfTheMostThrottledNode(t *testing.T) {
	var sum throttledPeriods
	if !math.IsNaN(sum.withGrowth(nil, throttledPeriods{"a": 3}).share(time.Second)) {
		t.Error("throttling is known without a first reading")
	}
	sum = sum.withGrowth(throttledPeriods{"a": 10, "b": 10}, throttledPeriods{"a": 12, "b": 15})
	sum = sum.withGrowth(throttledPeriods{"a": 20, "b": 20}, throttledPeriods{"a": 28, "b": 21})
	got := sum.share(2 * time.Second)
	if got != 0.5 {
		t.Errorf("got %v, want 10 of 20 periods", got)
	}
}
