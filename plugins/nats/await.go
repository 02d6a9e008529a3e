package nats

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// AwaitPresent waits until a key is written.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return contexts.Retry(ctx, s.lifetime, func(ctx context.Context) error { return s.awaitOnce(ctx, subject(key), true) })
}

// AwaitAbsent waits until a key is deleted.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return contexts.Retry(ctx, s.lifetime, func(ctx context.Context) error { return s.awaitOnce(ctx, subject(key), false) })
}

// awaitOnce starts following the key before it reads it, so that no change is missed in
// between.
func (s *session) awaitOnce(ctx context.Context, subject string, present bool) error {
	var changes *consumer
	var found entry
	err := s.do(ctx, func(ctx context.Context) (err error) {
		changes, err = s.follow(ctx, subject, 0)
		if err != nil {
			return err
		}
		found, err = s.current(ctx, subject)
		return err
	})
	if changes != nil {
		defer changes.stop()
	}
	if err != nil || found.present == present {
		return err
	}
	for {
		message, err := changes.next(ctx)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			return driver.Classed(driver.Unavailable, err)
		case newEntry(0, message.Header, nil).present == present:
			return nil
		}
	}
}
