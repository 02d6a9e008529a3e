package consul

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// AwaitPresent waits until a key exists.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, s.queryOf(key), func(entries []entry) bool { return len(entries) > 0 })
}

// AwaitAbsent waits until a key is deleted, even if it is then created again.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	var first uint64
	return s.await(ctx, s.queryOf(key), func(entries []entry) bool {
		if len(entries) > 0 && first == 0 {
			first = entries[0].CreateIndex
		}
		return len(entries) == 0 || entries[0].CreateIndex != first
	})
}

func (s *session) queryOf(key []byte) *blockingQuery {
	return &blockingQuery{connection: &s.waits, path: "/v1/kv" + string(key) + "?" + s.store.reads}
}

func (s *session) await(ctx context.Context, q *blockingQuery, seen func([]entry) bool) error {
	waiting, cancel := contexts.Within(ctx, s.lifetime)
	defer cancel()
	for waiting.Err() == nil {
		entries, err := q.next(waiting)
		switch {
		case err == nil && seen(entries):
			return nil
		case err == nil:
		case waiting.Err() == nil && !errors.Is(err, driver.ErrUnavailable):
			return err
		default:
			q.index = 0
			contexts.Sleep(waiting, driver.ReconnectPause)
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return driver.ErrUnavailable // the session has ended
}
