package safety

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestCacheFitsDefaultConnectionLimits(t *testing.T) {
	for name, c := range map[string]struct {
		limit        driver.ConnectionLimit
		capabilities []driver.Capability
	}{
		"zookeeper": {driver.ConnectionLimit{Max: 60}, []driver.Capability{driver.CapabilityShare}},
		"consul":    {driver.ConnectionLimit{Max: 200, PerLease: 1, PerWatch: 1}, nil},
	} {
		admit := func(params string, endpoints ...string) Admission {
			spec := plantest.CacheSizing(t, params)
			spec.Setups[0].Endpoints = map[string][]string{"etcd": endpoints}
			spec.Setups[0].Nodes = []int{len(endpoints)}
			run := plantest.PlanOf(t, spec).Runs[0].WithSessionsOf(protocol.Description{LoadFeatures: load.Features, Capabilities: c.capabilities})
			run.Load.Phases = slices.DeleteFunc(run.Load.Phases, func(p load.Phase) bool { return p.Faulty })
			return Admission{Run: run, Cluster: protocol.Inspection{Connections: &c.limit}}
		}
		if err := admit("", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3").checkConnections(); err != nil {
			t.Errorf("%s, three servers: %v", name, err)
		}
		advice := admit("", "127.0.0.1:1").fittingParams()
		t.Logf("%s, one server: %s", name, advice)
		if err := admit(advice, "127.0.0.1:1").checkConnections(); err != nil || advice == "" {
			t.Errorf("%s, one server with %q: %v", name, advice, err)
		}
	}
}

func TestPlacementConcentratesConnections(t *testing.T) {
	for clients, want := range map[string]int{"": 20, "spread": 20, "followers": 30, "leader": 60} {
		run := experiment.PlannedRun{Nodes: 3, Clients: clients, Endpoints: []string{"a", "b", "c"}, Load: &load.Load{}}
		_, own := Admission{Run: run}.connections()
		run.Threads = 60
		if _, need := (Admission{Run: run}).connections(); need-own != want {
			t.Errorf("clients %q: %d connections to one server, want %d", clients, need-own, want)
		}
	}
}
