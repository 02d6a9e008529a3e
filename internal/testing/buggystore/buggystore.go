// Package buggystore provides a store for testing verification. It is the memory store with a
// planted bug: exactly one acknowledged write has no effect. Optionally, some writes also
// time out.
package buggystore

import (
	"context"
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/memory"
)

// The kinds of writes, as values of the option "lose".
const (
	Nothing   = "nothing"
	Create    = "create"
	Overwrite = "overwrite"
	Delete    = "delete"
)

// Driver returns the driver of an empty store.
func Driver() driver.Driver { return planted{memory.Driver(), &plan{}} }

type planted struct {
	driver.Driver
	plan *plan
}

func (p planted) Info() driver.Info {
	info := p.Driver.Info()
	info.Name, info.Session = "planted", (*session)(nil)
	info.Options = append(info.Options,
		driver.Option{
			Name:    "lose",
			Type:    driver.String,
			Default: Nothing,
			Allowed: []string{Nothing, Create, Overwrite, Delete},
			Help:    "the kind of the write that is lost",
		},
		driver.Option{Name: "at", Type: driver.Int, Default: "500", Help: "which of the acknowledged writes of that kind it is, from 1"},
		driver.Option{
			Name:    "timeouts",
			Type:    driver.Int,
			Default: "0",
			Help:    "one of so many writes times out, and every second of those takes effect; 0: none",
		},
	)
	return info
}

func (p planted) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := p.Driver.Open(ctx, setup)
	p.plan.mu.Lock()
	defer p.plan.mu.Unlock()
	p.plan.lose, p.plan.at, p.plan.timeouts = setup.Option("lose"), setup.Int("at"), setup.Int("timeouts")
	return store{opened, p.plan}, err
}

// plan is shared by all sessions, even if they belong to different load generators in one
// process.
type plan struct {
	mu           sync.Mutex
	lose         string
	at, timeouts int

	writes, ofKind, numbers int // counts so far
}

type store struct {
	driver.Store
	plan *plan
}

func (s store) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	return &session{opened, s.plan}, err
}

type session struct {
	driver.Session
	*plan
}

// write executes a write as planned. It fails if a required key is absent.
func (s *session) write(ctx context.Context, kind string, apply func() error, required ...[]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, key := range required {
		if _, err := s.Get(ctx, key); err != nil {
			return err
		}
	}
	s.writes++
	if s.timeouts > 0 && s.writes%s.timeouts == 0 {
		if s.writes/s.timeouts%2 == 0 {
			_ = apply() // the client never learns the result
		}
		return driver.ErrTimeout
	}
	if kind == s.lose {
		s.ofKind++
		if s.ofKind == s.at {
			return nil
		}
	}
	return apply()
}

func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.write(ctx, Create, func() error { return s.Session.Create(ctx, key, value) })
}

func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.write(ctx, Overwrite, func() error { return s.Session.Set(ctx, key, value) }, key)
}

func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.write(ctx, Delete, func() error { return s.Session.Delete(ctx, key) }, key)
}

func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	s.mu.Lock()
	s.numbers++
	key := fmt.Appendf(nil, "%s%010d", prefix, s.numbers)
	s.mu.Unlock()
	return string(key), s.Create(ctx, key, value)
}

func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	return s.write(ctx, Overwrite, func() error {
		for i, key := range keys {
			if err := s.Session.Set(ctx, key, values[i]); err != nil {
				return err
			}
		}
		return nil
	}, keys...)
}
