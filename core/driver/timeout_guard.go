package driver

import (
	"context"
	"sync"
	"time"
)

// Guard enforces the operation timeout of one session, for client libraries that cannot.
// It costs tens of nanoseconds per operation, because it does not create a timer or
// context for each one.
//
//	func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
//		value, err := s.client.Get(s.guard.Begin(ctx), key)
//		if over := s.guard.End(); err != nil && over != nil {
//			return nil, over
//		}
//		return value, classify(err)
//	}
//
// The context that Begin returns ends when the operation times out or the caller's context
// ends. It has no deadline, and its error is context.Canceled in both cases. End reports
// which case it was.
//
// For a client library that ignores contexts, pass an abort function to NewGuard.
type Guard struct {
	within   time.Duration
	breakOff func(again bool)

	mu        sync.Mutex
	operation int64 // sequence number of the current operation
	running   bool  // an operation is in flight
	over      bool  // the operation timed out
	breaking  int   // breakOff calls in progress
	broken    *sync.Cond
	deadline  time.Time
	timer     *time.Timer
	armed     bool // the timer is pending

	given  context.Context // the caller's context
	under  context.Context // derived from the caller's context, and reused across operations
	cancel context.CancelFunc
	forget func() bool // stops watching the caller's context
}

// breakOffAgain is the delay before the second attempt to abort an operation.
const breakOffAgain = 500 * time.Millisecond

// NewGuard returns a guard with the given timeout per operation, usually Setup.Timeout.
//
// The function `breakOff` aborts an operation of a client that ignores contexts. Pass nil
// for other clients. It must make the client's call return, for example by closing the
// connection, which the next operation then reopens.
//
// The guard calls `breakOff` from another goroutine when the operation times out or its
// context ends. If the operation has not returned half a second later, the guard calls
// `breakOff` once more, with the argument `again` set to true. End waits for `breakOff` to
// return, so an abort never affects the next operation.
func NewGuard(within time.Duration, breakOff func(again bool)) *Guard {
	g := &Guard{within: within, breakOff: breakOff}
	g.broken = sync.NewCond(&g.mu)
	return g
}

// Begin must be called before every operation. It returns the context for the operation.
// If ctx is already done, so is the returned context.
func (g *Guard) Begin(ctx context.Context) context.Context {
	now := time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.operation++
	g.running, g.over = true, false
	g.deadline = now.Add(g.within)
	if !g.armed {
		g.armed = true
		if g.timer == nil {
			g.timer = time.AfterFunc(g.within, g.fired)
		} else {
			g.timer.Reset(g.within)
		}
	}
	if g.given != ctx || g.under.Err() != nil {
		g.leave()
		g.given = ctx
		g.under, g.cancel = context.WithCancel(ctx)
		if g.breakOff != nil {
			g.forget = context.AfterFunc(ctx, func() { g.cancelled(ctx) })
		}
	}
	return g.under
}

// End must be called after every operation. It returns ErrTimeout if the operation timed
// out, the error of the caller's context if that has ended, and otherwise nil. Ignore the
// result if the operation itself succeeded.
func (g *Guard) End() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running = false
	for g.breaking > 0 {
		g.broken.Wait()
	}
	if g.over {
		return ErrTimeout
	}
	return g.given.Err()
}

// Release frees the timer and the context. Call it when the session is closed.
func (g *Guard) Release() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.timer != nil {
		g.timer.Stop()
	}
	g.leave()
}

func (g *Guard) leave() {
	if g.forget != nil {
		g.forget()
		g.forget = nil
	}
	if g.cancel != nil {
		g.cancel()
	}
}

// fired aborts the current operation if it has timed out, and otherwise rearms the timer
// for the remaining time. Resetting the timer for every operation would wake the
// scheduler.
func (g *Guard) fired() {
	g.mu.Lock()
	defer g.mu.Unlock()
	left := time.Until(g.deadline)
	expired := g.running && left <= 0
	g.armed = g.running && !expired
	if g.armed {
		g.timer.Reset(left)
	}
	if expired {
		g.over = true
		g.cancel()
		g.abort()
	}
}

func (g *Guard) cancelled(ctx context.Context) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.running && g.given == ctx {
		g.abort()
	}
}

// abort calls breakOff, and calls it again later if the operation is still running. The
// caller holds the lock.
func (g *Guard) abort() {
	if g.breakOff == nil {
		return
	}
	g.breaking++
	go g.doBreakOff(false)
	operation := g.operation
	time.AfterFunc(breakOffAgain, func() {
		g.mu.Lock()
		still := g.running && g.operation == operation
		if still {
			g.breaking++
		}
		g.mu.Unlock()
		if still {
			g.doBreakOff(true)
		}
	})
}

func (g *Guard) doBreakOff(again bool) {
	g.breakOff(again)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.breaking--
	g.broken.Broadcast()
}
