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
	store *store
	turn  int // of the server that it is connected to
	line  atomic.Pointer[line]
	lost  bool // which was told
	guard *driver.Guard
	path  []byte // of the operation under way

	closing sync.Once
	living  context.Context // ends with the session
	leave   context.CancelFunc
}

func newSession(s *store, turn int, l *line) *session {
	opened := &session{store: s, turn: turn}
	opened.line.Store(l)
	opened.guard = driver.NewGuard(s.setup.Timeout, func(bool) { opened.line.Load().cut() })
	opened.living, opened.leave = context.WithCancel(context.Background())
	return opened
}

// Create writes a file on condition that it has no revision.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.do(ctx, key, func(l *line) error {
		_, err := write(l, s.path, value, absent)
		return instead(err, driver.ErrExists)
	})
}

// Set writes a file that is there.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.do(ctx, key, func(l *line) error {
		if err := s.present(l); err != nil {
			return err
		}
		_, err := write(l, s.path, value, clobber)
		return err
	})
}

// Put writes a file whether or not it is there.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	return s.do(ctx, key, func(l *line) error {
		_, err := write(l, s.path, value, clobber)
		return err
	})
}

// Delete removes a file that is there.
func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.do(ctx, key, func(l *line) error {
		if err := s.present(l); err != nil {
			return err
		}
		_, err := l.ask(request{verb: verbDel, path: s.path, rev: clobber})
		return err
	})
}

// Get reads the server's copy.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the file's revision as the version.
func (s *session) GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	err = s.do(ctx, key, func(l *line) error {
		found, err := l.ask(request{verb: verbGet, path: s.path, rev: latest})
		if err == nil && found.rev == absent {
			return driver.ErrNotFound
		}
		value, version = found.value, found.rev
		return err
	})
	return value, version, err
}

// CompareAndSet writes on condition of the file's revision, which holds for a file that
// is not there, too: so that is asked first.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (written int64, err error) {
	err = s.do(ctx, key, func(l *line) error {
		if err := s.present(l); err != nil {
			return err
		}
		written, err = write(l, s.path, value, version)
		return instead(err, driver.ErrConflict)
	})
	return written, err
}

// CreateSequential takes the revision of a write for the number: no two writes have the
// same, and later ones have greater ones.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	err = s.do(ctx, prefix, func(l *line) error {
		folder := bytes.LastIndexByte(s.path, '/')
		number, err := write(l, append(s.path[:folder:folder], counter...), nil, clobber)
		if err != nil {
			return err
		}
		digits := fmt.Appendf(nil, "%010d", number)
		key = string(prefix) + string(digits)
		s.path = append(s.path, digits...)
		_, err = write(l, s.path, value, absent)
		return err
	})
	return key, err
}

// List names the files below a folder, as they were in one revision.
func (s *session) List(ctx context.Context, prefix []byte) (keys []string, err error) {
	err = s.do(ctx, nil, func(l *line) error {
		files, _, err := l.files(folderOf(prefix))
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
	return s.do(ctx, nil, (*line).catchUp)
}

// write sets a file if it has no later revision than that of the condition, and returns
// the new one.
func write(l *line, path, value []byte, condition int64) (int64, error) {
	if err := fits(path, value); err != nil {
		return 0, err
	}
	written, err := l.ask(request{verb: verbSet, path: path, value: value, rev: condition})
	return written.rev, err
}

// instead returns what it means that a condition did not hold.
func instead(err, meant error) error {
	if errors.Is(err, changed) {
		return meant
	}
	return err
}

// present looks whether the operation's file is there, as Doozer has no such condition:
// who deletes it meanwhile is not noticed. A copy that lacks it may be behind.
func (s *session) present(l *line) error {
	found, err := l.ask(request{verb: verbGet, path: s.path, rev: latest})
	if err == nil && found.rev == absent && len(s.store.setup.Endpoints) > 1 {
		if err = l.catchUp(); err == nil {
			found, err = l.ask(request{verb: verbGet, path: s.path, rev: latest})
		}
	}
	if err == nil && found.rev == absent {
		return driver.ErrNotFound
	}
	return err
}

// do executes an operation on a key, whatever number of requests it takes, within the
// time that an operation has.
func (s *session) do(ctx context.Context, key []byte, operation func(*line) error) error {
	within := s.guard.Begin(ctx)
	s.path = pathOf(s.path[:0], key)
	l, err := s.connected(within)
	if err == nil {
		err = operation(l)
	}
	if over := s.guard.End(); err != nil && over != nil {
		return over
	}
	return err
}

// connected returns the session's connection, or opens another if that was lost.
func (s *session) connected(ctx context.Context) (*line, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	l := s.line.Load()
	if !l.broken.Load() {
		return l, nil
	}
	if !s.lost {
		s.lost = true
		s.turn++ // a silent server still accepts connections
		s.store.Tell(driver.SessionLost, l.node, "")
	}
	next, turn, err := s.store.reachAny(ctx, s.turn)
	if s.turn = turn; err != nil {
		return nil, err
	}
	s.line.Store(next)
	if err := ctx.Err(); err != nil { // the guard knew only the one before
		next.cut()
		return nil, err
	}
	s.lost = false
	s.store.Tell(driver.SessionResumed, next.node, "")
	return next, nil
}

// Close ends the connection.
func (s *session) Close() error {
	s.closing.Do(func() {
		s.leave()
		s.guard.Release()
		s.line.Load().cut()
	})
	return nil
}
