package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/protocol"
)

const (
	spaceRefuseAt = 0.8 // a run does not start if this fraction of the limit is already in use
	spaceStopAt   = 0.9 // a run is stopped if its projected usage reaches this fraction of the limit

	spaceHorizon    = time.Second            // how far ahead usage is projected
	spaceRateWindow = 250 * time.Millisecond // the shortest time over which growth is averaged
	spaceTimeout    = 2 * time.Second        // timeout of one poll

	// Polls add to the measured load, so the more space is free, the less often the guard
	// polls.
	spacePollShortest = 25 * time.Millisecond
	spacePollLongest  = time.Second
	spacePollStep     = 2e9 // the polling interval is the free space divided by this many bytes, in seconds
)

// spaceGuard keeps a run from filling an external cluster. A poll that fails is ignored:
// the user may lack the permission, or a node may be down.
type spaceGuard struct {
	store    driver.SpaceReporter
	before   *driver.Space  // nil if the poll before the run failed
	readings []spaceReading // recent readings, back to the first that is older than spaceRateWindow
}

type spaceReading struct {
	driver.Space
	at time.Time
}

// guardSpace rejects a run if the external cluster is nearly full. Otherwise it polls the
// cluster's space usage, and cancels the run when usage approaches the limit. The returned
// function ends the polling and reports how much space remains in use after the run. If
// there are several load generators, only the first generator polls.
func (e *engine) guardSpace(ctx context.Context, store driver.Store) (end func(), err error) {
	reporter, ok := store.(driver.SpaceReporter)
	if !ok || !e.Setup.External || e.own.First != 0 {
		return func() {}, nil
	}
	g := &spaceGuard{store: reporter}
	if space, ok := g.poll(ctx); ok {
		if space.Limit > 0 && float64(space.Used) >= spaceRefuseAt*float64(space.Limit) {
			return nil, fmt.Errorf("the cluster is nearly full, so the run was not started: %s", usageAndAdvice(space))
		}
		g.before = &space
		g.add(space, time.Now())
	}
	polling, stop := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := g.watch(polling); err != nil {
			e.cancel(err)
		}
	}()
	return func() {
		stop()
		<-done
		if e.zero.IsZero() {
			return // the run never started
		}
		if left := g.left(context.WithoutCancel(ctx)); left != "" {
			// If this event cannot be sent, the run's final event fails too, and that
			// error is reported.
			_ = e.outbox.Put(protocol.Incident(time.Since(e.zero), driver.Incident{Kind: protocol.SpaceLeft, Detail: left}))
		}
	}, nil
}

func (g *spaceGuard) poll(ctx context.Context) (driver.Space, bool) {
	ctx, cancel := context.WithTimeout(ctx, spaceTimeout)
	defer cancel()
	space, err := g.store.Space(ctx)
	return space, err == nil
}

// watch polls until ctx ends, or returns why the run must stop.
func (g *spaceGuard) watch(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(g.interval()):
		}
		if space, ok := g.poll(ctx); ok && g.add(space, time.Now()) {
			return fmt.Errorf("stopped the run before it could fill the cluster: %s", usageAndAdvice(space))
		}
	}
}

func (g *spaceGuard) interval() time.Duration {
	if len(g.readings) == 0 {
		return spacePollLongest
	}
	last := g.readings[len(g.readings)-1]
	if last.Limit <= 0 {
		return spacePollLongest
	}
	seconds := min(float64(last.Limit-last.Used)/spacePollStep, spacePollLongest.Seconds())
	return max(time.Duration(seconds*float64(time.Second)), spacePollShortest)
}

// add records a reading and reports whether the run must stop. The run needs enough free
// space to keep growing at its current rate for [spaceHorizon]. It also needs space for
// two more increases the size of the last one, because a store that rarely updates its
// reported usage appears to grow in large steps.
func (g *spaceGuard) add(space driver.Space, now time.Time) (stop bool) {
	if len(g.readings) > 0 && g.readings[0].Limit != space.Limit {
		g.readings = nil // the readings are from another node, or for another limit
	}
	for len(g.readings) > 1 && now.Sub(g.readings[1].at) >= spaceRateWindow {
		g.readings = g.readings[1:]
	}
	reserve := 0.0
	if n := len(g.readings); n > 0 {
		oldest, last := g.readings[0], g.readings[n-1]
		rate := float64(space.Used-oldest.Used) / max(now.Sub(oldest.at), spaceRateWindow).Seconds()
		reserve = max(0, rate*spaceHorizon.Seconds(), 2*float64(space.Used-last.Used))
	}
	g.readings = append(g.readings, spaceReading{space, now})
	return space.Limit > 0 && float64(space.Used)+reserve >= spaceStopAt*float64(space.Limit)
}

// left describes the space that will stay in use after the run's keys are removed, if
// there is any.
func (g *spaceGuard) left(ctx context.Context) string {
	if g.before == nil {
		return ""
	}
	after, ok := g.poll(ctx)
	if !ok || after.Reclaim == "" || after.Used <= g.before.Used {
		return ""
	}
	return fmt.Sprintf("the cluster's storage grew by %s during the run, and removing the keys does not free that space: %s",
		format.Size(after.Used-g.before.Used), usageAndAdvice(after))
}

func usageAndAdvice(s driver.Space) string {
	text := format.Size(s.Used)
	if s.Limit > 0 {
		text += " of " + format.Size(s.Limit)
		if s.Setting != "" {
			text += " (" + s.Setting + ")"
		}
	}
	if text += " in use"; s.Reclaim != "" {
		text += "; " + s.Reclaim
	}
	return text
}
