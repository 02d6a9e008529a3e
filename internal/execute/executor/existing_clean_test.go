package executor

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// A run removes its keys from an external cluster no matter how the run ends, and reports
// any keys that it cannot remove.
func TestRunRemovesItsKeysFromExternalCluster(t *testing.T) {
	const (
		clean   = "clean /benchctl/1"
		once    = "launch a, load a, " + clean + ", close plugin a"
		another = "launch a, load a, launch a, " + clean + ", close plugin a, close plugin a"
	)
	cases := map[string]struct {
		happens func(w *world, interrupt func())
		state   record.State
		calls   string
		warns   bool
	}{
		"complete":    {func(*world, func()) {}, record.Complete, once, false},
		"interrupted": {func(w *world, interrupt func()) { w.on["archive start"] = func() error { interrupt(); return nil } }, record.Interrupted, once, false},
		"failed": {func(w *world, _ func()) {
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				return errors.Join(steady(ctx, r, sink), errors.New("the plugin has died"))
			}
		}, record.Failed, another, false},
		"it cannot":         {func(w *world, _ func()) { w.fails(clean) }, record.Complete, once, true},
		"nothing was begun": {func(w *world, _ func()) { w.fails("load a") }, record.Failed, "launch a, load a, close plugin a", false},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			c.happens(w, interrupt)
			w.Launcher = storageLauncher{w, protocol.Inspection{ // a cluster that causes no warning
				Members: []driver.Member{{Name: "only"}}, Space: &driver.Space{Limit: 1 << 30}, WriteCost: driver.WriteCost{Copies: 1},
			}}
			plan := plantest.Plan(t, func(s *experiment.Spec) {
				s.Setups[0].Nodes, s.Setups[0].Endpoints = []int{1}, map[string][]string{"a": {"far:1"}}
			})
			if _, err := w.Execute(ctx, plan); err != nil && ctx.Err() == nil {
				t.Fatal(err)
			}
			expect(t, "calls", w.asked("launch", "load", "clean", "close"), c.calls)
			expect(t, "state", string(w.runs[0].state), string(c.state))
			warnings := strings.Join(w.runs[0].warnings, "; ")
			if want := "a, 1 node, 1 thread: the run's keys are still in the cluster under /benchctl/1-"; strings.HasPrefix(warnings, want) != c.warns || (w.asked("show what is left") != "") != c.warns {
				t.Errorf("warnings: %s", warnings)
			}
		})
	}
}

// The plugin receives the cluster's secret, but the archive does not.
func TestASecretIsNotArchived(t *testing.T) {
	w := newWorld(t)
	told := ""
	w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		told = r.Setup.Secret
		return errors.Join(steady(ctx, r, sink), errors.New("wrong password "+told))
	}
	if _, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1))); err != nil {
		t.Fatal(err)
	}
	run := w.runs[0]
	if told != "the secret" || strings.Contains(string(run.Setup)+run.failure, told) {
		t.Errorf("told %q; archived %s, %s", told, run.Setup, run.failure)
	}
}
