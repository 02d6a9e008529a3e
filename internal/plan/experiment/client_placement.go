package experiment

import (
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Target returns the nodes to which the sessions without a target of their own connect.
func (r PlannedRun) Target() load.Aim {
	if r.Nodes < 2 || r.Clients == "" || r.Clients == dimension.Clients.Default {
		return load.AimAny
	}
	return load.Aim(r.Clients)
}

// UsedEndpoints returns the number of endpoints over which the run's sessions are spread.
func (r PlannedRun) UsedEndpoints() int {
	switch r.Target() {
	case load.AimLeader:
		return 1
	case load.AimFollowers:
		return len(r.Endpoints) - 1
	}
	return len(r.Endpoints)
}
