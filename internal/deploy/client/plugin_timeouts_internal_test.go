package client

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestWatchdogAllowsForQueuedHolds(t *testing.T) {
	for name, c := range map[string]struct {
		hold, waited time.Duration
		overdue      bool
	}{
		"the queue drains": {10 * time.Second, 310 * time.Second, false},
		"the plugin hangs": {10 * time.Second, 400 * time.Second, true},
		"no hold":          {0, 310 * time.Second, true},
	} {
		phase := load.Phase{Name: "contend", For: 5 * time.Second, HoldFor: c.hold, Mix: []load.Share{{Op: sample.OpLock, Weight: 1}}}
		request := protocol.RunRequest{Load: &load.Load{Phases: []load.Phase{phase}}, Threads: 30, Setup: driver.Setup{Timeout: time.Second}}
		i := (&Client{grace: Grace}).newInspector(request, nil, nil)
		i.on = true
		if got := i.overdue(c.waited); (got != "") != c.overdue {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
