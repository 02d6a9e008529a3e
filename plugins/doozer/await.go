package doozer

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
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
	ctx, cancel := contexts.Within(ctx, s.lifetime)
	defer cancel()
	path := pathOf(nil, key)
	err := s.store.withFailover(ctx, s.index, func(c *connection) error { return c.await(path, present) })
	if err != nil && s.lifetime.Err() != nil {
		return driver.ErrUnavailable
	}
	return err
}

// await reads a file at one revision and then follows its changes from that revision, so
// that no change is missed.
func (c *connection) await(path []byte, present bool) error {
	rev, err := c.revision()
	if err != nil {
		return err
	}
	found, err := c.call(request{verb: verbGet, path: path, rev: rev})
	exists := found.rev != absent
	for err == nil && exists != present {
		var change response
		change, err = c.call(request{verb: verbWait, path: path, rev: rev + 1})
		rev = change.rev
		exists = change.flags&wasSet != 0
	}
	if errors.Is(err, tooLate) {
		return c.await(path, present)
	}
	return err
}
