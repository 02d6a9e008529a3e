package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
)

// openConnection opens the session of a named connection, and creates this load generator's
// threads and watchers of the groups that share it. The first thread owns the session. The
// connections are numbered by `index`, so that they spread over the nodes.
func (e *engine) openConnection(ctx context.Context, store driver.Store, index int, name string, audiences []*audience) error {
	var owner driver.Sharer
	for _, m := range e.Load.Members(e.Threads) {
		if m.Connection != name {
			continue
		}
		for thread := max(m.First, e.own.First); thread < min(m.First+m.Threads, e.own.First+e.own.Threads); thread++ {
			if owner != nil {
				if err := e.borrow(store, owner, thread); err != nil {
					return err
				}
				continue
			}
			if err := e.openThreads(ctx, store, e.sessionNumber(m.Target, index), thread, 1); err != nil {
				return err
			}
			session := e.workers[thread-e.own.First].session
			if !slices.Contains(driver.CapabilitiesOf(session), driver.CapabilityShare) {
				return errors.New("the driver's sessions do not support `connection`")
			}
			owner = session.(driver.Sharer)
		}
	}
	// Groups with watchers have a single load generator, so their threads are local too.
	first, _ := e.Watchers()
	for i := range e.watchers {
		if a := audiences[first+i]; a.Connection == name {
			handle, err := owner.Share()
			if err != nil {
				return fmt.Errorf("share connection %s with watcher %d: %w", name, first+i, err)
			}
			e.watchers[i] = e.newWatcher(first+i, a, handle)
		}
	}
	return nil
}

// borrow creates a thread that uses a handle on another thread's session.
func (e *engine) borrow(store driver.Store, owner driver.Sharer, thread int) error {
	handle, err := owner.Share()
	if err != nil {
		return fmt.Errorf("share a session with thread %d: %w", thread, err)
	}
	w, err := e.newWorker(store, thread, handle)
	w.borrows = true
	e.workers[thread-e.own.First] = w
	return err
}
