package safety

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

func TestAdaptToExistingLowersOnlyDefaults(t *testing.T) {
	definition, err := workloads.Find("read-write@2")
	if err != nil {
		t.Fatal(err)
	}
	withHistory := func(limit int64) protocol.Inspection {
		return protocol.Inspection{WriteCost: driver.WriteCost{Copies: 3, Overhead: 2048, History: true}, Space: &driver.Space{Limit: limit}}
	}
	withConnections := func(inUse int) protocol.Inspection {
		return protocol.Inspection{WriteCost: driver.WriteCost{Copies: 1}, Connections: &driver.ConnectionLimit{Max: 60, InUse: inUse}}
	}
	all := []int{1, 4, 16, 64}
	free := experiment.Origins{Nodes: experiment.Default, Threads: experiment.Default, Repeat: experiment.Default}
	cases := map[string]struct {
		cluster protocol.Inspection
		origins experiment.Origins
		threads []int
		repeat  int
		fits    bool
	}{
		"enough of both":      {withHistory(8 << 30), free, all, 10, true},
		"60 connections":      {withConnections(0), free, []int{1, 4, 16, 32}, 10, true},
		"half of them in use": {withConnections(30), free, []int{1, 4, 16}, 10, true},
		"all of them in use":  {withConnections(60), free, all, 10, false},
		"chosen threads":      {withConnections(0), experiment.Origins{Repeat: experiment.Default}, all, 10, false},
		"less storage":        {withHistory(2 << 30), free, []int{64}, 10, true},
		"little storage":      {withHistory(64 << 20), free, []int{16}, 6, true},
		"chosen repeats":      {withHistory(64 << 20), experiment.Origins{Threads: experiment.Default}, []int{16}, 10, true},
		"everything chosen":   {withHistory(64 << 20), experiment.Origins{}, all, 10, false},
		"no storage":          {withHistory(1 << 20), free, all, 10, false},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			spec := experiment.Defaults()
			spec.Budget = design.DefaultBudget
			spec.Origins = c.origins
			spec.Stores = []string{"a"}
			spec.Threads = all
			spec.Repeat = 10
			spec.Setups[0].Nodes = []int{1}
			spec.Setups[0].Endpoints = map[string][]string{"a": {"127.0.0.1:1"}}
			spec.Workloads = []experiment.Workload{{Definition: definition, Params: map[string][]string{"reads": {"0"}, "keys": {"250"}, "size": {"100"}}}}
			admit := func(s experiment.Spec) (admitted []Admission) {
				plan, err := experiment.NewPlan(s)
				if err != nil {
					t.Fatal(err)
				}
				for _, run := range plan.Runs {
					admitted = append(admitted, Admission{Run: run, Cluster: c.cluster})
				}
				return admitted
			}
			got := AdaptToExisting(spec, admit(spec)[:len(all)])
			if !slices.Equal(got.Threads, c.threads) || got.Repeat != c.repeat {
				t.Errorf("got %v threads and %d repeats, want %v and %d", got.Threads, got.Repeat, c.threads, c.repeat)
			}
			if _, err := Allowance(admit(got)); (err == nil) != c.fits {
				t.Errorf("the guard returns %v", err)
			}
			lowered := !slices.Equal(got.Threads, all) || got.Repeat != spec.Repeat
			if lowered != (len(got.Adapted) > 1) || len(spec.Adapted) > 0 {
				t.Errorf("the suite says %q, and the original %q", got.Adapted, spec.Adapted)
			}
		})
	}
}
