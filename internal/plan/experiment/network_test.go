package experiment_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestRejectsInvalidNetworkSetups(t *testing.T) {
	far := []time.Duration{time.Millisecond}
	for want, setup := range map[string]experiment.Setup{
		"the node host \"network\" gives each node its own emulated host and cannot be combined with other hosts":             {NodeHosts: []string{"network", "ssh:n1"}},
		"cannot emulate a round-trip time between nodes on ssh:n1: set the node hosts to \"network\", or remove \"distance\"": {NodeHosts: []string{"ssh:n1"}, Distance: far},
		"cannot emulate a round-trip time in an external cluster: remove the endpoints or \"distance\"":                       {Endpoints: map[string][]string{"a": {"h:1"}}, Distance: far},
		"invalid distance -1ms: the round-trip time cannot be negative":                                                       {Distance: []time.Duration{-time.Millisecond}},
		"an emulated network supports at most 31 nodes, not 32: use fewer nodes, or run without the emulated network":         {Nodes: []int{32}, NodeHosts: []string{"network"}},
	} {
		setup.Reads = []driver.Consistency{driver.Linearizable}
		if setup.Nodes == nil {
			setup.Nodes = []int{1}
		}
		spec := experiment.Defaults()
		spec.Stores, spec.Workloads, spec.Setups = []string{"a"}, []experiment.Workload{{Definition: plantest.WithFaults(t, "{do: kill, to: 1, at: 1s}")}}, []experiment.Setup{setup}
		if _, err := experiment.NewPlan(spec); !errors.Is(err, experiment.ErrNetwork) || fmt.Sprint(err) != want {
			t.Errorf("got  %v\nwant %s", err, want)
		}
	}
}
