package conformance_test

import (
	"context"
	"path"

	"github.com/benchctl/benchctl/core/driver"
)

// lockKey returns the ephemeral key that the holder of a lock owns.
func (s *wholeSession) lockKey(prefix []byte) string {
	if s.store.broken == "has one lock for all prefixes" {
		return path.Dir(path.Clean(string(prefix))) + "/holder"
	}
	return string(prefix) + "holder"
}

func (s *wholeSession) Lock(ctx context.Context, prefix []byte) (int64, error) {
	broken := s.store.broken
	key := s.lockKey(prefix)
	if broken == "locks nothing" {
		return 0, nil
	}
	for s.create(key, nil, s) != nil {
		err := s.await(ctx, key, false)
		switch {
		case err != nil && broken == "grants a cancelled lock", err == nil && broken == "admits all waiters":
			return s.token(), nil
		case err != nil:
			return 0, err
		}
	}
	return s.token(), nil
}

func (s *wholeSession) token() int64 {
	state, broken, unlock := s.on()
	defer unlock()
	switch broken {
	case "repeats a fencing token":
		return 1
	case "has no fencing tokens":
		return 0
	}
	return state.revision
}

func (s *wholeSession) Unlock(_ context.Context, prefix []byte) error {
	state, broken, unlock := s.on()
	defer unlock()
	key := s.lockKey(prefix)
	held := state.keys[key]
	if held == nil || held.owner != s && broken != "releases the lock of another session" {
		return driver.ErrNotFound
	}
	state.remove(broken, key)
	return nil
}

func (s *wholeSession) Campaign(ctx context.Context, prefix []byte) (int64, error) {
	if s.store.broken == "elects everyone" {
		return 0, nil
	}
	return s.Lock(ctx, prefix)
}

func (s *wholeSession) Resign(ctx context.Context, prefix []byte) error { return s.Unlock(ctx, prefix) }
