package engine_test

import (
	"context"
	"sync/atomic"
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

// slowLocks is a driver whose Lock returns after a fixed wait.
type slowLocks struct {
	driver.Driver
	driver.Store
	declared driver.Session
	wait     time.Duration
	waited   atomic.Int64 // by the first Lock
}

func (l *slowLocks) Info() driver.Info {
	info := l.Driver.Info()
	info.Session = l.declared
	return info
}

func (l *slowLocks) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	l.Store, err = l.Driver.Open(ctx, setup)
	return l, err
}

func (l *slowLocks) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := l.Store.Session(ctx, number)
	return slowLocker{session, l}, err
}

type slowLocker struct {
	driver.Session
	of *slowLocks
}

func (s slowLocker) Lock(ctx context.Context, _ []byte) (int64, error) {
	began := time.Now()
	select {
	case <-time.After(s.of.wait):
	case <-ctx.Done():
	}
	s.of.waited.CompareAndSwap(0, int64(time.Since(began)))
	return 0, ctx.Err()
}

func (slowLocker) Unlock(context.Context, []byte) error { return nil }

type unorderedLocker struct{ slowLocker }

func (unorderedLocker) Unordered() {}

func TestAnOvertakenWaiterDoesNotTimeOut(t *testing.T) {
	const limit, length = protocol.RecipeTimeouts * time.Second, time.Minute
	for name, c := range map[string]struct {
		declared     driver.Session
		wait, waited time.Duration
		succeeds     bool
	}{
		"a queue":           {slowLocker{}, length, limit, false},
		"an unordered lock": {unorderedLocker{}, length, length, true},
		"a lock that hangs": {unorderedLocker{}, time.Hour, length + limit, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := phases(0, sample.OpLock)
			l.Keys = load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1}
			l.Phases[0].Native = true
			l.Phases[0].For = length
			request := protocol.RunRequest{
				Setup: driver.Setup{Nodes: 1, Timeout: time.Second}, Load: l, Threads: 1, Seed: 1, KeyPrefix: "/test", StartTimeout: time.Minute,
			}
			locks := &slowLocks{Driver: memory.Driver(), declared: c.declared, wait: c.wait}
			outbox := engine.NewOutbox(t.TempDir(), engine.OutboxMemory)
			synctest.Test(t, func(t *testing.T) {
				err := engine.Run(t.Context(), engine.Plan{RunRequest: request, Driver: locks}, outbox)
				if err != nil && c.succeeds {
					t.Fatal(err)
				}
			})
			outbox.Close()
			if waited := time.Duration(locks.waited.Load()); waited != c.waited {
				t.Errorf("waited %v, want %v", waited, c.waited)
			}
			failed := false
			for event, _ := outbox.Take(); event != nil; event, _ = outbox.Take() {
				failed = failed || event.GetFailure() != nil
			}
			if failed == c.succeeds {
				t.Errorf("failed: %t", failed)
			}
		})
	}
}
