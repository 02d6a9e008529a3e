package postgres

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

const (
	// A sweep learns when the next row expires. No lease or TTL is shorter than a second, so
	// sweeps that are longestSweepPause apart learn of each in time.
	longestSweepPause  = 500 * time.Millisecond
	shortestSweepPause = 5 * time.Millisecond
	// searchPause separates the searches for a new primary, each of which logs in to every standby.
	searchPause = 250 * time.Millisecond
)

// keepHouse deletes the expired leases and keys of all clients, which in other stores is the servers' job. It also
// follows the failovers of an existing cluster.
func (s *store) keepHouse() {
	caller := newCaller(s.setup.Timeout)
	defer caller.release()
	defer func() {
		c := <-s.spare
		c.close()
		s.spare <- c
	}()
	for next := time.Duration(0); contexts.Sleep(s.lifetime, next); {
		err := caller.call(s.lifetime, s.spare, func(c *conn) error {
			untilExpiry, err := sweep(c)
			next = max(untilExpiry, shortestSweepPause)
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
