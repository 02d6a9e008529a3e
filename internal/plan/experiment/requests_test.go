package experiment_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestLockNotes(t *testing.T) {
	const recipe = "s use the generic recipe (a queue of ephemeral sequential keys)"
	locker := protocol.Description{Capabilities: []driver.Capability{driver.CapabilityNativeLock}}
	for name, c := range map[string]struct {
		op     sample.Op
		native bool
		plugin protocol.Description
		want   string
	}{
		"native":                 {sample.OpLock, true, locker, "locks use the store's native lock"},
		"the phase does not ask": {sample.OpLock, false, locker, "lock" + recipe},
		"an old plugin":          {sample.OpLock, true, protocol.Description{}, "lock" + recipe},
		"no native election":     {sample.OpElection, true, locker, "election" + recipe},
		"no locks":               {sample.OpGet, false, locker, ""},
	} {
		phase := load.Phase{Native: c.native, Mix: []load.Share{{Op: c.op, Weight: 1}}}
		warmUp := load.Phase{Warmup: true, Native: !c.native, Mix: phase.Mix}
		if got := strings.Join(experiment.LockNotes(&load.Load{Phases: []load.Phase{warmUp, phase, phase}}, c.plugin), "; "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
