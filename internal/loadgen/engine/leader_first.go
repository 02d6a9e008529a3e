package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// findLeader sets e.leader if sessions are placed by role. It fails if the leader is unknown and some
// sessions must connect to the leader or to the followers.
func (e *engine) findLeader(ctx context.Context) error {
	i := slices.IndexFunc(e.Load.Groups, load.Group.Aimed)
	aim := load.Aim(e.Setup.Clients)
	required := i >= 0 || aim == load.AimLeader || aim == load.AimFollowers
	if e.Setup.Nodes < 2 || !required && !e.Setup.ByRole {
		return nil
	}
	leader, err := e.leaderIndex(ctx, required)
	switch {
	case err == nil:
		e.leader = leader
	case i >= 0:
		return fmt.Errorf("group %s has `target: %s`: %w", e.Load.Groups[i].Name, e.Load.Groups[i].Target, err)
	case required:
		return fmt.Errorf("place the clients on the %s: %w", aim, err)
	default:
		e.warn(warning.LeaderUnknown.New(warning.Detail(err.Error())))
	}
	return nil
}

// leaderIndex returns the index of the leader's endpoint.
func (e *engine) leaderIndex(ctx context.Context, required bool) (int, error) {
	finder, finds := e.Driver.(driver.LeaderFinder)
	switch {
	case e.Load.Leader == 1 && !required: // shared connections start at the first endpoint too
		return 0, nil
	case e.guarantees.SharedConnections != 0:
		return 0, errors.New("sessions share their connections, so they cannot choose a node")
	case e.Load.Leader > 0:
		return e.Load.Leader - 1, nil
	case !finds:
		return 0, errors.New("the driver cannot identify the leader of this cluster")
	case !required: // dead endpoints must not use up the time for opening the sessions
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, answerWithin)
		defer cancel()
	}
	index, err := finder.Leader(ctx, e.Setup)
	if err == nil && (index < 0 || index >= e.Setup.Nodes) {
		err = fmt.Errorf("LeaderFinder returned the index %d for %d endpoints", index, e.Setup.Nodes)
	}
	return index, err
}

// sessionNumber returns the number with which to open the session of a thread or watcher.
// Drivers connect a session to the node at that number modulo the node count.
func (e *engine) sessionNumber(aim load.Aim, thread int) int {
	nodes := e.Setup.Nodes
	if aim == "" || aim == load.AimAny {
		aim = load.Aim(e.Setup.Clients)
	}
	switch {
	case nodes > 1 && aim == load.AimLeader:
		return thread*nodes + e.leader
	case nodes > 1 && aim == load.AimFollowers:
		return thread*nodes + (e.leader+1+thread%(nodes-1))%nodes // the threads take the followers in turn
	case e.Setup.ByRole:
		return thread + e.leader
	}
	return thread
}
