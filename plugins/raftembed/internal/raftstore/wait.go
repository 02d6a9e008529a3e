package raftstore

import (
	"context"
	"slices"
	"time"
)

// wait is a pending wait for a key to be present or absent.
type wait struct {
	key     string
	present bool
	over    chan struct{} // closed when the key reaches that state
}

// await registers a wait, which may complete immediately.
func (m *machine) await(key string, present bool) *wait {
	m.mu.Lock()
	defer m.mu.Unlock()
	w := &wait{key, present, make(chan struct{})}
	m.waits[key] = append(m.waits[key], w)
	m.seen(key, m.byKey[key] != nil)
	return w
}

// seen completes the waits that a key's state satisfies. The caller holds the lock.
func (m *machine) seen(key string, present bool) {
	m.drop(key, func(w *wait) bool {
		if w.present == present {
			close(w.over)
		}
		return w.present == present
	})
}

// forget removes a wait, whether or not it has completed.
func (m *machine) forget(w *wait) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drop(w.key, func(other *wait) bool { return other == w })
}

func (m *machine) drop(key string, which func(*wait) bool) {
	waits, ok := m.waits[key]
	if !ok {
		return
	}
	waits = slices.DeleteFunc(waits, which)
	if len(waits) == 0 {
		delete(m.waits, key)
		return
	}
	m.waits[key] = waits
}

// reach blocks until the machine has reached a revision or the function `stopped` returns
// true. Code that makes `stopped` return true must then call [machine.wake].
func (m *machine) reach(revision int64, stopped func() bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for m.revision < revision && !stopped() {
		m.changed.Wait()
	}
}

// await blocks until this node has reached the command's revision and has then seen the
// key in the awaited state.
func (n *node) await(ctx context.Context, c *command) error {
	if err := n.reach(ctx, c.version); err != nil {
		return err
	}
	w := n.machine.await(string(c.key), c.kind == kindAwaitPresent)
	defer n.machine.forget(w)
	select {
	case <-w.over:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-n.stopping:
		return errNotLeader
	}
}

// readLocal serves a read from this node's state, even on a follower. It first waits until
// the node has reached the last revision that the session has seen.
func (n *node) readLocal(ctx context.Context, within time.Duration, c *command) result {
	if seen := c.version - local; n.machine.latest() < seen {
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		if err := n.reach(ctx, seen); err != nil {
			return classify(err)
		}
	}
	return n.machine.read(c)
}

// reach blocks until this node has reached a revision.
func (n *node) reach(ctx context.Context, revision int64) error {
	defer context.AfterFunc(ctx, n.machine.wake)()
	n.machine.reach(revision, func() bool { return ctx.Err() != nil || n.stopped.Load() })
	if n.stopped.Load() {
		return errNotLeader
	}
	return ctx.Err()
}
