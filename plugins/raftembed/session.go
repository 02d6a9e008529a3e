package raftembed

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// session adapts a raftstore.Session to the driver interfaces and errors.
type session struct{ inner *raftstore.Session }

func (s *session) Create(ctx context.Context, key, value []byte) error {
	return classify(s.inner.Create(ctx, key, value))
}

func (s *session) Set(ctx context.Context, key, value []byte) error {
	return classify(s.inner.Set(ctx, key, value))
}

func (s *session) Put(ctx context.Context, key, value []byte) error {
	return classify(s.inner.Put(ctx, key, value))
}

func (s *session) Delete(ctx context.Context, key []byte) error {
	return classify(s.inner.Delete(ctx, key))
}

func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.inner.Get(ctx, key)
	return value, classify(err)
}

func (s *session) List(ctx context.Context, prefix []byte) ([]string, error) {
	keys, err := s.inner.List(ctx, prefix)
	return keys, classify(err)
}

func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	value, version, err := s.inner.Get(ctx, key)
	return value, version, classify(err)
}

func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	version, err := s.inner.CompareAndSet(ctx, key, value, version)
	return version, classify(err)
}

func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	key, err := s.inner.CreateSequential(ctx, prefix, value)
	return key, classify(err)
}

func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return classify(s.inner.CreateEphemeral(ctx, key, value))
}

func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	key, err := s.inner.CreateEphemeralSequential(ctx, prefix, value)
	return key, classify(err)
}

func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	return classify(s.inner.SetAll(ctx, keys, values))
}

func (s *session) Sync(ctx context.Context) error { return classify(s.inner.Sync(ctx)) }

func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return classify(s.inner.AwaitPresent(ctx, key))
}

func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return classify(s.inner.AwaitAbsent(ctx, key))
}

func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	changes, err := s.inner.Watch(ctx, prefix)
	if err != nil {
		return nil, classify(err)
	}
	events := make(chan driver.WatchEvent, 1024)
	go func() {
		defer close(events)
		for c := range changes {
			select {
			case events <- driver.WatchEvent{Type: driver.WatchType(c.Kind), Key: c.Key, Value: c.Value, Missed: c.Missed}:
			case <-ctx.Done():
				return
			case <-s.inner.Done():
				return
			}
		}
	}()
	return events, nil
}

func (s *session) Close() error { return classify(s.inner.Close()) }

func (s *session) Abandon() error { return classify(s.inner.Abandon()) }

// Silence is Abandon, because the nodes go by keep-alives alone.
func (s *session) Silence() (disconnect func(), err error) { return func() {}, s.Abandon() }

// classify converts a store error to a driver error.
func classify(err error) error {
	failed, ok := errors.AsType[*raftstore.Error](err)
	if !ok {
		return err
	}
	class := sample.Unavailable
	switch failed.Class {
	case raftstore.Exists:
		return driver.ErrExists
	case raftstore.NotFound:
		return driver.ErrNotFound
	case raftstore.Conflict:
		return driver.ErrConflict
	case raftstore.Timeout:
		class = sample.Timeout
	case raftstore.Malformed:
		class = sample.Other
	}
	return driver.Classed(class, fmt.Errorf("raftembed: %w", err))
}
