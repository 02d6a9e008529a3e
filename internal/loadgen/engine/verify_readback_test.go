package engine_test

import (
	"context"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// reconnecting is a store whose sessions cannot reach any node for the first few reads
// after a write.
type reconnecting struct{ driver.Driver }

func (r reconnecting) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := r.Driver.Open(ctx, setup)
	return reconnectingStore{opened}, err
}

type reconnectingStore struct{ driver.Store }

func (s reconnectingStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	return &reconnectingSession{Session: opened}, err
}

type reconnectingSession struct {
	driver.Session
	gets, lists int // requests that will still fail
}

func (s *reconnectingSession) Set(ctx context.Context, key, value []byte) error {
	s.gets, s.lists = 3, 3
	return s.Session.Set(ctx, key, value)
}

func (s *reconnectingSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	if s.gets--; s.gets >= 0 {
		return nil, driver.ErrTimeout
	}
	return s.Session.Get(ctx, key)
}

func (s *reconnectingSession) List(ctx context.Context, prefix []byte) ([]string, error) {
	if s.lists--; s.lists >= 0 {
		return nil, driver.ErrUnavailable
	}
	return s.Session.List(ctx, prefix)
}

func TestReadBackWaitsForSessionsThatReconnect(t *testing.T) {
	for want, store := range map[record.Result]driver.Driver{
		record.Held:     memory.Driver(),
		record.Violated: &versioned{Driver: memory.Driver(), lost: 1},
	} {
		sets := mixed(2, 20, map[sample.Op]float64{sample.OpSet: 1})
		verdicts, _ := verified(t, reconnecting{store}, sets, 2, driver.Linearizable, load.VerifyReadBack)
		if v := verdicts[1]["read-back"]; v.Result != want {
			t.Errorf("%+v, want %s", v, want)
		}
	}
}
