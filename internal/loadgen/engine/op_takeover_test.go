package engine_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/plugins/memory"
)

// connectionLocks is a driver whose locks end with their connection, as PostgreSQL's advisory locks do.
type connectionLocks struct {
	driver.Driver
	refusal  error         // if set, the result of every Lock
	porous   bool          // its locks exclude nobody
	delay    time.Duration // the lock delay
	locks    sync.Map
	silenced atomic.Int64 // connections that are silent and open
}

func (l *connectionLocks) Info() driver.Info {
	info := l.Driver.Info()
	info.Session = (*lockConnection)(nil)
	info.Options = append(info.Options, driver.Option{Name: driver.OptionSessionTimeout, Type: driver.Duration, Default: "1s", Help: "unused"})
	info.Options = append(info.Options, driver.Option{Name: driver.OptionLockDelay, Type: driver.Duration, Default: "0s", Help: "unused"})
	return info
}

func (l *connectionLocks) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := l.Driver.Open(ctx, setup)
	return connectionLockStore{store, l}, err
}

type connectionLockStore struct {
	driver.Store
	of *connectionLocks
}

func (s connectionLockStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	return &lockConnection{Session: session, of: s.of}, err
}

type lockConnection struct {
	driver.Session
	of   *connectionLocks
	held chan struct{}
}

func (c *lockConnection) Lock(ctx context.Context, prefix []byte) (int64, error) {
	if c.of.refusal != nil {
		return 0, c.of.refusal
	}
	lock := make(chan struct{}, 1)
	if !c.of.porous {
		shared, _ := c.of.locks.LoadOrStore(string(prefix), lock)
		lock = shared.(chan struct{})
	}
	select {
	case lock <- struct{}{}:
		c.held = lock
		return 0, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

func (c *lockConnection) Unlock(context.Context, []byte) error {
	if c.held == nil {
		return driver.ErrNotFound
	}
	<-c.held
	c.held = nil
	return nil
}

func (c *lockConnection) Abandon() error {
	time.AfterFunc(c.of.delay, func() { <-c.held })
	return nil
}

func (c *lockConnection) Silence() (func(), error) {
	c.of.silenced.Add(1)
	return func() { c.of.silenced.Add(-1) }, nil
}

func TestTakeovers(t *testing.T) {
	const threads = 8
	for name, c := range map[string]struct {
		op        sample.Op
		of        *connectionLocks
		timeout   string
		failure   sample.Status
		exclusion record.Result
	}{
		"a crash":                      {sample.OpCrashTakeover, &connectionLocks{}, "1s", sample.OK, record.Held},
		"a lock delay":                 {sample.OpCrashTakeover, &connectionLocks{delay: 200 * time.Millisecond}, "20ms", sample.OK, record.Held},
		"a silence":                    {sample.OpSilenceTakeover, &connectionLocks{}, "20ms", sample.Timeout, record.Held},
		"a request that times out":     {sample.OpSilenceTakeover, &connectionLocks{refusal: driver.ErrTimeout}, "20ms", sample.Unavailable, record.Undecided},
		"a lock that does not exclude": {sample.OpCrashTakeover, &connectionLocks{porous: true}, "3s", sample.Other, record.Violated},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.of.Driver = memory.Driver()
			l := phases(1, c.op)
			l.Phases[0].Native = true
			request := verifiedRun(t, l, threads)
			request.Setup.Options = map[string]string{driver.OptionSessionTimeout: c.timeout, driver.OptionLockDelay: c.of.delay.String()}
			var s sink
			err := drivertest.Serve(t, c.of).Run(t.Context(), request, &s)
			if err != nil {
				t.Fatal(err)
			}
			if s.samples != threads || (len(s.failures) == 0) != (c.failure == sample.OK) {
				t.Errorf("%d samples, and the failures %+v", s.samples, s.failures)
			}
			for _, f := range s.failures {
				if f.Status != c.failure.String() {
					t.Errorf("the failure %+v, want %s", f, c.failure)
				}
			}
			if v := s.verdicts[0]["mutual-exclusion"]; v.Result != c.exclusion {
				t.Errorf("the verdict %+v, want %s", v, c.exclusion)
			}
			if n := c.of.silenced.Load(); n != 0 {
				t.Errorf("%d silent connections are still open", n)
			}
			kept := 0.0
			for _, w := range s.finished.WarningDetails {
				if w.Code == warning.NotTakenOver.Code && time.Duration(w.Numbers["limit_ns"]) == 60*time.Millisecond {
					kept += w.Numbers["waiters"]
				}
			}
			if (kept == threads) != (c.failure == sample.Timeout) {
				t.Errorf("the warnings %+v", s.finished.WarningDetails)
			}
		})
	}
}
