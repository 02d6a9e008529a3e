package executor

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// withFullSpeed plans a warm-up at full speed for the store a.
func withFullSpeed(plan *experiment.Plan) *experiment.Plan {
	for i, run := range plan.Runs {
		if run.Store == "a" {
			plan.Runs[i].ClusterWarmUp = driver.WarmUp{Time: 15 * time.Second}
		}
	}
	return plan
}

func TestEachClusterGetsFullSpeedOnceWithinItsFirstRun(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*experiment.Spec)
		calls  string
		want   []bool
	}{
		"fresh":  {plantest.Repeated(2), "deploy cluster 1, load a, deploy cluster 2, load a", []bool{true, true}},
		"reused": {reusing(2), "deploy cluster 1, load a, load a", []bool{true, false}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.description.LoadFeatures = load.Features
			var got []bool
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				got = append(got, r.Load.FullSpeed != nil)
				return steady(ctx, r, sink)
			}
			outcome, err := w.Execute(t.Context(), withFullSpeed(plantest.Plan(t, c.change)))
			if err != nil || outcome.Complete != 2 {
				t.Fatalf("%+v, %v", outcome, err)
			}
			expect(t, "calls", w.asked("deploy", "load", "clean"), c.calls)
			if !slices.Equal(got, c.want) {
				t.Errorf("the runs had full speed: %v, want %v", got, c.want)
			}
		})
	}
}

func TestAnEngineWithoutFullSpeedMeasuresNoColdCluster(t *testing.T) {
	w := newWorld(t)
	w.description.LoadFeatures = nil
	outcome, err := w.Execute(t.Context(), withFullSpeed(plantest.Plan(t, plantest.Repeated(1))))
	if err == nil || outcome.Complete != 0 {
		t.Errorf("%+v, %v", outcome, err)
	}
	expect(t, "calls", w.asked("load"), "")
}

func TestAFailureAtFullSpeedFailsItsRun(t *testing.T) {
	w := newWorld(t)
	w.description.LoadFeatures = load.Features
	w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		if r.Load.FullSpeed != nil {
			return errors.New("warm up at full speed: the connection broke")
		}
		return steady(ctx, r, sink)
	}
	outcome, err := w.Execute(t.Context(), withFullSpeed(plantest.Plan(t, plantest.Repeated(1))))
	if outcome.Complete != 0 || outcome.Failed != 1 {
		t.Errorf("%+v, %v", outcome, err)
	}
}

func TestPairedSidesAreAllWarmBeforeTheFirstSlice(t *testing.T) {
	w := newPairedWorld(t)
	w.description.LoadFeatures = load.Features
	w.fullSpeed = "a"
	outcome, err := w.Execute(t.Context(), withFullSpeed(plantest.Paired(t, plantest.Repeated(1))))
	if err != nil || outcome.Complete != 2 {
		t.Fatalf("%+v, %v", outcome, err)
	}
	steps, order := w.steps()
	want := []string{"open", "open", "full speed", "verify", "warm", "warm", "verify", "verify"}
	if !slices.Equal(steps[:len(want)], want) || order[2:4] != "aa" {
		t.Errorf("the stores %s took the turns %q, want %q first", order, steps, want)
	}
}
