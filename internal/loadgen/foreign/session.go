package foreign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

// session is a connection to the driver's process. The process opens one store session for
// each such connection.
type session struct {
	store  *store
	number int
	able   []driver.Capability
	own    *connection
	waits  *connection // separate connection for waits, which may be cancelled; nil until needed
	closed bool
	batch
}

var _ engine.Ahead = (*session)(nil)

// Has reports whether the driver's sessions have a capability.
func (s *session) Has(c driver.Capability) bool { return slices.Contains(s.able, c) }

// one executes a single operation. The result is valid until the next call.
func (c *connection) one(ctx context.Context, op sample.Op, key, value []byte, within time.Duration) (result, error) {
	frame := order.AppendUint64(c.begin(), 0)
	body, err := c.exchange(ctx, operations, appendOperation(frame, op, 0, key, value), within)
	if err != nil {
		return result{}, err
	}
	r, rest, err := cutResult(body)
	if err == nil && len(rest) > 0 {
		err = errors.New("a single operation returned several results")
	}
	if err != nil {
		return result{}, c.malformed(err)
	}
	return r, r.err()
}

// err is the error of an operation, nil if it succeeded.
func (r result) err() error {
	if len(r.data) > 0 && r.status != sample.OK {
		return driver.Classed(r.status, errors.New(string(r.data)))
	}
	return plain[r.status]
}

// plain maps each status to an error without further text.
var plain = [...]error{
	sample.OK: nil, sample.Exists: driver.ErrExists, sample.NotFound: driver.ErrNotFound, sample.Timeout: driver.ErrTimeout,
	sample.Unavailable: driver.ErrUnavailable, sample.Conflict: driver.ErrConflict, sample.Other: driver.Classed(driver.Other, nil),
}

func (s *session) do(ctx context.Context, op sample.Op, key, value []byte) ([]byte, error) {
	r, err := s.own.one(ctx, op, key, value, s.store.within)
	return r.data, err
}

func (s *session) Create(ctx context.Context, key, value []byte) error {
	_, err := s.do(ctx, sample.OpCreate, key, value)
	return err
}

func (s *session) Set(ctx context.Context, key, value []byte) error {
	_, err := s.do(ctx, sample.OpSet, key, value)
	return err
}

func (s *session) Put(ctx context.Context, key, value []byte) error {
	_, err := s.do(ctx, sample.OpPut, key, value)
	return err
}

func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	return s.do(ctx, sample.OpGet, key, nil)
}

func (s *session) Delete(ctx context.Context, key []byte) error {
	_, err := s.do(ctx, sample.OpDelete, key, nil)
	return err
}

func (s *session) List(ctx context.Context, prefix []byte) ([]string, error) {
	listed, err := s.do(ctx, sample.OpList, prefix, nil)
	if err != nil || len(listed) == 0 {
		return nil, err
	}
	return strings.Split(string(listed), "\n"), nil
}

func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	_, err := s.do(ctx, sample.OpCreateEphemeral, key, value)
	return err
}

func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	key, err := s.do(ctx, sample.OpCreateSequential, prefix, value)
	return string(key), err
}

func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	key, err := s.do(ctx, opCreateEphemeralSequential, prefix, value)
	return string(key), err
}

func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	found, err := s.do(ctx, opGetVersion, key, nil)
	if err != nil {
		return nil, 0, err
	}
	return s.version(found)
}

func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	now, err := s.do(ctx, sample.OpCompareAndSet, key, append(order.AppendUint64(nil, uint64(version)), value...))
	if err != nil {
		return 0, err
	}
	_, version, err = s.version(now)
	return version, err
}

// version splits data into a leading version and the value that follows it.
func (s *session) version(data []byte) (value []byte, version int64, err error) {
	if len(data) < 8 {
		return nil, 0, s.own.malformed(fmt.Errorf("a key's version has %d bytes instead of 8", len(data)))
	}
	return data[8:], int64(order.Uint64(data)), nil
}

func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	var members []byte
	for i, key := range keys {
		members = appendMember(members, key, values[i])
	}
	_, err := s.do(ctx, sample.OpTransaction, nil, members)
	return err
}

// Sync does nothing if the driver does not support syncing. Readers then rely on the
// declared consistency to know whether reads may be stale.
func (s *session) Sync(ctx context.Context) error {
	if !s.Has(driver.CapabilitySync) {
		return nil
	}
	_, err := s.do(ctx, opSync, nil, nil)
	return err
}

func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, opAwaitPresent, key)
}

func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.await(ctx, opAwaitAbsent, key)
}

// await waits on a separate connection, so that a wait can be cancelled by closing that
// connection without affecting the session.
func (s *session) await(ctx context.Context, op sample.Op, key []byte) error {
	if s.waits == nil {
		var err error
		if s.waits, err = s.store.connect(ctx, s.number); err != nil {
			return err
		}
	}
	_, err := s.waits.one(ctx, op, key, nil, 0)
	if err != nil {
		s.waits.close()
		s.waits = nil
	}
	return err
}

// Watch opens a separate connection, which is closed when the watch ends.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	c, err := s.store.connect(ctx, s.number)
	if err != nil {
		return nil, err
	}
	return follow(ctx, c, prefix, s.store.within)
}

// follow starts a watch on a connection, and delivers its events until ctx ends or the
// connection fails.
func follow(ctx context.Context, c *connection, prefix []byte, within time.Duration) (<-chan driver.WatchEvent, error) {
	if _, err := c.one(ctx, sample.OpWatch, prefix, nil, within); err != nil {
		c.close()
		return nil, err
	}
	events := make(chan driver.WatchEvent, 1024)
	go func() {
		defer close(events)
		defer c.close()
		for {
			body, err := c.answer(ctx, changes, time.Time{}, 0)
			for err == nil && len(body) > 0 {
				var e driver.WatchEvent
				if e, body, err = cutChange(body); err != nil {
					err = c.malformed(err)
					break
				}
				select {
				case events <- e:
				case <-ctx.Done():
					err = ctx.Err()
				}
			}
			if err != nil {
				return
			}
		}
	}()
	return events, nil
}

// Abandon drops the session as a crashing client would.
func (s *session) Abandon() error {
	s.closed = true
	defer s.hangUp()
	return s.own.ask(context.Background(), question{Ask: "abandon"}, &struct{}{})
}

func (s *session) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	defer s.hangUp()
	return s.own.end(s.store.within)
}

func (s *session) hangUp() {
	s.own.close()
	if s.waits != nil {
		s.waits.close()
	}
}

// end asks the process to close the connection's session or store.
func (c *connection) end(within time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	return c.ask(ctx, question{Ask: "close"}, &struct{}{})
}
