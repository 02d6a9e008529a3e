package postgres

import (
	"context"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

// session is one client of the primary, and of a standby if its reads may be stale.
type session struct {
	store          *store
	caller         *caller
	writer, reader pool   // the same pool unless reads go to a standby
	listener       pool   // for waits; its connection is opened by the first of them
	release        func() // gives up the session's member

	owner   *session   // the session itself, unless this is a handle on another
	leasing sync.Mutex // guards lease against the handles
	lease   *lease     // nil until the first ephemeral key, and in a handle

	value, bound []byte // buffers for a result, and for the end of a key range
	numbers      [2]bigint
	steps        []driver.Step

	lifetime context.Context // cancelled when the session ends
	leave    context.CancelFunc
	watches  sync.WaitGroup
	renewals sync.WaitGroup
	ended    bool
}

// member holds the pools to which openMember has added a connection each. Without stale reads, they are the same pool.
type member struct{ writer, reader pool }

// Close closes any one connection of each pool, because they are interchangeable.
func (m *member) Close() error {
	(<-m.writer).close()
	if m.reader != m.writer {
		(<-m.reader).close()
	}
	return nil
}

// Session opens a session on its own connections, or on the shared ones.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	caller := newCaller(s.setup.Timeout)
	joined, release, err := s.members.Join(ctx, s.setup, number, func(index int) (*member, error) { return s.openMember(ctx, caller, index) })
	if err != nil {
		caller.release()
		return nil, classify(err)
	}
	opened := s.newSession(s.lifetime, caller, *joined, release)
	opened.owner = opened
	return opened, nil
}

// Share returns a handle whose requests take turns on the session's connections, as those of one process do.
func (s *session) Share() (driver.Session, error) {
	handle := s.store.newSession(s.lifetime, newCaller(s.store.setup.Timeout), member{s.writer, s.reader}, func() {})
	handle.owner = s
	return handle, nil
}

func (s *store) newSession(within context.Context, caller *caller, pools member, release func()) *session {
	opened := &session{store: s, caller: caller, writer: pools.writer, reader: pools.reader, release: release}
	opened.listener = poolOf(&conn{store: s, standby: toPrimary})
	opened.lifetime, opened.leave = context.WithCancel(within)
	return opened
}

func (s *store) openMember(ctx context.Context, caller *caller, index int) (*member, error) {
	writer, err := s.addConn(ctx, caller, toPrimary, s.writers)
	if err != nil {
		return nil, err
	}
	if !readsStandbys(s.setup) || len(s.servers) == 1 {
		return &member{writer: writer, reader: writer}, nil
	}
	standby := index % (len(s.servers) - 1)
	reader, err := s.addConn(ctx, caller, standby, s.readers[standby])
	if err != nil {
		(<-writer).close()
		return nil, err
	}
	return &member{writer: writer, reader: reader}, nil
}

// addConn opens a connection, and returns its pool. The pool `shared` has no capacity unless sessions share connections.
func (s *store) addConn(ctx context.Context, caller *caller, standby int, shared pool) (pool, error) {
	own := poolOf(&conn{store: s, standby: standby, reports: true})
	err := caller.call(ctx, own, func(*conn) error { return nil })
	if err != nil {
		(<-own).close()
		return nil, err
	}
	if cap(shared) == 0 {
		return own, nil
	}
	shared <- <-own
	return shared, nil
}

// call runs an operation, unless the session has ended.
func (s *session) call(ctx context.Context, p pool, work func(*conn) error) error {
	if s.ended {
		return driver.ErrUnavailable
	}
	return s.caller.call(ctx, p, work)
}

// exec executes one statement. It returns the error `unmatched` if the statement returned or changed no row.
func (s *session) exec(ctx context.Context, p pool, unmatched error, row rowFunc, sql statement, parameters ...[]byte) error {
	matched := false
	err := s.call(ctx, p, func(c *conn) error {
		c.queue(sql, parameters...)
		err := c.roundTrip(row)
		matched = c.matched && err == nil
		return c.unlessBehind(err)
	})
	if err == nil && !matched {
		return unmatched
	}
	return err
}

// unlessBehind ignores the error of a standby that has yet to replay the creation of the schema, and so has no keys.
// An inspection does not create the schema, so any server may be without it.
func (c *conn) unlessBehind(err error) error {
	mayLack := c.store.setup.Inspecting || (c.server != c.store.current.Load() && c.standby != toPrimary)
	if err != nil && mayLack && sqlState(err) == undefinedTable {
		return nil
	}
	return err
}

// Close deletes the session's ephemeral keys. Its advisory locks end with its connection.
func (s *session) Close() error {
	if s.ended {
		return nil
	}
	var err error
	if s.store.leases.forget(s.lease) {
		err = s.exec(context.Background(), s.writer, nil, nil, sqlRevoke, s.numbers[0].of(s.lease.id))
	}
	s.end()
	return err
}

// Abandon stops renewing the lease. The server notices the closed socket, as after the crash of a
// process, and releases the advisory locks immediately. Shared connections stay open.
func (s *session) Abandon() error {
	if s.ended {
		return nil
	}
	s.store.leases.forget(s.lease)
	if s.writer != s.store.writers {
		c := <-s.writer
		c.sever()
		s.writer <- c
	}
	s.end()
	return nil
}

func (s *session) end() {
	s.ended = true
	s.leave()
	s.watches.Wait()
	s.renewals.Wait()
	(<-s.listener).close()
	s.release()
	s.caller.release()
}
