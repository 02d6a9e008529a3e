package engine

import (
	"context"
	"math"
	"time"
)

// turnToken gives the arrivals of a pool to its idle threads during a failover. In other phases, each idle thread
// claims an arrival in advance, which is cheaper. Here it would keep that arrival while it checks its session,
// which can take several timeouts.
//
// The channel carries one token. Only its holder waits for an arrival, and it passes the token on before it
// uses its session. The token is the intended start of an arrival that was handed back, or noArrival.
type turnToken chan time.Duration

const noArrival time.Duration = -1

func newTurnToken() turnToken {
	token := make(turnToken, 1)
	token <- noArrival
	return token
}

// takeInTurn is takeArrival for a thread with a turnToken.
func (w *worker) takeInTurn(ctx context.Context, l *phaseLoop, done int64) (time.Duration, bool) {
	for {
		w.backlog.next(math.MaxInt64)
		select {
		case <-w.backlog.unchecked:
			if !w.sessionMayBeStale() {
				continue
			}
		case intended := <-l.token:
			intended, reason := w.holdToken(ctx, l, intended, done)
			if reason != checkNeeded {
				l.token <- noArrival
				return intended, reason == timeReached
			}
			l.token <- intended
		}
		// The check counts as unfinished, so that the phase does not end while no thread is free for an arrival.
		w.backlog.next(time.Since(w.zero))
		w.checkSession(ctx, l.bounds)
	}
}

// holdToken sleeps until the token's arrival, or else the pool's next, and returns its intended start.
func (w *worker) holdToken(ctx context.Context, l *phaseLoop, intended time.Duration, done int64) (time.Duration, wakeReason) {
	if intended == noArrival {
		var ok bool
		intended, ok = w.claimArrival(l, done)
		if !ok {
			return 0, phaseEnded
		}
	}
	w.backlog.next(intended)
	return intended, w.sleep(ctx, intended, l.bounds)
}
