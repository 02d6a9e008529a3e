package postgres

import (
	"context"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
)

// lease is a row of the table `leases`. Deleting the row deletes its session's ephemeral keys.
type lease struct {
	id      int64
	granted atomic.Bool // the row is known to have been inserted
}

// leases is the set of leases that a store renews.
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

// CreateEphemeral inserts a row that refers to the session's lease.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return s.insertLeased(ctx, sqlCreateEphemeral, key, value, nil)
}

// CreateEphemeralSequential is like CreateSequential, with the session's lease.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	err = s.insertLeased(ctx, sqlCreateSequential, prefix, value, func(columns [][]byte) { key = string(columns[0]) })
	return key, err
}

// insertLeased inserts the lease in the same transaction as the session's first key. The lease is renewed
// even if the outcome is unknown, because the key may exist.
func (s *session) insertLeased(ctx context.Context, sql statement, key, value []byte, row rowFunc) error {
	created := false
	err := s.call(ctx, s.writer, func(c *conn) error {
		if !s.store.leases.has(s.lease) {
			s.lease = s.store.leases.add()
		}
		id := s.numbers[0].of(s.lease.id)
		if !s.lease.granted.Load() {
			c.queue(sqlGrant, id, s.numbers[1].of(s.store.setup.Duration(driver.OptionSessionTimeout).Microseconds()))
		}
		c.queue(sql, key, value, id)
		err := c.roundTrip(row)
		created = c.matched
		return err
	})
	if err != nil {
		if sqlState(err) == foreignKeyViolation {
			s.store.expire(s.lease)
		}
		return err
	}
	s.lease.granted.Store(true)
	if !created {
		return driver.ErrExists
	}
	return nil
}
