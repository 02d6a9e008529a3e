package sizing

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/target"
)

func TestTheBusiestNodeAgainstItsLimits(t *testing.T) {
	measured := record.Cost{NodeCores: new(0.25), NodeMemory: new(float64(51 << 20))}
	for name, c := range map[string]struct {
		cost  record.Cost
		setup driver.Setup
		want  string
	}{
		"no limits":     {measured, driver.Setup{}, "0.25, 51.0 MiB"},
		"both limits":   {measured, driver.Setup{NodeCPU: "0.5", NodeMemory: "512MiB"}, "0.25/0.5, 51.0/512 MiB"},
		"a larger unit": {measured, driver.Setup{NodeMemory: "2GiB"}, "0.25, 51.0 MiB/2 GiB"},
		"unknown usage": {record.Cost{}, driver.Setup{NodeCPU: "0.5", NodeMemory: "512MiB"}, ", "},
	} {
		t.Run(name, func(t *testing.T) {
			run := &targetcheck.CheckedRun{ComparedRun: &comparison.ComparedRun{Setup: &c.setup}, Clients: []target.Clients{{Phase: "stated"}}}
			run.Input.Costs = map[string]record.Cost{"stated": c.cost, "doubled": {NodeCores: new(9.0), NodeMemory: new(9e9)}}
			candidate := &Candidate{Runs: []*targetcheck.CheckedRun{run}}
			candidate.noteUsage(run)
			if got := NodeCPU.Format(candidate) + ", " + NodeMemory.Format(candidate); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
