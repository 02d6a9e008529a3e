package teststores

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/raftembed"
)

// faulty is raftembed with sessions that violate one of its declared guarantees.
// The script internal/e2e/runs/testdata/verification.txtar runs each variant.
type faulty struct {
	driver.Driver
	driver.NodeController
	name string
	wrap func(*FaultySession)
}

// NewFaulty returns raftembed under another name. It calls wrap, such as [Lossy], to plant a bug in each session.
func NewFaulty(name string, wrap func(*FaultySession)) driver.Driver {
	sound := raftembed.Driver()
	return faulty{sound, sound.(driver.NodeController), name, wrap}
}

func (f faulty) Info() driver.Info {
	info := f.Driver.Info()
	info.Name, info.Session = f.name, (*FaultySession)(nil)
	return info
}

func (f faulty) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := f.Driver.Open(ctx, setup)
	return &faultyStore{Store: opened, wrap: f.wrap}, err
}

type faultyStore struct {
	driver.Store
	wrap   func(*FaultySession)
	writes atomic.Int64
	before sync.Map // the previous value of each key
}

func (s *faultyStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	if err != nil {
		return nil, err
	}
	session := &FaultySession{Session: opened, store: s}
	session.create = opened.Create
	session.set = opened.Set
	session.get = opened.Get
	session.number = opened.(driver.SequentialCreator).CreateSequential
	session.watch = opened.(driver.Watcher).Watch
	s.wrap(session)
	return session, nil
}

// FaultySession has replaceable operations, for planting bugs.
type FaultySession struct {
	driver.Session
	store *faultyStore
	calls int

	create, set func(ctx context.Context, key, value []byte) error
	get         func(ctx context.Context, key []byte) ([]byte, error)
	number      func(ctx context.Context, prefix, value []byte) (string, error)
	watch       func(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error)
}

// Create calls the replaceable create operation.
func (s *FaultySession) Create(ctx context.Context, key, value []byte) error {
	return s.create(ctx, key, value)
}

// Set calls the replaceable set operation.
func (s *FaultySession) Set(ctx context.Context, key, value []byte) error {
	return s.set(ctx, key, value)
}

// Get calls the replaceable get operation.
func (s *FaultySession) Get(ctx context.Context, key []byte) ([]byte, error) { return s.get(ctx, key) }

// CreateSequential calls the replaceable operation that creates a sequential key.
func (s *FaultySession) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.number(ctx, prefix, value)
}

// Watch calls the replaceable watch operation.
func (s *FaultySession) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	return s.watch(ctx, prefix)
}

// Lossy loses one acknowledged write in 10,000.
func Lossy(s *FaultySession) {
	losing := func(write func(ctx context.Context, key, value []byte) error) func(ctx context.Context, key, value []byte) error {
		return func(ctx context.Context, key, value []byte) error {
			if s.store.writes.Add(1)%10_000 == 0 {
				return nil
			}
			return write(ctx, key, value)
		}
	}
	s.create, s.set = losing(s.create), losing(s.set)
}

// Stale returns the previous value for every tenth read, although the setup declares
// linearizable reads.
func Stale(s *FaultySession) {
	set, get := s.set, s.get
	s.set = func(ctx context.Context, key, value []byte) error {
		old, err := get(ctx, key)
		if err != nil {
			return err
		}
		old = append([]byte(nil), old...)
		if err := set(ctx, key, value); err != nil {
			return err
		}
		s.store.before.Store(string(key), old)
		return nil
	}
	s.get = func(ctx context.Context, key []byte) ([]byte, error) {
		s.calls++
		if s.calls%10 == 0 {
			if old, ok := s.store.before.Load(string(key)); ok {
				return old.([]byte), nil
			}
		}
		return get(ctx, key)
	}
}

// Repeating duplicates every tenth sequence number of a session.
func Repeating(s *FaultySession) {
	number, last := s.number, ""
	s.number = func(ctx context.Context, prefix, value []byte) (string, error) {
		s.calls++
		if s.calls%10 == 0 && last != "" {
			return last, nil
		}
		var err error
		last, err = number(ctx, prefix, value)
		return last, err
	}
}

// Deaf drops the fiftieth event of every watch.
func Deaf(s *FaultySession) {
	watch := s.watch
	s.watch = func(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
		events, err := watch(ctx, prefix)
		if err != nil {
			return nil, err
		}
		receivedEvents := make(chan driver.WatchEvent, cap(events))
		go func() {
			defer close(receivedEvents)
			n := 0
			for e := range events {
				n++
				if n != 50 {
					receivedEvents <- e
				}
			}
		}()
		return receivedEvents, nil
	}
}

// Panicking crashes the plugin in its first set.
func Panicking(s *FaultySession) {
	s.set = func(context.Context, []byte, []byte) error { panic("planted bug") }
}
