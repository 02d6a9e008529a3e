package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
)

// Session is a session in the plugin.
type Session struct {
	store  *Store
	number int32
}

func (s *Session) execute(ctx context.Context, op sample.Op, key, value []byte) (*driverpb.Outcome, error) {
	return s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_EXECUTE, Op: int32(op), Key: key, Value: value})
}

// Create executes a create.
func (s *Session) Create(ctx context.Context, key, value []byte) error {
	_, err := s.execute(ctx, sample.OpCreate, key, value)
	return err
}

// Set executes a set.
func (s *Session) Set(ctx context.Context, key, value []byte) error {
	_, err := s.execute(ctx, sample.OpSet, key, value)
	return err
}

// Put executes a put.
func (s *Session) Put(ctx context.Context, key, value []byte) error {
	_, err := s.execute(ctx, sample.OpPut, key, value)
	return err
}

// Get executes a get.
func (s *Session) Get(ctx context.Context, key []byte) ([]byte, error) {
	outcome, err := s.execute(ctx, sample.OpGet, key, nil)
	return outcome.GetValue(), err
}

// Delete executes a delete.
func (s *Session) Delete(ctx context.Context, key []byte) error {
	_, err := s.execute(ctx, sample.OpDelete, key, nil)
	return err
}

// List executes a list.
func (s *Session) List(ctx context.Context, prefix []byte) ([]string, error) {
	outcome, err := s.execute(ctx, sample.OpList, prefix, nil)
	return outcome.GetKeys(), err
}

// CreateEphemeral executes a create-ephemeral.
func (s *Session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	_, err := s.execute(ctx, sample.OpCreateEphemeral, key, value)
	return err
}

// CreateSequential executes a create-sequential.
func (s *Session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return keyOf(s.execute(ctx, sample.OpCreateSequential, prefix, value))
}

// CreateEphemeralSequential creates a sequential key that is deleted when the session
// ends.
func (s *Session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return keyOf(s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_CREATE_EPHEMERAL_SEQUENTIAL, Key: prefix, Value: value}))
}

// SetAll executes a transaction.
func (s *Session) SetAll(ctx context.Context, keys, values [][]byte) error {
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_SET_ALL, Keys: keys, Values: values})
	return err
}

// GetVersion reads a key with its version.
func (s *Session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	outcome, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_GET_VERSION, Key: key})
	return outcome.GetValue(), outcome.GetVersion(), err
}

// CompareAndSet writes a key if it still has the given version.
func (s *Session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	outcome, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_COMPARE_AND_SET, Key: key, Value: value, Version: version})
	return outcome.GetVersion(), err
}

// Sync waits until the session sees all acknowledged writes.
func (s *Session) Sync(ctx context.Context) error {
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_SYNC})
	return err
}

// AwaitPresent waits until a key exists.
func (s *Session) AwaitPresent(ctx context.Context, key []byte) error {
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_AWAIT_PRESENT, Key: key})
	return err
}

// AwaitAbsent waits until a key does not exist.
func (s *Session) AwaitAbsent(ctx context.Context, key []byte) error {
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_AWAIT_ABSENT, Key: key})
	return err
}

// Watch starts a watch. When ctx ends, the watch is cancelled in the plugin and the
// channel is closed.
func (s *Session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	i := &driverpb.Instruction{Verb: driverpb.Instruction_VERB_WATCH, Session: s.number, Key: prefix}
	from := time.Now()
	outcomes, err := s.store.send(i)
	if err != nil {
		return nil, err
	}
	select {
	case first := <-outcomes:
		err := failureOf(first)
		s.store.observed(i, first, err, from)
		if err != nil {
			return nil, err
		}
	case <-s.store.ended:
		return nil, s.store.why
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	context.AfterFunc(ctx, func() {
		_, _ = s.store.send(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_CANCEL, Target: i.Id})
	})
	events := make(chan driver.WatchEvent, 1024)
	go func() {
		defer close(events)
		for {
			select {
			case o, ok := <-outcomes:
				if !ok || o.Last {
					return
				}
				change := o.GetChange() // a nil change yields an event with an empty type
				event := driver.WatchEvent{
					Type: driver.WatchType(change.GetType()), Key: change.GetKey(), Value: change.GetValue(), Missed: int(change.GetMissed()),
				}
				s.store.saw(i, event)
				events <- event
			case <-s.store.ended:
				return
			}
		}
	}()
	return events, nil
}

// Abandon drops the session as a crashing client would.
func (s *Session) Abandon() error {
	return s.store.end(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_ABANDON, Session: s.number})
}

// Close ends the session.
func (s *Session) Close() error {
	return s.store.end(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_CLOSE_SESSION, Session: s.number})
}

func (s *Session) ask(ctx context.Context, i *driverpb.Instruction) (*driverpb.Outcome, error) {
	i.Session = s.number
	return s.store.ask(ctx, i)
}

// Range reads keys and their values, as driver.RangeReader does.
func (s *Session) Range(ctx context.Context, prefix []byte, limit, pageSize int) (keys []string, values [][]byte, err error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_RANGE, Key: prefix, Limit: int64(limit), PageSize: int64(pageSize)})
	if err == nil && len(o.Keys) != len(o.Values) {
		err = fmt.Errorf("the plugin returned %d keys and %d values", len(o.Keys), len(o.Values))
	}
	return o.GetKeys(), o.GetValues(), err
}

// CreateVersioned creates a key and returns its version.
func (s *Session) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_CREATE_VERSIONED, Key: key, Value: value})
	return o.GetVersion(), err
}

// Update writes a key if it has the given version, and returns the current version.
func (s *Session) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_UPDATE, Key: key, Value: value, Version: version})
	return o.GetVersion(), err
}

// DeleteVersion deletes a key if it has the given version, and returns the current version.
func (s *Session) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_DELETE_VERSION, Key: key, Version: version})
	return o.GetVersion(), err
}

// CreateLeased creates a key that expires, and returns its version.
func (s *Session) CreateLeased(ctx context.Context, key, value []byte, ttl time.Duration) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_CREATE_LEASED, Key: key, Value: value, TtlNs: int64(ttl)})
	return o.GetVersion(), err
}

// UpdateLeased is like Update, but gives the key a new lifetime. It returns
// errors.ErrUnsupported if the driver's sessions lack the operation.
func (s *Session) UpdateLeased(ctx context.Context, key, value []byte, version int64, ttl time.Duration) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_UPDATE_LEASED, Key: key, Value: value, Version: version, TtlNs: int64(ttl)})
	if o.GetNotOffered() {
		return 0, errors.ErrUnsupported
	}
	return o.GetVersion(), err
}

// Multi executes steps atomically.
func (s *Session) Multi(ctx context.Context, steps []driver.Step) error {
	i := &driverpb.Instruction{Verb: driverpb.Instruction_VERB_MULTI}
	for _, step := range steps {
		i.Kinds = append(i.Kinds, int32(step.Kind))
		i.Keys = append(i.Keys, step.Key)
		i.Values = append(i.Values, step.Value)
	}
	_, err := s.ask(ctx, i)
	return err
}

// CompactHistory executes one tick of a compaction schedule.
func (s *Session) CompactHistory(ctx context.Context, prefix []byte) (compacted bool, err error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_COMPACT_HISTORY, Key: prefix})
	return o.GetCompacted(), err
}

// Lock takes a native lock, and returns the fencing token.
func (s *Session) Lock(ctx context.Context, prefix []byte) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_LOCK, Key: prefix})
	return o.GetVersion(), err
}

// Unlock releases a native lock, or leaves its queue.
func (s *Session) Unlock(ctx context.Context, prefix []byte) error {
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_UNLOCK, Key: prefix})
	return err
}

// Campaign wins a native election, and returns the fencing token.
func (s *Session) Campaign(ctx context.Context, prefix []byte) (int64, error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_CAMPAIGN, Key: prefix})
	return o.GetVersion(), err
}

// Resign ends the session's leadership or candidacy.
func (s *Session) Resign(ctx context.Context, prefix []byte) error {
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_RESIGN, Key: prefix})
	return err
}

// Share opens a handle that uses the session's connection.
func (s *Session) Share(ctx context.Context) (*Session, error) {
	handle := &Session{store: s.store, number: s.store.opened.Add(1) - 1}
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_SHARE, Target: int64(handle.number)})
	return handle, err
}
