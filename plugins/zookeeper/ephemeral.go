package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// A server logs the paths of all ephemeral znodes of a session in the one transaction that
// ends it. If that is larger than jute.maxbuffer allows, the server cannot read its log
// again and no longer starts (ZOOKEEPER-4306). Sessions also end when benchctl is killed,
// so the size is bounded at all times: a full session puts further znodes in extra ones.

// sequenceLength is the longest suffix that a server appends to a sequential znode.
const sequenceLength = len("-2147483648")

// ephemerals is an upper bound of the ephemeral znodes that one ZooKeeper session owns.
// Znodes that may have been created, or that other clients delete, stay counted.
type ephemerals struct {
	paths map[string]struct{}
	size  int // in the transaction that closes the session
}

// loggedSize is the size of a path in a transaction, with its length field.
func loggedSize(path string) int { return 4 + len(path) }

// CreateEphemeral creates a znode that vanishes with the session.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	_, err := s.createEphemeral(ctx, string(key), value, zk.FlagEphemeral)
	return err
}

// CreateEphemeralSequential lets the server number a znode that vanishes with
// the session.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.createEphemeral(ctx, string(prefix), value, zk.FlagEphemeralSequential)
}

func (s *session) createEphemeral(ctx context.Context, key string, value []byte, flags int32) (string, error) {
	most := loggedSize(key) + sequenceLength
	owner, err := s.ownerFor(ctx, most)
	if err != nil {
		return "", err
	}
	created, err := owner.create(ctx, key, value, flags)
	switch {
	case err == nil:
		if _, counted := owner.owned.paths[created]; !counted {
			owner.owned.paths[created] = struct{}{}
			owner.owned.size += loggedSize(created)
		}
	case errors.Is(err, driver.ErrTimeout), errors.Is(err, driver.ErrUnavailable), ctx.Err() != nil:
		if !errors.Is(err, errOffline) {
			owner.owned.size += most
		}
	}
	return created, err
}

// ownerFor returns a session that can own size more bytes of paths, and opens one if all
// are full.
func (s *session) ownerFor(ctx context.Context, size int) (*session, error) {
	fits := func(owner *session) bool {
		return owner.owned.size == 0 || owner.owned.size+size <= s.store.transactionLimit
	}
	if fits(s) {
		return s, nil
	}
	if i := slices.IndexFunc(s.extra, fits); i >= 0 {
		return s.extra[i], nil
	}
	s.mu.Lock()
	server := s.server
	s.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, max(s.store.setup.Timeout, leastAttempt))
	defer cancel()
	// At the same server, this session reads what the extra one has written.
	extra, err := s.store.session(ctx, slices.Index(s.store.setup.Endpoints, server))
	if err != nil {
		return nil, driver.Classed(driver.Unavailable, fmt.Errorf("open an extra session for more ephemeral keys than one can own: %w", err))
	}
	s.mu.Lock()
	closed := s.closed
	if !closed {
		s.extra = append(s.extra, extra)
	}
	s.mu.Unlock()
	if closed {
		extra.Close()
		return nil, driver.ErrUnavailable
	}
	s.store.Tell(driver.SessionAdded, server, fmt.Sprintf("a session can own %d bytes of ephemeral paths (jute.maxbuffer)", s.store.transactionLimit))
	return extra, nil
}

// disown notes that a znode was deleted.
func (s *session) disown(path string) {
	if _, owned := s.owned.paths[path]; owned {
		delete(s.owned.paths, path)
		s.owned.size -= loggedSize(path)
	}
	for _, extra := range s.extra {
		extra.disown(path)
	}
}

// endExtra ends the extra sessions concurrently, once s.closed is set.
func (s *session) endExtra(end func(*session) error) {
	var ending sync.WaitGroup
	for _, extra := range s.extra {
		ending.Go(func() { _ = end(extra) }) // neither Close nor Abandon fails
	}
	ending.Wait()
}
