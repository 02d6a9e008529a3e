package executor

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// electedCluster has the nodes a, b and c.
type electedCluster struct {
	Cluster
	leader string
	err    error
}

func (electedCluster) Names() []string { return []string{"a", "b", "c"} }

func (c electedCluster) Leader(context.Context) (string, error) { return c.leader, c.err }

func TestLeaderBecomesTheFirstEndpoint(t *testing.T) {
	for leader, want := range map[string][]string{"a": {"a", "b", "c"}, "b": {"b", "a", "c"}, "c": {"c", "a", "b"}} {
		cluster := electedCluster{leader: leader}
		r := &running{run: experiment.PlannedRun{RunTerms: design.RunTerms{Nodes: 3}, Load: &load.Load{}}, deployment: &deployment{cluster: cluster}}
		p := prepared{setup: driver.Setup{Nodes: 3, ByRole: true, Endpoints: cluster.Names()}, guarantees: driver.Guarantees{Connections: 1}}
		request := protocol.RunRequest{Setup: p.setup, Load: r.run.Load}
		names, err := r.placeClients(t.Context(), p, &request)
		if err != nil || !slices.Equal(names, want) || !slices.Equal(request.Setup.Endpoints, want) {
			t.Errorf("leader %s: nodes %v, endpoints %v, %v", leader, names, request.Setup.Endpoints, err)
		}
		if !slices.Equal(p.setup.Endpoints, cluster.Names()) {
			t.Errorf("faults and metrics would use the endpoints %v", p.setup.Endpoints)
		}
	}
}

func TestChosenPlacementNeedsALeader(t *testing.T) {
	cause := errors.New("no probe")
	r := &running{run: experiment.PlannedRun{RunTerms: design.RunTerms{Nodes: 3, Clients: "leader"}, Load: &load.Load{}}, deployment: &deployment{cluster: electedCluster{err: cause}}}
	p := prepared{setup: driver.Setup{Nodes: 3, ByRole: true}, guarantees: driver.Guarantees{Connections: 1}}
	if _, err := r.placeClients(t.Context(), p, &protocol.RunRequest{}); !errors.Is(err, cause) {
		t.Errorf("got %v", err)
	}
	for _, plugin := range []protocol.Description{{FindsLeader: true}, {}} {
		err := checkLeader(t.Context(), r.run, plugin, nil, driver.Setup{External: true}, 0)
		if (err == nil) != plugin.FindsLeader {
			t.Errorf("%+v: got %v", plugin, err)
		}
	}
}
