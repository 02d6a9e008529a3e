package conformance_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// whole is a fake in-memory driver with every capability. It can be given one deliberate
// bug.
type whole struct {
	broken fault
	state  *state
}

// fault names a deliberate bug.
type fault string

// wholeLargest is the maximum value size in bytes.
const wholeLargest = 2000

// meanwhile is how long a simulated race window stays open.
const meanwhile = 10 * time.Millisecond

func wholeDriver(broken fault) driver.Driver {
	return &whole{broken: broken, state: &state{keys: map[string]*entry{}, numbers: map[string]int{}}}
}

func (w *whole) Info() driver.Info {
	info := driver.Info{Name: "whole", Version: "1", Summary: "a map", Session: (*wholeSession)(nil), Options: []driver.Option{
		{Name: "session-timeout", Type: driver.Duration, Default: "10s", Help: "silence after which ephemeral keys vanish"},
	}}
	if w.broken == "does not say what it is" {
		info.Summary = ""
	}
	return info
}

func (w *whole) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.DurableMemory, HeldBy: driver.Majority, Reads: setup.Reads, LargestValue: wholeLargest}
	if w.broken == "declares no durability" {
		g.Durability = ""
	}
	return g, nil
}

func (w *whole) Open(_ context.Context, setup driver.Setup) (driver.Store, error) {
	w.emptyIf("empties the store when it is opened")
	store := &wholeStore{whole: w, setup: setup}
	if strings.HasPrefix(string(w.broken), "cleans") {
		return cleaner{store}, nil
	}
	return store, nil
}

func (w *whole) emptyIf(broken fault) {
	if w.broken == broken {
		w.state.mu.Lock()
		defer w.state.mu.Unlock()
		clear(w.state.keys)
	}
}

// cleaner is a store with its own, incorrect, Clean method.
type cleaner struct{ *wholeStore }

func (c cleaner) Clean(_ context.Context, prefix []byte) error {
	c.state.mu.Lock()
	defer c.state.mu.Unlock()
	for key := range c.state.keys {
		if c.broken == "cleans neighbours" && strings.HasPrefix(key, strings.TrimSuffix(string(prefix), "/")) {
			c.state.remove(c.broken, key)
		}
	}
	return nil
}

// state is the store's content.
type state struct {
	mu       sync.Mutex
	revision int64
	keys     map[string]*entry
	numbers  map[string]int
	watches  []*watching
	waits    []*waiting
	writes   int
	reads    int
	past     []change
	racing   int  // operations that are in a race window
	raced    bool // two operations have been in a race window at the same time
}

// change is an entry in the store's history.
type change struct {
	at      time.Time
	key     string
	value   []byte
	version int64
	deleted bool
}

type entry struct {
	value, before []byte
	written       time.Time
	version       int64
	owner         *wholeSession
	numbered      bool
	expiry        *time.Timer
}

type wholeStore struct {
	*whole
	setup    driver.Setup
	closed   bool
	sessions atomic.Int64
	handed   atomic.Pointer[[]byte] // value buffer that the sessions wrongly share
}

func (s *wholeStore) Session(context.Context, int) (driver.Session, error) {
	return &wholeSession{store: s, id: int(s.sessions.Add(1))}, nil
}

func (s *wholeStore) Close() error {
	if s.closed && s.broken == "fails when its store is closed twice" {
		return fmt.Errorf("closed already")
	}
	s.emptyIf("empties the store when it is closed")
	s.closed = true
	return nil
}

type wholeSession struct {
	store  *wholeStore
	closed bool
	dead   bool
	id     int
	reads  int
	given  int
	ticks  int       // calls of CompactHistory
	owned  []string  // keys that were created as ephemeral
	acted  time.Time // time of the last operation other than a read

	abandoned bool
}

// on locks the state. It returns the state, the driver's deliberate bug and an unlock
// function.
func (s *wholeSession) on() (*state, fault, func()) {
	state := s.store.state
	state.mu.Lock()
	return state, s.store.broken, func() {
		s.acted = time.Now()
		state.mu.Unlock()
	}
}

func (s *wholeSession) Create(_ context.Context, key, value []byte) error {
	switch {
	case s.dead:
		return driver.ErrUnavailable
	case len(value) > wholeLargest:
		return fmt.Errorf("a value of %d bytes is too large", len(value))
	}
	return s.create(string(key), value, nil)
}

func (s *wholeSession) create(key string, value []byte, owner *wholeSession) error {
	state, broken, unlock := s.on()
	defer unlock()
	if _, ok := state.keys[key]; ok {
		switch broken {
		case "creates what is present":
		case "classes an error wrongly":
			return fmt.Errorf("key exists")
		default:
			return driver.ErrExists
		}
	}
	state.revision++
	if state.writes++; broken == "loses an acknowledged create" && state.writes%37 == 0 {
		return nil
	}
	if broken != "keeps the caller's slice" {
		value = bytes.Clone(value)
	}
	state.keys[key] = &entry{value: value, version: state.revision, owner: owner}
	if owner != nil {
		owner.owned = append(owner.owned, key)
		if broken == "gives up an idle session" {
			time.AfterFunc(owner.store.setup.Duration("session-timeout"), func() {
				state, broken, unlock := owner.on()
				defer unlock()
				owner.giveUp(state, broken)
			})
		}
	}
	state.changed(broken, driver.Created, key, nil, value)
	return nil
}

func (s *wholeSession) Set(_ context.Context, key, value []byte) error {
	if s.store.broken == "mixes sessions up" {
		mine := bytes.Clone(value)
		s.store.handed.Store(&mine)
		state, _, unlock := s.on()
		state.overlap()
		unlock()
		value = *s.store.handed.Load()
	}
	state, broken, unlock := s.on()
	defer unlock()
	e, ok := state.keys[string(key)]
	if !ok {
		if broken == "sets what is absent" {
			state.keys[string(key)] = &entry{value: bytes.Clone(value)}
			return nil
		}
		return driver.ErrNotFound
	}
	state.write(broken, string(key), e, value)
	return nil
}

func (s *state) write(broken fault, key string, e *entry, value []byte) {
	s.revision++
	e.before, e.value, e.version, e.written = e.value, bytes.Clone(value), s.revision, time.Now()
	if broken == "makes an ephemeral key last when it is set" {
		e.owner = nil
	}
	s.changed(broken, driver.Changed, key, e.before, e.value)
}

func (s *wholeSession) Put(ctx context.Context, key, value []byte) error {
	state, broken, unlock := s.on()
	e, ok := state.keys[string(key)]
	if ok {
		state.write(broken, string(key), e, value)
		unlock()
		return nil
	}
	unlock()
	if broken == "puts nothing where nothing is" {
		return driver.ErrNotFound
	}
	return s.Create(ctx, key, value)
}

func (s *wholeSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

func (s *wholeSession) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	state, broken, unlock := s.on()
	defer unlock()
	if s.dead {
		return nil, 0, driver.ErrUnavailable
	}
	if ctx.Err() != nil {
		if broken == "does not survive a cancelled operation" {
			s.dead = true
		}
		return nil, 0, ctx.Err()
	}
	state.reads++
	e, ok := state.keys[string(key)]
	if !ok {
		if broken == "returns nothing for what is absent" {
			return nil, 0, nil
		}
		return nil, 0, driver.ErrNotFound
	}
	if broken == "does not wait for a sync" && time.Since(e.written) < time.Minute {
		return e.before, e.version, nil
	}
	if s.reads++; broken == "serves stale reads" && s.reads%3 == 2 && e.before != nil {
		return e.before, e.version, nil
	}
	return e.value, e.version, nil
}

func (s *wholeSession) CompareAndSet(_ context.Context, key, value []byte, version int64) (int64, error) {
	state, broken, unlock := s.on()
	defer unlock()
	e, ok := state.keys[string(key)]
	switch {
	case !ok:
		return 0, driver.ErrNotFound
	case e.version != version && broken != "sets without comparing":
		return 0, driver.ErrConflict
	case broken == "compares before it sets":
		state.overlap()
	}
	state.write(broken, string(key), e, value)
	return e.version, nil
}

func (s *wholeSession) Delete(_ context.Context, key []byte) error {
	state, broken, unlock := s.on()
	defer unlock()
	if _, ok := state.keys[string(key)]; !ok {
		if broken == "deletes what is absent" {
			return nil
		}
		return driver.ErrNotFound
	}
	if broken == "deletes neighbours" {
		for other := range state.keys {
			if other != string(key) && strings.HasPrefix(other, string(key)) {
				delete(state.keys, other)
			}
		}
	}
	state.remove(broken, string(key))
	return nil
}

// remove deletes an existing key. The caller must hold the lock.
func (s *state) remove(broken fault, key string) {
	old := s.keys[key].value
	delete(s.keys, key)
	s.changed(broken, driver.Deleted, key, old, nil)
}

func (s *wholeSession) List(_ context.Context, prefix []byte) ([]string, error) {
	state, broken, unlock := s.on()
	defer unlock()
	want := string(prefix)
	if broken == "lists neighbours" {
		want = strings.TrimSuffix(want, "/")
	}
	var keys []string
	for key := range state.keys {
		if strings.HasPrefix(key, want) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	if broken == "lists without order" {
		slices.Reverse(keys)
	}
	return keys, nil
}

func (s *wholeSession) Sync(context.Context) error { return nil }

func (s *wholeSession) Close() error {
	state, broken, unlock := s.on()
	defer unlock()
	if s.closed && broken == "fails when a session is closed twice" {
		return fmt.Errorf("closed already")
	}
	if s.abandoned && broken != "closes an abandoned session in order" {
		return nil
	}
	s.closed = true
	if broken == "never closes the channel of a watch" {
		for _, w := range state.watches {
			close(w.events)
		}
		state.watches = nil
	}
	s.giveUp(state, broken)
	return nil
}

// giveUp removes the session's ephemeral keys. The caller must hold the lock.
func (s *wholeSession) giveUp(state *state, broken fault) {
	for key, e := range state.keys {
		mine := e.owner == s
		switch {
		case broken == "leaves ephemeral keys behind" || mine && broken == "leaves numbered ephemeral keys behind" && e.numbered:
			mine = false
		case broken == "takes ephemeral keys of others away" || s.abandoned && broken == "takes others down with an abandoned session":
			mine = e.owner != nil
		case broken == "takes what replaced an ephemeral key":
			mine = slices.Contains(s.owned, key)
		}
		if mine {
			state.remove(broken, key)
		}
	}
}
