package postgres

import (
	"context"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// A sweep learns when the next row expires. No lease or TTL is shorter than a second, so
	// sweeps that are longestSweepPause apart learn of each in time.
	longestSweepPause  = 500 * time.Millisecond
	shortestSweepPause = 5 * time.Millisecond
	// searchPause separates the searches for a new primary, each of which logs in to every standby.
	searchPause = 250 * time.Millisecond
)

// keepHouse does what other stores' servers do, on a connection of its own: it renews the leases of this store's
// sessions, and deletes what has expired, whoever owns it. It also follows the failovers of an existing cluster.
func (s *store) keepHouse() {
	caller := newCaller(s.setup.Timeout)
	defer caller.release()
	own := poolOf(&conn{store: s, standby: toPrimary})
	defer func() { (<-own).close() }()
	timeout := s.setup.Duration(driver.OptionSessionTimeout)
	var renewed time.Time
	for next := time.Duration(0); pause(s.lifetime, next); {
		err := caller.call(s.lifetime, own, func(c *conn) error {
			began := time.Now()
			if began.Sub(renewed) >= timeout/3 {
				err := s.renew(c, timeout)
				if err != nil {
					return err
				}
				renewed = began
			}
			untilExpiry, err := sweep(c)
			next = max(min(untilExpiry, time.Until(renewed.Add(timeout/3))), shortestSweepPause)
			return err
		})
		switch {
		case err == nil:
		case !unreachable(err):
			next = longestSweepPause
		case s.setup.External && len(s.servers) > 1:
			ctx, cancel := context.WithTimeout(s.lifetime, s.setup.Timeout)
			_, _ = s.findPrimary(ctx, s.servers) // sessions report that there is no primary
			cancel()
			next = searchPause
		default:
			next = driver.ReconnectPause
		}
	}
}

// renew extends all leases with one statement. A lease that has expired by the server's clock stays expired.
func (s *store) renew(c *conn, timeout time.Duration) error {
	var ids []byte
	missing := map[int64]*lease{}
	for key := range s.leases.alive.Range {
		l := key.(*lease)
		ids = strconv.AppendInt(append(ids, ' '), l.id, 10)
		if l.granted.Load() {
			missing[l.id] = l
		}
	}
	if ids == nil {
		return nil
	}
	c.queue(sqlRenew, ids[1:], new(bigint).of(timeout.Microseconds()))
	err := c.roundTrip(func(columns [][]byte) { delete(missing, decodeBigint(columns[0])) })
	if err != nil {
		return err
	}
	for _, l := range missing {
		s.expire(l)
	}
	return nil
}

// sweep deletes expired leases and keys, and the rows of dead listeners. It returns the time until the next sweep.
// Each table has its own transaction, so that a sweep does not deadlock with the removal of the schema.
func sweep(c *conn) (time.Duration, error) {
	next := longestSweepPause
	c.queue(sqlExpireLeases)
	c.commit()
	c.queue(sqlExpireKeys)
	c.commit()
	c.queue(sqlExpireWatches)
	err := c.roundTrip(func(columns [][]byte) {
		if columns[0] != nil {
			next = min(next, time.Duration(decodeBigint(columns[0]))*time.Microsecond)
		}
	})
	return next, err
}
