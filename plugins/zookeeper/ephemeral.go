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

// When a session closes, the server logs the paths of all the session's ephemeral znodes
// in a single transaction. If that transaction exceeds jute.maxbuffer, the server cannot
// read its log and no longer starts (ZOOKEEPER-4306). Sessions also end when benchctl is
// killed, so the total size of the paths must stay within the limit at all times. When a
// session reaches the limit, the driver opens extra sessions to own further znodes.

// sequenceLength is the longest suffix that a server appends to a sequential znode.
const sequenceLength = len("-2147483648")

// ephemerals tracks an upper bound on the ephemeral znodes that one ZooKeeper session
// owns. It also counts znodes whose creation may have failed, and those that other clients
// have deleted.
type ephemerals struct {
	paths map[string]struct{}
	size  int // bytes in the transaction that closes the session
}

// loggedSize is the size of a path in a transaction, with its length field.
func loggedSize(path string) int { return 4 + len(path) }

// CreateEphemeral creates an ephemeral znode.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	_, err := s.createEphemeral(ctx, string(key), value, zk.FlagEphemeral)
	return err
}

// CreateEphemeralSequential creates an ephemeral sequential znode.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.createEphemeral(ctx, string(prefix), value, zk.FlagEphemeralSequential)
}

func (s *session) createEphemeral(ctx context.Context, key string, value []byte, flags int32) (string, error) {
	maxSize := loggedSize(key) + sequenceLength
	s.owning.Lock()
	owner, err := s.ownerFor(ctx, maxSize)
	if err != nil {
		s.owning.Unlock()
		return "", err
	}
	owner.owned.size += maxSize // reserved, because other handles may create znodes meanwhile
	s.owning.Unlock()
	if s.handle && owner != s {
		owner = owner.newHandle()
		defer owner.Close()
	}
	created, err := owner.create(ctx, key, value, flags)
	s.owning.Lock()
	defer s.owning.Unlock()
	owner.owned.size -= maxSize
	switch {
	case err == nil:
		if _, counted := owner.owned.paths[created]; !counted {
			owner.owned.paths[created] = struct{}{}
			owner.owned.size += loggedSize(created)
		}
	case errors.Is(err, driver.ErrTimeout), errors.Is(err, driver.ErrUnavailable), ctx.Err() != nil:
		if !errors.Is(err, errOffline) {
			owner.owned.size += maxSize
		}
	}
	return created, err
}

// ownerFor returns a session with capacity for size more bytes of paths. It opens an extra
// session if all are full. The caller holds s.owning.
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
	ctx, cancel := context.WithTimeout(ctx, max(s.store.setup.Timeout, minAttempt))
	defer cancel()
	// Use the same server, so that this session can read the extra session's writes.
	extra, err := s.store.session(ctx, slices.Index(s.store.setup.Endpoints, server))
	if err != nil {
		return nil, driver.Classed(driver.Unavailable, fmt.Errorf("open an extra session for further ephemeral keys: %w", err))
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
	s.store.Tell(driver.SessionAdded, server, fmt.Sprintf("a session can own at most %d bytes of ephemeral paths (jute.maxbuffer)", s.store.transactionLimit))
	return extra, nil
}

// disown stops counting a deleted znode.
func (s *session) disown(path string) {
	s.owning.Lock()
	defer s.owning.Unlock()
	if _, owned := s.owned.paths[path]; owned {
		delete(s.owned.paths, path)
		s.owned.size -= loggedSize(path)
	}
	for _, extra := range s.extra {
		extra.disown(path)
	}
}

// endExtra ends the extra sessions concurrently. The caller must have set s.closed.
func (s *session) endExtra(end func(*session) error) {
	var ending sync.WaitGroup
	for _, extra := range s.extra {
		ending.Go(func() { _ = end(extra) }) // neither Close nor Abandon fails
	}
	ending.Wait()
}
