package experiment

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
)

// This file places a run's clients by the roles of the nodes, so that no result depends on which
// node won the election.

const (
	LeaderProbeTime = 500 * time.Millisecond // enough if a leader has been elected
	ElectionTime    = 10 * time.Second

	// ClientsPlaced is the kind of event that names the leader by which the clients were placed.
	ClientsPlaced node.EventKind = "clients-placed"
)

// StoreOpener is a Provisioner that can open the store and close it again.
type StoreOpener interface {
	OpenOnce(ctx context.Context, setup driver.Setup) error
}

// Target returns the nodes to which the sessions without a target of their own connect.
func (r Run) Target() load.Aim {
	if r.Nodes < 2 || r.Clients == "" || r.Clients == dimension.Clients.Default {
		return load.AimAny
	}
	return load.Aim(r.Clients)
}

// UsedEndpoints returns the number of endpoints over which the run's sessions are spread.
func (r Run) UsedEndpoints() int {
	switch r.Target() {
	case load.AimLeader:
		return 1
	case load.AimFollowers:
		return len(r.Endpoints) - 1
	}
	return len(r.Endpoints)
}

func MovedToFront(list []string, i int) []string {
	return slices.Concat(list[i:i+1], list[:i], list[i+1:])
}
