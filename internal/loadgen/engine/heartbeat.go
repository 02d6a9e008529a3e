package engine

import (
	"context"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

var errKeysRemoved = errors.New("the run's keys were removed from the cluster while it was in progress")

// heartbeat shows other machines that a run on an existing cluster is alive. A failed write is
// repeated at the next beat. A run without the key is never taken for a dead one.
type heartbeat struct {
	store   driver.Store
	session driver.Session
	prefix  string
	key     []byte
	created bool
	beats   int64
}

// startHeartbeat writes the first beat. The returned function writes the others until `done` is
// closed.
func (e *engine) startHeartbeat(ctx context.Context, done <-chan struct{}, store driver.Store) (keep func()) {
	h := &heartbeat{store: store, prefix: e.KeyPrefix, key: []byte(e.KeyPrefix + protocol.HeartbeatKey)}
	h.beat(ctx)
	return func() {
		for {
			select {
			case <-done:
				h.close(ctx, e.zero.IsZero())
				return
			case <-time.After(protocol.HeartbeatInterval):
			}
			if removed := h.beat(ctx); removed {
				e.cancel(errKeysRemoved) // verification would blame the store
			}
		}
	}
}

// beat writes a new value, and reports whether someone has removed the key.
func (h *heartbeat) beat(ctx context.Context) (removed bool) {
	if h.session == nil {
		opening, cancel := context.WithTimeout(ctx, driver.AskWithin)
		defer cancel()
		session, err := h.store.Session(opening, 0)
		if err != nil {
			return false
		}
		h.session = session
	}
	h.beats++
	value := protocol.HeartbeatValue(h.prefix, h.beats)
	if h.created {
		return errors.Is(h.session.Set(ctx, h.key, value), driver.ErrNotFound)
	}
	err := h.session.Create(ctx, h.key, value)
	h.created = err == nil || errors.Is(err, driver.ErrExists)
	return false
}

// close ends the session. benchctl removes the key with the others, unless the run never started.
func (h *heartbeat) close(ctx context.Context, unstarted bool) {
	if h.session == nil {
		return
	}
	if unstarted {
		_ = h.session.Delete(context.WithoutCancel(ctx), h.key) // otherwise the key is listed as a leftover
	}
	_ = h.session.Close() // the run is over, so nobody could act on the error
}
