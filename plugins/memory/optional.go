package memory

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// entry is a key's version, followed by its value. One slice holds both, so that a write
// of the same length changes neither the map nor the heap.
type entry []byte

const versionSize = 8

func (e entry) version() int64 { return int64(binary.LittleEndian.Uint64(e)) }
func (e entry) value() []byte  { return e[versionSize:] }

// write stores a value and returns its version. The argument `old` is the key's entry, or
// nil. The caller holds the lock.
func (s *shard) write(key []byte, old entry, value []byte) int64 {
	if len(old) != versionSize+len(value) {
		old = make(entry, versionSize+len(value))
		s.values[string(key)] = old
	}
	s.writes++
	binary.LittleEndian.PutUint64(old, uint64(s.writes))
	copy(old.value(), value)
	return s.writes
}

func (s *session) CreateVersioned(_ context.Context, key, value []byte) (int64, error) {
	shard := s.store.shard(key)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if _, ok := shard.values[string(key)]; ok {
		return 0, driver.ErrExists
	}
	return shard.write(key, nil, value), nil
}

func (s *session) Update(_ context.Context, key, value []byte, version int64) (int64, error) {
	shard := s.store.shard(key)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	old := shard.values[string(key)]
	if current, err := old.match(version); err != nil {
		return current, err
	}
	return shard.write(key, old, value), nil
}

func (s *session) DeleteVersion(_ context.Context, key []byte, version int64) (int64, error) {
	shard := s.store.shard(key)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if current, err := shard.values[string(key)].match(version); err != nil {
		return current, err
	}
	delete(shard.values, string(key))
	return 0, nil
}

func (e entry) match(version int64) (current int64, err error) {
	switch {
	case e == nil:
		return 0, driver.ErrNotFound
	case e.version() != version:
		return e.version(), driver.ErrConflict
	}
	return version, nil
}

// Range holds the locks of all shards while it reads, so it does not paginate.
func (s *session) Range(_ context.Context, prefix []byte, limit, _ int, visit func(key, value []byte)) (int, error) {
	s.store.each((*shard).readLock)
	defer s.store.each((*shard).readUnlock)
	keys := s.store.keys(string(prefix))
	if limit > 0 {
		keys = keys[:min(limit, len(keys))]
	}
	for i := 0; visit != nil && i < len(keys); i++ {
		s.value = append(s.value[:0], keys[i]...)
		visit(s.value, s.store.shard(s.value).values[keys[i]].value())
	}
	return len(keys), nil
}

// keys returns the sorted keys below a prefix. The caller holds all locks.
func (s *store) keys(prefix string) (keys []string) {
	for i := range s.shards {
		for key := range s.shards[i].values {
			if strings.HasPrefix(key, prefix) {
				keys = append(keys, key)
			}
		}
	}
	slices.Sort(keys)
	return keys
}

// each visits the shards in the order in which their locks must be taken.
func (s *store) each(visit func(*shard)) {
	for i := range s.shards {
		visit(&s.shards[i])
	}
}

func (s *shard) readLock()   { s.mu.RLock() }
func (s *shard) readUnlock() { s.mu.RUnlock() }

func (s *session) Multi(_ context.Context, steps []driver.Step) error {
	s.store.each(func(s *shard) { s.mu.Lock() })
	defer s.store.each(func(s *shard) { s.mu.Unlock() })
	for _, step := range steps {
		switch _, present := s.store.shard(step.Key).values[string(step.Key)]; {
		case step.Kind == driver.StepCreate && present:
			return driver.ErrExists
		case step.Kind != driver.StepCreate && !present:
			return driver.ErrNotFound
		}
	}
	for _, step := range steps {
		switch shard := s.store.shard(step.Key); step.Kind {
		case driver.StepCreate, driver.StepSet:
			shard.write(step.Key, shard.values[string(step.Key)], step.Value)
		case driver.StepDelete:
			delete(shard.values, string(step.Key))
		}
	}
	return nil
}

// Share returns a new session, because sessions have nothing to share but the map.
func (s *session) Share() (driver.Session, error) { return &session{store: s.store}, nil }
