package postgres

import (
	"context"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// lease is a row of the table `leases`. Deleting the row deletes its session's ephemeral keys.
type lease struct {
	id      int64
	granted atomic.Bool // the row is known to have been inserted
}

// leases is the set of leases that a store's sessions renew.
type leases struct{ alive sync.Map }

func (l *leases) add() *lease {
	added := &lease{id: 1 + rand.Int64N(math.MaxInt64)}
	l.alive.Store(added, nil)
	return added
}

func (l *leases) has(wanted *lease) bool {
	_, ok := l.alive.Load(wanted)
	return ok
}

// forget stops renewing a lease, and reports whether it was being renewed.
func (l *leases) forget(ended *lease) bool {
	_, ok := l.alive.LoadAndDelete(ended)
	return ok
}

// expire records that the server no longer has a lease. The session's next ephemeral key takes a new one.
func (s *store) expire(expired *lease) {
	if s.leases.forget(expired) {
		s.Tell(driver.SessionExpired, s.primary(), "ephemeral keys are gone")
	}
}

// renewalInterval is a third of a lease, as in other stores' clients.
func renewalInterval(setup driver.Setup) time.Duration {
	return setup.Duration(driver.OptionSessionTimeout) / 3
}

// keepAlive renews a lease until it is forgotten or the session ends. Each renewal is a commit of its own, as
// it would be for separate processes.
func (s *session) keepAlive(l *lease) {
	caller := newCaller(s.store.setup.Timeout)
	defer caller.release()
	interval := renewalInterval(s.store.setup)
	for next := interval; contexts.Sleep(s.lifetime, next) && s.store.leases.has(l); {
		began := time.Now()
		err := s.renew(caller, l)
		switch {
		case err == nil:
			next = interval - time.Since(began)
		case unreachable(err):
			next = driver.ReconnectPause
		default:
			next = interval / 4
		}
	}
}

// renew extends a lease, unless it has expired by the server's clock. The end of the session does not interrupt
// the request, because that would drop a connection that other sessions may share.
func (s *session) renew(caller *caller, l *lease) error {
	on, giveBack := s.borrowForRenewal()
	defer giveBack()
	if s.lifetime.Err() != nil || !s.store.leases.has(l) {
		return nil
	}
	granted := l.granted.Load()
	return caller.call(s.store.lifetime, on, func(c *conn) error {
		c.queue(sqlRenew, new(bigint).of(l.id), new(bigint).of(s.store.setup.Duration(driver.OptionSessionTimeout).Microseconds()))
		err := c.roundTrip(nil)
		if err == nil && granted && !c.matched {
			s.store.expire(l)
		}
		return err
	})
}

// borrowForRenewal returns the session's connection, between two of its operations. It returns the store's spare
// connection if an operation lasts long, as a wait for an advisory lock may. It also does so once the session
// has taken such a lock, which a failed renewal would otherwise release.
func (s *session) borrowForRenewal() (on pool, giveBack func()) {
	ctx, cancel := context.WithTimeout(s.lifetime, renewalInterval(s.store.setup)/2)
	defer cancel()
	c := s.writer.take(ctx)
	if c != nil && c.locks == nil {
		return poolOf(c), func() { s.writer <- c }
	}
	if c != nil {
		s.writer <- c
	}
	return s.store.spare, func() {}
}

// CreateEphemeral inserts a row that refers to the session's lease.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return s.insertLeased(ctx, sqlCreateEphemeral, key, value, nil)
}

// CreateEphemeralSequential is like CreateSequential, with the session's lease.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	err = s.insertLeased(ctx, sqlCreateSequential, prefix, value, func(columns [][]byte) { key = string(columns[0]) })
	return key, err
}

// currentLease returns the session's lease. It begins a new one if there is none, or if it has expired.
func (s *session) currentLease() *lease {
	s.leasing.Lock()
	defer s.leasing.Unlock()
	if !s.store.leases.has(s.lease) {
		added := s.store.leases.add()
		s.lease = added
		s.renewals.Go(func() { s.keepAlive(added) })
	}
	return s.lease
}

// insertLeased inserts the lease in the same transaction as the session's first key. The lease is renewed
// even if the outcome is unknown, because the key may exist.
func (s *session) insertLeased(ctx context.Context, sql statement, key, value []byte, row rowFunc) error {
	created := false
	var used *lease
	err := s.call(ctx, s.writer, func(c *conn) error {
		used = s.owner.currentLease()
		id := s.numbers[0].of(used.id)
		if !used.granted.Load() {
			c.queue(sqlGrant, id, s.numbers[1].of(s.store.setup.Duration(driver.OptionSessionTimeout).Microseconds()))
		}
		c.queue(sql, key, value, id)
		err := c.roundTrip(row)
		created = c.matched
		return err
	})
	if err != nil {
		if sqlState(err) == foreignKeyViolation {
			s.store.expire(used)
		}
		return err
	}
	used.granted.Store(true)
	if !created {
		return driver.ErrExists
	}
	return nil
}
