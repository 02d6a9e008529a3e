package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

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
		i.Kinds, i.Keys, i.Values = append(i.Kinds, int32(step.Kind)), append(i.Keys, step.Key), append(i.Values, step.Value)
	}
	_, err := s.ask(ctx, i)
	return err
}

// CompactHistory executes one tick of a compaction schedule.
func (s *Session) CompactHistory(ctx context.Context, prefix []byte) (compacted bool, err error) {
	o, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_COMPACT_HISTORY, Key: prefix})
	return o.GetCompacted(), err
}

// Share opens a handle that uses the session's connection.
func (s *Session) Share(ctx context.Context) (*Session, error) {
	handle := &Session{store: s.store, number: s.store.opened.Add(1) - 1}
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_SHARE, Target: int64(handle.number)})
	return handle, err
}
