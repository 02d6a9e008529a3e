package engine_test

import (
	"context"
	"sync"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// latch is a driver whose only optional interface is driver.Locker.
type latch struct {
	driver.Driver
	lacks []driver.Capability
	held  sync.Mutex
}

func (l *latch) Info() driver.Info {
	info := l.Driver.Info()
	info.Session = latchSession{}
	return info
}

func (l *latch) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := l.Driver.Guarantees(ctx, setup)
	g.Lacks = l.lacks
	return g, err
}

func (l *latch) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := l.Driver.Open(ctx, setup)
	return latchStore{store, &l.held}, err
}

type latchStore struct {
	driver.Store
	held *sync.Mutex
}

func (s latchStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	return latchSession{session, s.held}, err
}

type latchSession struct {
	driver.Session
	held *sync.Mutex
}

func (s latchSession) Lock(context.Context, []byte) (int64, error) {
	s.held.Lock()
	return 0, nil
}

func (s latchSession) Unlock(context.Context, []byte) error {
	s.held.Unlock()
	return nil
}

func TestNativeLockNeedsNoRecipe(t *testing.T) {
	const threads, each = 3, 5
	for name, c := range map[string]struct {
		op     sample.Op
		native bool
		lacks  []driver.Capability
		runs   bool
	}{
		"native":              {sample.OpLock, true, nil, true},
		"the recipe":          {sample.OpLock, false, nil, false},
		"an election":         {sample.OpElection, true, nil, false},
		"withheld by a setup": {sample.OpLock, true, []driver.Capability{driver.CapabilityNativeLock}, false},
	} {
		l := phases(each, c.op)
		l.Keys = load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1}
		l.Phases[0].Native = c.native
		var s sink
		err := drivertest.Serve(t, &latch{Driver: memory.Driver(), lacks: c.lacks}).Run(t.Context(), verifiedRun(t, l, threads), &s)
		if (err == nil) != c.runs {
			t.Errorf("%s: %v", name, err)
		}
		v := s.verdicts[0]["mutual-exclusion"]
		if c.runs && (v.Result != record.Held || v.Checked != threads*each) {
			t.Errorf("%s: %+v", name, v)
		}
	}
}
