// Package memory is the driver for a map inside the plugin's own process. The map is
// so fast that a run against it measures the harness overhead.
package memory

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

// version is the driver's version.
const version = "0.1.0"

// Driver returns the memory driver.
func Driver() driver.Driver {
	s := &store{seed: maphash.MakeSeed()}
	for i := range s.shards {
		s.shards[i].values = map[string]entry{}
	}
	return memory{s}
}

// memory is a driver whose only store lives as long as the plugin.
type memory struct{ store *store }

func (memory) Info() driver.Info {
	return driver.Info{
		Name:     "memory",
		Version:  version,
		Summary:  "a map in the plugin's process, for measuring harness overhead",
		Options:  []driver.Option{delayOption},
		Session:  (*session)(nil),
		Requests: map[string]string{"set": "a map update", "create": "a map insert"},
		MaxNodes: 1,
	}
}

func (memory) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	switch {
	case setup.External:
		return driver.Guarantees{}, errors.New("the memory store runs inside the plugin and has no endpoints: omit --endpoints")
	case setup.Nodes != 1:
		return driver.Guarantees{}, fmt.Errorf("the memory store has one node, not %d: use --nodes 1", setup.Nodes)
	}
	return driver.Guarantees{
		Durability: driver.DurableMemory,
		HeldBy:     driver.Majority,
		Reads:      driver.Linearizable,
		Notes:      []string{"a map in the load generator's own process, neither replicated nor persisted"},
	}, nil
}

func (m memory) Open(_ context.Context, setup driver.Setup) (driver.Store, error) {
	if delay := setup.Duration(delayOption.Name); delay > 0 {
		return slow{m.store, delay}, nil
	}
	return m.store, nil
}

// store is split into shards so that threads seldom wait for each other.
type store struct {
	seed   maphash.Seed
	shards [64]shard
}

type shard struct {
	mu     sync.RWMutex
	values map[string]entry
	writes int64    // the version of the last write
	_      [24]byte // padding that puts the next shard's lock on another cache line
}

func (s *store) shard(key []byte) *shard {
	return &s.shards[maphash.Bytes(s.seed, key)%uint64(len(s.shards))]
}

func (s *store) Session(context.Context, int) (driver.Session, error) { return &session{store: s}, nil }
func (s *store) Close() error                                         { return nil }

// session is one client. Its only state is the buffer for the value that Get returns.
type session struct {
	store *store
	value []byte
}

func (s *session) Create(ctx context.Context, key, value []byte) error {
	_, err := s.CreateVersioned(ctx, key, value)
	return err
}

func (s *session) Set(_ context.Context, key, value []byte) error {
	shard := s.store.shard(key)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	old, ok := shard.values[string(key)]
	if !ok {
		return driver.ErrNotFound
	}
	shard.write(key, old, value)
	return nil
}

func (s *session) Get(_ context.Context, key []byte) ([]byte, error) {
	shard := s.store.shard(key)
	shard.mu.RLock()
	defer shard.mu.RUnlock()
	found, ok := shard.values[string(key)]
	if !ok {
		return nil, driver.ErrNotFound
	}
	s.value = append(s.value[:0], found.value()...)
	return s.value, nil
}

func (s *session) Delete(_ context.Context, key []byte) error {
	shard := s.store.shard(key)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if _, ok := shard.values[string(key)]; !ok {
		return driver.ErrNotFound
	}
	delete(shard.values, string(key))
	return nil
}

// List locks all shards before it reads any, so that it returns a consistent snapshot.
func (s *session) List(_ context.Context, prefix []byte) ([]string, error) {
	s.store.each((*shard).readLock)
	defer s.store.each((*shard).readUnlock)
	return s.store.keys(string(prefix)), nil
}

func (s *session) Close() error { return nil }
