package consul

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// This file follows the protocol of Consul's api.Lock and `consul lock`. A lock is one key. Each contender waits with a
// blocking query until no Consul session holds the key, and then tries to acquire it, so there is no queue.

const (
	// lockRetry is the pause of api.Lock between two attempts during a lock delay.
	lockRetry = 5 * time.Second
	// maxLockDelay is the limit to which Consul silently lowers a longer delay.
	maxLockDelay = time.Minute
)

// lockPath returns the URL path of a lock's key, up to its query parameters. `consul lock` uses the same name.
func lockPath(prefix []byte) string { return "/v1/kv" + string(prefix) + ".lock?" }

// Lock returns no fencing token, because Consul's response has none.
func (s *session) Lock(ctx context.Context, prefix []byte) (int64, error) {
	id, err := s.lockLease.acquire(ctx, prefix)
	if err != nil {
		return 0, err
	}
	key := blockingQuery{connection: &s.connection, path: lockPath(prefix)}
	state, err := s.readLock(ctx, &key)
	for err == nil {
		if state.Session != "" && state.Session != id {
			state, err = s.awaitRelease(ctx, &key)
			continue
		}
		var acquired bool
		acquired, err = s.tryLock(ctx, prefix, id)
		if acquired || err != nil {
			break
		}
		before := state
		state, err = s.readLock(ctx, &key)
		// api.Lock also pauses if a rival has acquired and released the lock since. That would measure the client's timer.
		if err == nil && state.Session == "" && state.ModifyIndex == before.ModifyIndex {
			contexts.Sleep(ctx, lockRetry)
			err = ctx.Err()
		}
	}
	return 0, err
}

// readLock returns the zero entry for a lock that was never held. The next blocking query waits for a later state.
func (s *session) readLock(ctx context.Context, key *blockingQuery) (entry, error) {
	r, err := s.send(ctx, http.MethodGet, key.path, nil)
	if err != nil {
		return entry{}, err
	}
	entries, err := key.decode(r)
	return firstOf(entries), err
}

func (s *session) awaitRelease(ctx context.Context, key *blockingQuery) (state entry, err error) {
	err = s.await(ctx, key, func(entries []entry) bool {
		state = firstOf(entries)
		return state.Session == ""
	})
	return state, err
}

func firstOf(entries []entry) entry {
	if len(entries) == 0 {
		return entry{}
	}
	return entries[0]
}

func (s *session) tryLock(ctx context.Context, prefix []byte, id string) (bool, error) {
	s.claims[string(prefix)] = id
	acquired, err := s.writeLock(ctx, prefix, "acquire", id)
	if err == nil && !acquired {
		delete(s.claims, string(prefix))
	}
	return acquired, err
}

// writeLock sends an `acquire` or a `release`, and reports whether it took effect.
func (s *session) writeLock(ctx context.Context, prefix []byte, verb, id string) (bool, error) {
	r, err := s.send(ctx, http.MethodPut, lockPath(prefix)+verb+"="+id, nil)
	switch {
	case err == nil:
		return bytes.HasPrefix(r.body, []byte("true")), nil
	case bytes.Contains(r.body, []byte("invalid session")):
		s.lockLease.expire(id, s.connection.host)
	default:
		s.lockInDoubt = true
	}
	return false, err
}

// Unlock releases the lock, which starts no lock delay.
func (s *session) Unlock(ctx context.Context, prefix []byte) error {
	released := false
	if id, claimed := s.claims[string(prefix)]; claimed {
		var err error
		released, err = s.writeLock(ctx, prefix, "release", id)
		if err != nil {
			return err
		}
		delete(s.claims, string(prefix))
	}
	// An agent that was frozen may still execute a write that got no answer. It then has no effect
	// only if its Consul session is gone.
	if s.lockInDoubt && len(s.claims) == 0 {
		err := s.lockLease.destroy(ctx)
		if err != nil {
			return err
		}
		s.lockInDoubt = false
	}
	if !released {
		return driver.ErrNotFound
	}
	return nil
}

// unlockAll releases all locks. Call it before the Consul session ends, because that would start their lock delay.
func (s *session) unlockAll(ctx context.Context) error {
	for prefix := range s.claims {
		err := s.Unlock(ctx, []byte(prefix))
		if err != nil && !errors.Is(err, driver.ErrNotFound) {
			return err
		}
	}
	return nil
}

// Unordered implements driver.UnorderedLocker.
func (*session) Unordered() {}

// Campaign takes a lock, which is how Consul's applications elect a leader.
func (s *session) Campaign(ctx context.Context, prefix []byte) (int64, error) {
	return s.Lock(ctx, prefix)
}

// Resign releases the leader's lock.
func (s *session) Resign(ctx context.Context, prefix []byte) error { return s.Unlock(ctx, prefix) }
