package postgres

import (
	"context"
	"errors"
	"hash/crc32"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// The values of the option `locks`.
const (
	advisoryLocks = "advisory"
	storedLocks   = "stored"
)

var locksOption = driver.Option{
	Name:    "locks",
	Type:    driver.String,
	Default: advisoryLocks,
	Allowed: []string{advisoryLocks, storedLocks},
	Help:    "native locks and elections: advisory locks, which are only in the primary's memory, or stored ones, which are rows of the generic recipe",
}

// lockCapabilities are implemented with advisory locks. In a setup that lacks them, the engine uses the recipe.
var lockCapabilities = []driver.Capability{driver.CapabilityNativeLock, driver.CapabilityNativeElection}

var errSharedLock = errors.New("advisory locks are re-entrant, so they cannot exclude the sessions of a shared connection")

// lockID returns the second key of a prefix's advisory lock, as a 4-byte int. Two prefixes with the same checksum share a lock.
func (s *session) lockID(prefix []byte) []byte {
	return s.numbers[0].of(int64(crc32.ChecksumIEEE(prefix)))[4:]
}

// Lock waits for an advisory lock, which lasts until Unlock or until the connection is lost. There is no fencing token.
func (s *session) Lock(ctx context.Context, prefix []byte) (int64, error) {
	if s.writer == s.store.writers {
		return 0, errSharedLock
	}
	return 0, s.call(ctx, s.writer, func(c *conn) error {
		if c.locks[string(prefix)] { // taking it again would need a second Unlock
			return nil
		}
		c.queue(sqlLock, s.lockID(prefix))
		err := c.send()
		if err != nil {
			return err
		}
		err = s.caller.wait(ctx, func() error { return c.receive(nil) })
		if err != nil {
			s.caller.detach() // withdraw has its own deadline
			c.withdraw(s.lockID(prefix))
			return err
		}
		if c.locks == nil {
			c.locks = map[string]bool{}
		}
		c.locks[string(prefix)] = true
		return nil
	})
}

// withdraw ends a failed wait for a lock. The server may grant the lock even though it reports a cancellation,
// so the lock is also released. If that fails, dropping the connection releases it, with the session's other locks.
func (c *conn) withdraw(id []byte) {
	ctx, cancel := context.WithTimeout(context.Background(), farewellWithin)
	defer cancel()
	_ = c.pg.Conn().SetDeadline(time.Now().Add(farewellWithin))
	if c.unanswered > 0 && c.pg.CancelRequest(ctx) == nil {
		_ = c.receive(nil) // the cancellation, or else the lock
	}
	if c.unanswered > 0 {
		c.drop()
		return
	}
	c.queue(sqlUnlock, id)
	err := c.roundTrip(nil)
	_ = c.pg.Conn().SetDeadline(time.Time{})
	if err != nil {
		c.drop()
	}
}

// Unlock releases an advisory lock.
func (s *session) Unlock(ctx context.Context, prefix []byte) error {
	return s.call(ctx, s.writer, func(c *conn) error {
		c.queue(sqlUnlock, s.lockID(prefix))
		err := c.roundTrip(nil)
		if err != nil {
			return err
		}
		delete(c.locks, string(prefix))
		if !c.matched {
			return driver.ErrNotFound
		}
		return nil
	})
}

// Campaign is Lock: the leader is the holder of an advisory lock.
func (s *session) Campaign(ctx context.Context, prefix []byte) (int64, error) {
	return s.Lock(ctx, prefix)
}

// Resign is Unlock.
func (s *session) Resign(ctx context.Context, prefix []byte) error { return s.Unlock(ctx, prefix) }
