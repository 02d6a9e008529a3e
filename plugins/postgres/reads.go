package postgres

import (
	"context"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// Get reads a key with the setup's read consistency.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns a key's value, and the number of times that the key has been written.
func (s *session) GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	err = s.exec(ctx, s.reader, driver.ErrNotFound, func(columns [][]byte) {
		s.value = append(s.value[:0], columns[0]...)
		version = decodeBigint(columns[1])
	}, sqlGet, key)
	if err != nil {
		return nil, 0, err
	}
	return s.value, version, nil
}

// endOf returns the first text after all keys with a prefix, which ends in a slash.
func (s *session) endOf(prefix []byte) []byte {
	s.bound = append(s.bound[:0], prefix...)
	s.bound[len(s.bound)-1]++
	return s.bound
}

// List scans a range of the primary key.
func (s *session) List(ctx context.Context, prefix []byte) (keys []string, err error) {
	err = s.exec(ctx, s.reader, nil, func(columns [][]byte) { keys = append(keys, string(columns[0])) }, sqlList, prefix, s.endOf(prefix))
	if err != nil {
		return nil, err
	}
	return keys, nil
}

// Range continues each page after the last key. If there can be several pages, a transaction holds their snapshot.
func (s *session) Range(ctx context.Context, prefix []byte, limit, pageSize int, visit func(key, value []byte)) (count int, err error) {
	if limit == 0 {
		limit = math.MaxInt
	}
	if pageSize == 0 {
		pageSize = limit
	}
	s.value = append(s.value[:0], prefix...)
	row := func(columns [][]byte) {
		count++
		s.value = append(s.value[:0], columns[0]...)
		if visit != nil {
			visit(columns[0], columns[1])
		}
	}
	err = s.call(ctx, s.reader, func(c *conn) error {
		if pageSize < limit {
			c.queue(sqlBeginSnapshot)
		}
		for {
			full := count + min(pageSize, limit-count) // the value of count after a full page
			c.queue(sqlPage, s.value, s.endOf(prefix), s.numbers[0].of(int64(full-count)))
			if full == limit && pageSize < limit {
				c.queue(sqlCommit)
			}
			err := c.unlessBehind(c.roundTrip(row))
			if err != nil || !c.inTransaction {
				return err
			}
			err = s.caller.restart(ctx)
			if err != nil {
				return err
			}
			if count < full {
				return c.endSnapshot()
			}
		}
	})
	return count, err
}

func (c *conn) endSnapshot() error {
	c.queue(sqlCommit)
	return c.roundTrip(nil)
}

// replayPoll is how often Sync asks a standby, which cannot notify.
const replayPoll = time.Millisecond

// Sync waits until the session's standby has replayed the primary's log. Reads of the primary need no request.
func (s *session) Sync(ctx context.Context) error {
	if s.reader == s.writer {
		return nil
	}
	position := &s.numbers[0]
	err := s.exec(ctx, s.writer, nil, func(columns [][]byte) { copy(position[:], columns[0]) }, sqlLogPosition)
	if err != nil {
		return err
	}
	return s.call(ctx, s.reader, func(c *conn) error {
		for {
			c.queue(sqlReplayed, position[:])
			err := c.roundTrip(nil)
			if err != nil || c.matched {
				return err
			}
			time.Sleep(replayPoll)
		}
	})
}
