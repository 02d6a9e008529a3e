package experiment

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
)

func TestFitWarmUp(t *testing.T) {
	asked, compiled := load.Auto{Least: time.Second}, load.Auto{Least: 15 * time.Second, Ops: 500}
	run := Run{Workload: "w@1", load: &load.Load{Phases: []load.Phase{{Warmup: true, For: time.Minute, Auto: &asked}}}}
	description := protocol.Description{
		Capabilities: []driver.Capability{driver.CapabilityProvision}, AutoWarmUp: true,
		MinWarmUp: driver.WarmUp{Time: compiled.Least, Ops: compiled.Ops},
	}
	other := run
	other.Workload = "other@1"
	kept := &deployment{}
	for _, c := range []struct {
		name     string
		run      Run
		on       *deployment
		external bool
		want     load.Auto
	}{
		{"fresh", run, kept, false, compiled},
		{"reused", run, kept, false, asked},
		{"reused for another workload", other, kept, false, compiled},
		{"external", run, &deployment{}, true, asked},
	} {
		p := prepared{run: c.run, description: description, setup: driver.Setup{External: c.external}}
		p.fitWarmUp(c.on)
		if got := *p.run.load.Phases[0].Auto; got != c.want || len(p.warnings) > 0 {
			t.Errorf("%s: %+v with warnings %v, want %+v", c.name, got, p.warnings, c.want)
		}
	}
	if got := run.load.Phases[0].Auto; *got != (load.Auto{Least: time.Second}) {
		t.Errorf("the load that runs share was changed: %+v", got)
	}
}
