package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
)

// findLeader sets e.leader if a group's sessions must connect to the leader or to the
// followers.
func (e *engine) findLeader(ctx context.Context) (err error) {
	i := slices.IndexFunc(e.Load.Groups, load.Group.Aimed)
	if i < 0 {
		return nil
	}
	finder, finds := e.Driver.(driver.LeaderFinder)
	switch {
	case e.Setup.Nodes < 2:
	case e.guarantees.SharedConnections != 0:
		err = errors.New("sessions share their connections, so they cannot choose a node")
	case e.Load.Leader > 0:
		e.leader = e.Load.Leader - 1
	case finds:
		e.leader, err = finder.Leader(ctx, e.Setup)
	default:
		err = errors.New("the driver cannot identify the leader of this cluster: use `target: any`")
	}
	if err != nil {
		return fmt.Errorf("group %s has `target: %s`: %w", e.Load.Groups[i].Name, e.Load.Groups[i].Target, err)
	}
	return nil
}

// sessionNumber returns the number with which to open the session of a thread or watcher.
// Drivers connect a session to the node at that number modulo the node count.
func (e *engine) sessionNumber(aim load.Aim, thread int) int {
	nodes := e.Setup.Nodes
	switch {
	case nodes > 1 && aim == load.AimLeader:
		return thread*nodes + e.leader
	case nodes > 1 && aim == load.AimFollowers:
		return thread*nodes + (e.leader+1+thread%(nodes-1))%nodes
	}
	return thread
}

// audience is the state that the watchers of one group have in common.
type audience struct {
	load.Members
	keyPrefix []byte
	writers   []bool // by thread, whether the thread uses the watched keys
	stamped   bool   // every written value identifies the write that produced it

	// skipsDeletions is set if some of the keys are leased. Deletions are then not counted,
	// because a watcher cannot tell them from expiry.
	skipsDeletions bool
}

// audiences returns the audience of each watcher of the run, by watcher number.
func (e *engine) audiences() []*audience {
	var all []*audience
	groups := e.Load.Members(e.Threads)
	for _, m := range groups {
		if m.Watchers == 0 {
			continue
		}
		a := &audience{Members: m, writers: make([]bool, e.Threads), stamped: true, skipsDeletions: e.Load.LeasesAmong(m.Group)}
		a.keyPrefix = load.NewGenerator(e.Load, e.Seed, m.First, e.Threads, e.KeyPrefix).Folder()
		for _, other := range groups {
			if !m.Shares(other.Group) {
				continue
			}
			a.stamped = a.stamped && other.Values.Stamped()
			for i := range other.Threads {
				a.writers[other.First+i] = true
			}
		}
		all = append(all, slices.Repeat([]*audience{a}, m.Watchers)...)
	}
	return all
}

// watchersOf returns the local watchers that take part in a phase.
func (e *engine) watchersOf(phase load.Phase) []*watcher {
	return slices.DeleteFunc(slices.Clone(e.watchers), func(w *watcher) bool {
		own, _ := phase.Of(w.audience.Name)
		return w.number >= w.audience.FirstWatcher+own.Watchers
	})
}
