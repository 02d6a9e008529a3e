package monitor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
)

// plantedClocks is a cluster of two nodes. The second uses twice the CPU time of the first.
type plantedClocks struct {
	used    time.Duration
	backlog time.Duration // is worked off with one core
	read    time.Time
	pid     int
	failure error
}

func (c *plantedClocks) CPUTimes(context.Context) ([]node.CPUTime, error) {
	done := min(c.backlog, time.Since(c.read))
	c.backlog -= done
	c.used += done
	c.read = time.Now()
	return []node.CPUTime{{Node: "a", Used: c.used / 2}, {Node: "b", PID: c.pid, Used: c.used}}, c.failure
}

func (c *plantedClocks) pass(period, cpu time.Duration) {
	time.Sleep(period)
	c.used += cpu
	c.read = time.Now()
}

func TestCPUAccount(t *testing.T) {
	const ms = time.Millisecond
	ctx := t.Context()
	// slices executes ten slices of 40 ms of CPU time. Each is followed by four on other clusters.
	slices := func(a *CPUAccount, c *plantedClocks, deferred, background time.Duration) {
		for range 10 {
			a.Resume(ctx)
			c.pass(100*ms, 40*ms)
			a.Pause(ctx)
			c.pass(100*ms, background+deferred)
			for range 3 {
				a.Pause(ctx)
				c.pass(100*ms, background)
			}
		}
	}
	for name, test := range map[string]struct {
		phase func(*CPUAccount, *plantedClocks)
		want  time.Duration // 0 if unknown
	}{
		"unpaired": {func(_ *CPUAccount, c *plantedClocks) { c.pass(time.Second, 300*ms) }, 300 * ms},
		"a backlog at the end": {func(_ *CPUAccount, c *plantedClocks) {
			c.pass(time.Second, 300*ms)
			c.backlog = 60 * ms
		}, 360 * ms},
		"an endless backlog": {func(_ *CPUAccount, c *plantedClocks) {
			c.pass(time.Second, 300*ms)
			c.backlog = time.Hour
		}, 400 * ms},
		"idle between slices": {func(a *CPUAccount, c *plantedClocks) { slices(a, c, 0, 2*ms) }, 400 * ms},
		"deferred work":       {func(a *CPUAccount, c *plantedClocks) { slices(a, c, 10*ms, 2*ms) }, 500 * ms},
		"too busy to be idle": {func(a *CPUAccount, c *plantedClocks) { slices(a, c, 0, 25*ms) }, 1200 * ms},
		"another run's turn": {func(a *CPUAccount, c *plantedClocks) {
			c.pass(time.Second, 300*ms)
			c.backlog = 20 * ms
			a.Release(ctx)
			a.Pause(ctx)
			c.pass(time.Second, 900*ms)
			a.Resume(ctx)
			c.pass(time.Second, 300*ms)
		}, 620 * ms},
		"a restart": {func(_ *CPUAccount, c *plantedClocks) {
			c.pass(time.Second, 300*ms)
			c.pid++
		}, 0},
		"a clock that drops": {func(_ *CPUAccount, c *plantedClocks) { c.pass(time.Second, -ms) }, 0},
		"a failed reading": {func(a *CPUAccount, c *plantedClocks) {
			c.failure = errors.New("no answer")
			a.Pause(ctx)
			c.failure = nil
			slices(a, c, 0, 0)
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var a CPUAccount
				c := &plantedClocks{used: time.Minute}
				for range 2 { // a phase inherits nothing
					c.backlog = 0
					a.Begin(ctx, c)
					test.phase(&a, c)
					a.Release(ctx)
					got, err := a.End(ctx)
					if (got-test.want).Abs() > time.Microsecond || (err != nil) != (test.want == 0) {
						t.Errorf("got %v, %v; want %v", got, err, test.want)
					}
				}
			})
		})
	}
}
