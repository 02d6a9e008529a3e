package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// This file places a run's clients by the roles of the nodes, so that no result depends on which
// node won the election.

const (
	leaderProbeTime = 500 * time.Millisecond // enough if a leader has been elected
	electionTime    = 10 * time.Second

	// clientsPlaced is the kind of event that names the leader by which the clients were placed.
	clientsPlaced node.EventKind = "clients-placed"
)

func movedToFront(list []string, i int) []string {
	return slices.Concat(list[i:i+1], list[:i], list[i+1:])
}

// placeClients tells a request where the leader is, and returns the names of the nodes in the order
// of the request's endpoints.
//
// Drivers assign sessions to the endpoints in turn. Moving the leader to the front therefore spreads
// the clients by role, also if they share connections.
func (r *running) placeClients(ctx context.Context, p prepared, request *protocol.RunRequest) ([]string, error) {
	cluster := r.deployment.cluster
	names := faultTarget{cluster: cluster, setup: p.setup}.names()
	if !p.setup.ByRole {
		return names, nil
	}
	if cluster == nil { // the load generator asks the driver for the leader
		return names, nil
	}
	name, err := r.awaitLeader(ctx, p.setup)
	if err != nil {
		request.Setup.ByRole = false
		return names, r.withoutLeader(ctx, err)
	}
	r.journal.add(r.side.onClock(node.LifecycleEvent{
		At: time.Now(), Kind: clientsPlaced, Node: name, Detail: "the leader; clients: " + dimension.Clients.Of(&p.setup),
	}))
	leader := slices.Index(names, name)
	if !p.inGenerator() {
		names = movedToFront(names, leader)
		request.Setup.Endpoints = movedToFront(request.Setup.Endpoints, leader)
		leader = 0
	}
	placed := *request.Load
	placed.Leader = leader + 1
	request.Load = &placed
	return names, nil
}

// awaitLeader returns the name of the leader of a deployed cluster.
func (r *running) awaitLeader(ctx context.Context, setup driver.Setup) (string, error) {
	probe := func(timeout time.Duration) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return r.deployment.cluster.Leader(ctx)
	}
	name, err := probe(leaderProbeTime)
	if !errors.Is(err, context.DeadlineExceeded) {
		return name, err
	}
	// Some stores elect a leader only for what the driver creates when it opens them, such as a stream.
	if opener, opens := r.deployment.generator().Nodes.(StoreOpener); opens {
		if err := opener.OpenOnce(ctx, setup); err != nil {
			return "", fmt.Errorf("open the store: %w", err)
		}
	}
	return probe(electionTime)
}

// withoutLeader fails a run that must connect to certain nodes. Any other run gets a warning.
func (r *running) withoutLeader(ctx context.Context, cause error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if r.run.Target() != load.AimAny || slices.ContainsFunc(r.run.Load.Groups, load.Group.Aimed) {
		return fmt.Errorf("place the clients by role: %w", cause)
	}
	r.warn(warning.LeaderUnknown.New(warning.Detail(r.hide(cause.Error()))))
	return nil
}
