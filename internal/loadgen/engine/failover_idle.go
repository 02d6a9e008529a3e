package engine

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

// A session learns that its node has failed only from a request. After a failover, idle sessions would do so
// one after another, and the number of threads would decide when the clients are back. They therefore all
// send a read as soon as the store is back. It is not sampled. A thread's own arrival that has to wait for it
// is late, but a pool leaves its arrivals to the other threads: see turnToken.

// checkIdleSessions asks every thread to check its session when it is next idle. A phase calls it once.
func (e *engine) checkIdleSessions() {
	for _, w := range e.workers {
		w.backlog.unchecked <- struct{}{}
		if w.alarm != nil {
			w.alarm.wake()
		}
	}
}

// mustCheckSession reports whether the thread was asked to check its session, and has had no recent answer.
func (w *worker) mustCheckSession() bool {
	if w.backlog == nil {
		return false
	}
	select {
	case <-w.backlog.unchecked:
		return w.sessionMayBeStale()
	default:
		return false
	}
}

func (w *worker) sessionMayBeStale() bool {
	// A pipelined session may have requests in flight.
	return w.ahead == nil && time.Since(w.zero)-w.backlog.heard > load.FailoverStall
}

// checkSession reads until a node answers, or every node has had its turn.
func (w *worker) checkSession(ctx context.Context, b bounds) {
	absent := []byte(w.setup.Root() + "/failover-idle")
	for range w.setup.Nodes {
		_, err := w.session.Get(ctx, absent)
		if !unanswered(err) || b.stop.Load() {
			return
		}
	}
}
