package executor

import (
	"errors"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestOnlyARefusedSettingStopsTheExperiment(t *testing.T) {
	for name, c := range map[string]struct {
		option  string
		call    string
		failure error
		runs    int
	}{
		"a refused setting":            {"flag.size", "deploy cluster 1", node.ErrRefused, 1},
		"settings that worked earlier": {"flag.size", "deploy cluster 2", node.ErrRefused, 3},
		"another failure":              {"flag.size", "deploy cluster 1", node.ErrNotReady, 3},
		"another program":              {"binary", "deploy cluster 1", node.ErrRefused, 3},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.description.Options = []driver.Option{{Name: "flag.*", Type: driver.String}, {Name: "binary", Type: driver.Program}}
			w.on[c.call] = func() error { return c.failure }
			outcome, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) {
				s.Repeat = 3
				s.Setups[0].Options = map[string]map[string][]string{"a": {c.option: {"/bin/sh"}}}
			}))
			if len(w.runs) != c.runs || outcome.Failed != 1 || errors.Is(err, c.failure) != (c.runs == 1) {
				t.Errorf("%d runs with %+v and %v, want %d", len(w.runs), outcome, err, c.runs)
			}
		})
	}
}

func TestAnIgnoredSettingIsRefused(t *testing.T) {
	var p prepared
	p.run.Options = map[string]string{"config.maxclients": "9000000"}
	for option, refused := range map[string]bool{"config.maxclients": true, "config.other": false} {
		err := checkSettingsApplied(p, driver.ServerState{Ignored: map[string]string{option: "4064"}})
		if errors.Is(err, errSettingRefused) != refused {
			t.Errorf("%s: %v", option, err)
		}
	}
}
