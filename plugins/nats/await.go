package nats

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// AwaitPresent waits until a key is written.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, true)
}

// AwaitAbsent waits until a key is deleted.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, false)
}

func (s *session) await(ctx context.Context, key []byte, present bool) error {
	ctx, cancel := s.sessionContext(ctx)
	defer cancel()
	for {
		err := s.awaitOnce(ctx, subject(key), present)
		switch class := driver.Classify(err); {
		case err == nil:
			return nil
		case ctx.Err() == nil && (class == driver.Unavailable || class == driver.Timeout): // retry after the pause
		case s.lifetime.Err() != nil:
			return driver.ErrUnavailable
		default:
			return err
		}
		select {
		case <-ctx.Done():
		case <-time.After(driver.ReconnectPause):
		}
	}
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
