package redis

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// AwaitPresent waits until a key is set.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return contexts.Retry(ctx, s.lifetime, func(ctx context.Context) error { return s.awaitOnce(ctx, string(key), true) })
}

// AwaitAbsent waits until a key is deleted, expires or is evicted.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return contexts.Retry(ctx, s.lifetime, func(ctx context.Context) error { return s.awaitOnce(ctx, string(key), false) })
}

// awaitOnce subscribes before it checks the key, so that no change is missed in between.
func (s *session) awaitOnce(ctx context.Context, key string, present bool) (err error) {
	sub, err := s.store.listen(ctx, keyspace+key, "")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			go sub.close() // do not wait for a server that may be unresponsive
		} else {
			sub.close()
		}
	}()
	resp, err := s.send(ctx, s.client, s.client.B().Exists().Key(key).Build())
	if err != nil {
		return err
	}
	if exists, err := resp.AsInt64(); err != nil || (exists > 0) == present {
		return err
	}
	for {
		select {
		case m := <-sub.messages:
			awaited := present && m.Message == set || !present && gone[m.Message]
			if m.Channel == keyspace+key && awaited {
				return nil
			}
		case <-sub.broken: //nolint:errcheck // the cause of the failure does not matter
			return driver.ErrUnavailable
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
