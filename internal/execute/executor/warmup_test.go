package executor

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestFitWarmUp(t *testing.T) {
	asked, compiled := load.Auto{Min: time.Second}, load.Auto{Min: 15 * time.Second, Ops: 500}
	run := experiment.PlannedRun{Workload: "w@1", Load: &load.Load{Phases: []load.Phase{{Warmup: true, For: time.Minute, Auto: &asked}}}}
	description := protocol.Description{
		Capabilities: []driver.Capability{driver.CapabilityProvision},
		MinWarmUp:    driver.WarmUp{Time: compiled.Min, Ops: compiled.Ops},
	}
	other := run
	other.Workload = "other@1"
	kept := &deployment{}
	for _, c := range []struct {
		name     string
		run      experiment.PlannedRun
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
		if err := p.fitWarmUp(c.on); err != nil {
			t.Fatal(err)
		}
		if got := *p.run.Load.Phases[0].Auto; got != c.want || len(p.warnings) > 0 {
			t.Errorf("%s: %+v with warnings %v, want %+v", c.name, got, p.warnings, c.want)
		}
	}
	if got := run.Load.Phases[0].Auto; *got != (load.Auto{Min: time.Second}) {
		t.Errorf("the load that runs share was changed: %+v", got)
	}
}

func TestARunRecordsThatItsStoreWasCold(t *testing.T) {
	compiled := driver.WarmUp{Time: 15 * time.Second, Ops: 500}
	plan := &experiment.Plan{Runs: []experiment.PlannedRun{{Store: "a"}, {Store: "b"}}}
	mix := []load.Share{{Op: sample.OpSet}}
	for name, c := range map[string]struct {
		warmUp         time.Duration
		auto           *load.Auto
		least          driver.WarmUp
		external, want bool
	}{
		"too short":       {warmUp: time.Second, least: compiled, want: true},
		"none":            {least: compiled, want: true},
		"long enough":     {warmUp: compiled.Time, least: compiled},
		"automatic":       {warmUp: time.Second, auto: &load.Auto{}, least: compiled},
		"no JIT compiler": {},
		"external":        {least: compiled, external: true},
	} {
		phases := []load.Phase{{Name: "warm-up", Warmup: true, For: c.warmUp, Auto: c.auto, Mix: mix}, {Name: "writes", For: time.Second, Mix: mix}}
		p := prepared{
			run:         experiment.PlannedRun{RunTerms: design.RunTerms{Threads: 1}, Load: &load.Load{Phases: phases}},
			description: protocol.Description{Capabilities: []driver.Capability{driver.CapabilityProvision}, MinWarmUp: c.least},
			setup:       driver.Setup{External: c.external},
		}
		p.warnIfCold(plan, &deployment{})
		got := len(p.warnings) == 1 && p.warnings[0].Code == warning.ColdStore.Code
		if got != c.want {
			t.Errorf("%s: got the warnings %v", name, p.warnings)
		}
	}
}

func TestRunsOnAReusedClusterAreColdUntilTheyHaveWarmedIt(t *testing.T) {
	plan := &experiment.Plan{Runs: []experiment.PlannedRun{{Store: "a"}, {Store: "b"}}}
	d := &deployment{}
	for i, c := range []struct {
		op   sample.Op
		cold bool
	}{{sample.OpSet, true}, {sample.OpSet, true}, {sample.OpSet, true}, {sample.OpSet, false}, {sample.OpGet, true}} {
		phases := []load.Phase{{Name: "load", For: 5 * time.Second, Mix: []load.Share{{Op: c.op}}}}
		p := prepared{
			run:         experiment.PlannedRun{RunTerms: design.RunTerms{Threads: 1}, Load: &load.Load{Phases: phases}},
			description: protocol.Description{Capabilities: []driver.Capability{driver.CapabilityProvision}, MinWarmUp: driver.WarmUp{Time: 15 * time.Second}},
		}
		p.warnIfCold(plan, d)
		d.cluster = struct{ Cluster }{}
		if (len(p.warnings) > 0) != c.cold {
			t.Errorf("run %d has the warnings %v", i+1, p.warnings)
		}
	}
}
