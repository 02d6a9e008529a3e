package client

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Turn lets a paired run take its next step, and waits for the step to finish. The time
// limits of Run cover this call, and count only the time spent in turns. After an error or
// the last turn, the limits count real time again, so that Run ends even if the plugin
// hangs.
func (c *Client) Turn(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error) {
	c.turns.Start()
	reply, err := c.pairing.Turn(ctx, turn.Message())
	if err != nil {
		return protocol.TurnResult{}, c.coordinationError(ctx, "take a turn", err)
	}
	result := protocol.ReadTurnResult(reply)
	if result.At < 0 || result.Ops < 0 || result.More && turn.Last {
		return result, Failf(nil, "plugin %s answered the turn %+v with the impossible result %+v: report this to the plugin's author", c.store, turn, result)
	}
	if !result.Finished {
		c.turns.StopAt(c.turns.Elapsed())
	}
	return result, nil
}

// LacksPairing reports whether the plugin does not serve [Client.Turn]. It leaves other errors to the run.
func (c *Client) LacksPairing(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, c.grace)
	defer cancel()
	_, err := c.pairing.Turn(ctx, &driverpb.TurnRequest{Probe: true})
	return status.Code(err) == codes.Unimplemented
}

// runClock returns the clock against which a run's time limits are measured.
func (c *Client) runClock(r protocol.RunRequest) func() time.Duration {
	if r.Setup.Paired {
		return c.turns.Elapsed
	}
	began := time.Now()
	return func() time.Duration { return time.Since(began) }
}

// watchdog is a timer that uses a pausable clock. That clock never runs faster than real
// time.
type watchdog struct {
	clock  func() time.Duration
	expire func()

	mu    sync.Mutex
	timer *time.Timer
	due   time.Duration // 0 while the watchdog is stopped
}

func (w *watchdog) reset(limit time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.due = w.clock() + limit
	if w.timer == nil {
		w.timer = time.AfterFunc(limit, w.check)
		return
	}
	w.timer.Reset(limit)
}

func (w *watchdog) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.due = 0
	w.timer.Stop()
}

func (w *watchdog) check() {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch left := w.due - w.clock(); {
	case w.due == 0:
	case left > 0:
		w.timer.Reset(left)
	default:
		w.expire()
	}
}
