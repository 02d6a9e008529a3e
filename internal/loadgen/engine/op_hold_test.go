package engine_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

const turnstileLatency = time.Millisecond

// turnstile is a driver whose one lock or leadership admits some holders at a time. A request takes turnstileLatency.
type turnstile struct {
	driver.Driver
	driver.Store
	admits  int
	holders chan struct{}
}

func (t *turnstile) Info() driver.Info {
	info := t.Driver.Info()
	info.Session = turnstileSession{}
	return info
}

func (t *turnstile) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	t.holders = make(chan struct{}, t.admits)
	t.Store, err = t.Driver.Open(ctx, setup)
	return t, err
}

func (t *turnstile) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := t.Store.Session(ctx, number)
	return turnstileSession{session, t.holders}, err
}

type turnstileSession struct {
	driver.Session
	holders chan struct{}
}

func (s turnstileSession) Lock(ctx context.Context, _ []byte) (int64, error) {
	time.Sleep(turnstileLatency)
	s.holders <- struct{}{}
	return 0, ctx.Err()
}

func (s turnstileSession) Unlock(ctx context.Context, _ []byte) error {
	time.Sleep(turnstileLatency)
	<-s.holders
	return ctx.Err()
}

func (s turnstileSession) Campaign(ctx context.Context, p []byte) (int64, error) {
	return s.Lock(ctx, p)
}
func (s turnstileSession) Resign(ctx context.Context, p []byte) error { return s.Unlock(ctx, p) }

func TestHold(t *testing.T) {
	const hold, ms = 20 * time.Second, turnstileLatency // longer than a recipe's timeout
	for name, c := range map[string]struct {
		op              sample.Op
		threads, admits int
		timeout         time.Duration
		latencies       []time.Duration
		lasts           time.Duration
		excludes        bool
	}{
		"a lock":      {sample.OpLock, 1, 1, time.Second, []time.Duration{ms, ms}, hold + 2*ms, true},
		"a waiter":    {sample.OpLock, 2, 1, time.Minute, []time.Duration{ms, ms, ms, hold + 2*ms}, 2*hold + 3*ms, true},
		"a queue":     {sample.OpLock, 3, 1, time.Second, []time.Duration{ms, ms, ms, ms, hold + 2*ms, 2*hold + 3*ms}, 3*hold + 4*ms, true},
		"candidates":  {sample.OpElection, 3, 1, time.Second, []time.Duration{ms, ms, ms}, 3*hold + 4*ms, true},
		"two holders": {sample.OpLock, 2, 2, time.Minute, []time.Duration{ms, ms, ms, ms}, hold + 2*ms, false},
		"a hand-over": {sample.OpElection, 2, 1, time.Minute, []time.Duration{ms, ms}, 2*hold + 3*ms, true},
	} {
		t.Run(name, func(t *testing.T) {
			l := phases(1, c.op)
			l.Keys = load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1}
			l.Phases[0].Native = true
			l.Phases[0].HoldFor = hold
			request := protocol.RunRequest{
				Setup: driver.Setup{Nodes: 1, Timeout: c.timeout}, Load: l, Threads: c.threads, Seed: 1,
				KeyPrefix: "/test", StartTimeout: time.Minute,
			}
			outbox := engine.NewOutbox(t.TempDir(), engine.OutboxMemory)
			synctest.Test(t, func(t *testing.T) {
				err := engine.Run(t.Context(), engine.Plan{RunRequest: request, Driver: &turnstile{Driver: memory.Driver(), admits: c.admits}}, outbox)
				if err != nil {
					t.Fatal(err)
				}
			})
			outbox.Close()
			r := readLastPhase(t, outbox)
			if !slices.Equal(r.latencies, c.latencies) || r.lasted != c.lasts || slices.Contains(r.verified, "mutual-exclusion") != c.excludes {
				t.Errorf("got %+v, want %+v", r, c)
			}
		})
	}
}
