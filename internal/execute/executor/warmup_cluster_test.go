package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func isClusterWarmUp(r protocol.RunRequest) bool { return strings.HasSuffix(r.KeyPrefix, "/warm-up") }

func withClusterWarmUps(plan *experiment.Plan) *experiment.Plan {
	for i := range plan.Runs {
		plan.Runs[i].ClusterWarmUp = driver.WarmUp{Time: 15 * time.Second}
	}
	return plan
}

func TestEachClusterIsWarmedUpOnce(t *testing.T) {
	const warm, run = "load a, clean /benchctl/warm, ", "load a"
	for name, c := range map[string]struct {
		change func(*experiment.Spec)
		want   string
	}{
		"fresh":  {plantest.Repeated(2), "deploy cluster 1, " + warm + run + ", deploy cluster 2, " + warm + run},
		"reused": {reusing(2), "deploy cluster 1, " + warm + run + ", " + run},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			outcome, err := w.Execute(t.Context(), withClusterWarmUps(plantest.Plan(t, c.change)))
			if err != nil || outcome.Complete != 2 {
				t.Fatalf("%+v, %v", outcome, err)
			}
			expect(t, "calls", w.asked("deploy", "load", "clean"), c.want)
		})
	}
}

func TestOnlyTheOutcomeOfAClusterWarmUpReachesTheRun(t *testing.T) {
	for name, c := range map[string]struct {
		outcome driver.IncidentKind
		steady  bool
	}{
		"steady":     {record.WarmUpSteady, true},
		"not steady": {record.WarmUpNotSteady, false},
		"unknown":    {"session-lost", false},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				if !isClusterWarmUp(r) {
					return steady(ctx, r, sink)
				}
				if r.Verify != load.VerifyNone {
					t.Errorf("the warm-up is verified with %s", r.Verify)
				}
				return errors.Join(
					sink.Incident(0, driver.Incident{Kind: c.outcome}),
					sink.Failure(1, record.Failure{Count: 3}),
					sink.Verdict(1, record.Verdict{Result: record.Violated}),
					steady(ctx, r, sink))
			}
			outcome, err := w.Execute(t.Context(), withClusterWarmUps(plantest.Plan(t, plantest.Repeated(1))))
			if err != nil || outcome.Complete != 1 {
				t.Fatalf("%+v, %v", outcome, err)
			}
			has := func(kind string) bool {
				return slices.ContainsFunc(w.runs[0].events, func(e record.Event) bool { return e.Kind == kind })
			}
			if !has(record.ClusterWarmUp) || has(record.WarmUpNotSteady) == c.steady || has("session-lost") {
				t.Errorf("events: %+v", w.runs[0].events)
			}
		})
	}
}

func TestAFailedClusterWarmUpFailsItsRun(t *testing.T) {
	w := newWorld(t)
	w.load = func(_ context.Context, r protocol.RunRequest, _ protocol.Sink) error {
		if !isClusterWarmUp(r) {
			t.Error("the cold cluster was measured")
		}
		return errors.New("no session")
	}
	outcome, _ := w.Execute(t.Context(), withClusterWarmUps(plantest.Plan(t, plantest.Repeated(1))))
	if outcome.Complete != 0 {
		t.Errorf("%+v", outcome)
	}
	expect(t, "states", w.ended(), "failed")
}
