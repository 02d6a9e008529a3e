package doozer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
)

// session is one connection to one server.
type session struct {
	store      *store
	index      int // index of the current server, modulo the number of endpoints
	connection atomic.Pointer[connection]
	lost       bool // SessionLost has been reported
	guard      *driver.Guard
	path       []byte // path of the current operation

	closing  sync.Once
	lifetime context.Context // cancelled when the session ends
	leave    context.CancelFunc
}

func newSession(s *store, index int, c *connection) *session {
	opened := &session{store: s, index: index}
	opened.connection.Store(c)
	opened.guard = driver.NewGuard(s.setup.Timeout, func(bool) { opened.connection.Load().abort() })
	opened.lifetime, opened.leave = context.WithCancel(context.Background())
	return opened
}

// Create writes a file if it does not exist.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.do(ctx, key, func(c *connection) error {
		_, err := write(c, s.path, value, absent)
		return onMismatch(err, driver.ErrExists)
	})
}

// Set writes a file if it exists.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.do(ctx, key, func(c *connection) error {
		if err := s.present(c); err != nil {
			return err
		}
		_, err := write(c, s.path, value, clobber)
		return err
	})
}

// Put writes a file unconditionally.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	return s.do(ctx, key, func(c *connection) error {
		_, err := write(c, s.path, value, clobber)
		return err
	})
}

// Delete deletes a file if it exists.
func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.do(ctx, key, func(c *connection) error {
		if err := s.present(c); err != nil {
			return err
		}
		_, err := c.call(request{verb: verbDel, path: s.path, rev: clobber})
		return err
	})
}

// Get reads from the connected server's replica.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the file's revision as the version.
func (s *session) GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	err = s.do(ctx, key, func(c *connection) error {
		found, err := c.call(request{verb: verbGet, path: s.path, rev: latest})
		if err == nil && found.rev == absent {
			return driver.ErrNotFound
		}
		value, version = found.value, found.rev
		return err
	})
	return value, version, err
}

// CompareAndSet writes a file conditional on its revision. An absent file would also
// satisfy that condition, so CompareAndSet first checks that the file exists.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (written int64, err error) {
	err = s.do(ctx, key, func(c *connection) error {
		if err := s.present(c); err != nil {
			return err
		}
		written, err = write(c, s.path, value, version)
		return onMismatch(err, driver.ErrConflict)
	})
	return written, err
}

// CreateSequential uses the revision of a write to a counter file as the sequence number.
// Revisions are unique and increasing.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	err = s.do(ctx, prefix, func(c *connection) error {
		dir := bytes.LastIndexByte(s.path, '/')
		number, err := write(c, append(s.path[:dir:dir], counter...), nil, clobber)
		if err != nil {
			return err
		}
		digits := fmt.Appendf(nil, "%010d", number)
		key = string(prefix) + string(digits)
		s.path = append(s.path, digits...)
		_, err = write(c, s.path, value, absent)
		return err
	})
	return key, err
}

// List returns the keys below prefix, all read at one revision.
func (s *session) List(ctx context.Context, prefix []byte) (keys []string, err error) {
	err = s.do(ctx, nil, func(c *connection) error {
		files, _, err := c.files(dirOf(prefix))
		for _, path := range files {
			if isKey(path) {
				keys = append(keys, keyOf(path))
			}
		}
		slices.Sort(keys)
		return err
	})
	return keys, err
}

// Sync makes the server catch up with the others.
func (s *session) Sync(ctx context.Context) error {
	return s.do(ctx, nil, (*connection).catchUp)
}

// write sets a file and returns its new revision. The write fails if the file's current
// revision is later than the argument `condition`.
func write(c *connection, path, value []byte, condition int64) (int64, error) {
	if err := fits(path, value); err != nil {
		return 0, err
	}
	written, err := c.call(request{verb: verbSet, path: path, value: value, rev: condition})
	return written.rev, err
}

// onMismatch replaces a revision mismatch with the given error, and returns other errors
// unchanged.
func onMismatch(err, replacement error) error {
	if errors.Is(err, changed) {
		return replacement
	}
	return err
}

// present checks that the operation's file exists, because Doozer cannot make a write
// conditional on existence. A delete between the check and the write goes undetected. If
// the file is missing, the replica may be stale, so the method makes the server catch up
// and checks again.
func (s *session) present(c *connection) error {
	found, err := c.call(request{verb: verbGet, path: s.path, rev: latest})
	if err == nil && found.rev == absent && len(s.store.setup.Endpoints) > 1 {
		if err = c.catchUp(); err == nil {
			found, err = c.call(request{verb: verbGet, path: s.path, rev: latest})
		}
	}
	if err == nil && found.rev == absent {
		return driver.ErrNotFound
	}
	return err
}

// do executes an operation on a key under one operation timeout, however many requests it
// makes.
func (s *session) do(ctx context.Context, key []byte, operation func(*connection) error) error {
	within := s.guard.Begin(ctx)
	s.path = pathOf(s.path[:0], key)
	c, err := s.connected(within)
	if err == nil {
		err = operation(c)
	}
	if over := s.guard.End(); err != nil && over != nil {
		return over
	}
	return err
}

// connected returns the session's connection, reconnecting if it was lost.
func (s *session) connected(ctx context.Context) (*connection, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	c := s.connection.Load()
	if !c.broken.Load() {
		return c, nil
	}
	if !s.lost {
		s.lost = true
		s.index++ // skip this server: it may accept connections without responding
		s.store.Tell(driver.SessionLost, c.node, "")
	}
	next, index, err := s.store.reachAny(ctx, s.index)
	s.index = index
	if err != nil {
		return nil, err
	}
	s.connection.Store(next)
	if err := ctx.Err(); err != nil { // the guard may have aborted the old connection instead of the new one
		next.abort()
		return nil, err
	}
	s.lost = false
	s.store.Tell(driver.SessionResumed, next.node, "")
	return next, nil
}

// Close closes the connection.
func (s *session) Close() error {
	s.closing.Do(func() {
		s.leave()
		s.guard.Release()
		s.connection.Load().abort()
	})
	return nil
}
