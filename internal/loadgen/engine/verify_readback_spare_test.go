package engine_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// refusing is a store that refuses the reads of every session that has written.
type refusing struct {
	driver.Driver
	refusal error
	loses   bool // the second key that a session creates
	open    atomic.Int64
}

func (r *refusing) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := r.Driver.Open(ctx, setup)
	return refusingStore{opened, r}, err
}

type refusingStore struct {
	driver.Store
	driver *refusing
}

func (s refusingStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	s.driver.open.Add(1)
	return &refusingSession{Session: opened, driver: s.driver}, err
}

type refusingSession struct {
	driver.Session
	driver  *refusing
	created int
}

func (s *refusingSession) Create(ctx context.Context, key, value []byte) error {
	s.created++
	if s.driver.loses && s.created == 2 {
		return nil
	}
	return s.Session.Create(ctx, key, value)
}

func (s *refusingSession) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return s.Create(ctx, key, value)
}

func (s *refusingSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	if s.created > 0 {
		return nil, s.driver.refusal
	}
	return s.Session.Get(ctx, key)
}

func (s *refusingSession) Close() error {
	s.driver.open.Add(-1)
	return s.Session.Close()
}

func TestReadBackReplacesRefusedSessions(t *testing.T) {
	rejected := errors.New("unknown session")
	for name, c := range map[string]struct {
		op      sample.Op
		refusal error
		loses   bool
		want    record.Result
	}{
		"intact":                     {sample.OpCreate, rejected, false, record.Held},
		"a lost key":                 {sample.OpCreate, rejected, true, record.Violated},
		"a lost key, and no answer":  {sample.OpCreate, driver.ErrUnavailable, true, record.Violated},
		"a key of a refused session": {sample.OpCreateEphemeral, rejected, true, record.Held},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			store := &refusing{Driver: memory.Driver(), refusal: c.refusal, loses: c.loses}
			verdicts, _ := verified(t, store, phases(10, c.op), 2, driver.Linearizable, load.VerifyReadBack)
			if v := verdicts[0]["read-back"]; v.Result != c.want || v.Checked != 20 {
				t.Errorf("%+v, want %s", v, c.want)
			}
			if n := store.open.Load(); n != 0 {
				t.Errorf("%d sessions were left open", n)
			}
		})
	}
}
