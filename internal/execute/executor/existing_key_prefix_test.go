package executor

import (
	"context"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/workloads"
)

func TestKeyPrefixSurvivesResume(t *testing.T) {
	plan, err := plantest.ParseAndPlan("name: x\nstores: a\nkey_prefix: /team/bench/\nsetups: [{endpoints: {a: 'far:1'}}]\nworkloads: [create-set-delete]\n")
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := experiment.ParsePlan([]byte(strings.Replace(string(document), `"/team/bench"`, `"/team/.."`, 1)), workloads.Find); err == nil {
		t.Error("an archived plan with an invalid prefix was accepted")
	}
	if plan, err = experiment.ParsePlan(document, workloads.Find); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t)
	var request protocol.RunRequest
	w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		request = r
		return steady(ctx, r, sink)
	}
	if _, err := w.Execute(t.Context(), plan); err != nil {
		t.Fatal(err)
	}
	if request.Setup.Root() != "/team/bench" || !strings.HasPrefix(request.KeyPrefix, "/team/bench/1-") {
		t.Errorf("the root is %s, and the run's keys are below %s", request.Setup.Root(), request.KeyPrefix)
	}
	expect(t, "cleanup", w.asked("clean"), "clean /team/bench/1")
}
