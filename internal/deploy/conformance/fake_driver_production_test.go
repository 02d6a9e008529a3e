package conformance_test

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func (s *wholeSession) Range(ctx context.Context, prefix []byte, limit, _ int, visit func(key, value []byte)) (int, error) {
	keys, _ := s.List(ctx, prefix)
	state, broken, unlock := s.on()
	defer unlock()
	if limit > 0 && broken != "ignores the limit of a range" {
		keys = keys[:min(limit, len(keys))]
	}
	for _, key := range keys {
		if broken == "reads each page at a new revision" {
			until := state.revision + int64(len(keys))
			state.unlockUntil(func() bool { return state.revision >= until })
		}
		visit([]byte(key), state.keys[key].value)
	}
	return len(keys), nil
}

func (s *wholeSession) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	if err := s.Create(ctx, key, value); err != nil {
		return 0, err
	}
	state, _, unlock := s.on()
	defer unlock()
	return state.keys[string(key)].version, nil
}

func (s *wholeSession) Update(_ context.Context, key, value []byte, version int64) (int64, error) {
	return s.ifVersion(key, version, func(state *state, broken fault, e *entry) int64 {
		state.write(broken, string(key), e, value)
		return e.version
	})
}

func (s *wholeSession) DeleteVersion(_ context.Context, key []byte, version int64) (int64, error) {
	return s.ifVersion(key, version, func(state *state, broken fault, _ *entry) int64 {
		state.remove(broken, string(key))
		return 0
	})
}

func (s *wholeSession) ifVersion(key []byte, version int64, then func(*state, fault, *entry) int64) (int64, error) {
	state, broken, unlock := s.on()
	defer unlock()
	e := state.keys[string(key)]
	switch {
	case e == nil:
		return 0, driver.ErrNotFound
	case version == 0 && broken == "takes version 0 for any version":
	case e.version != version && broken == "returns no version with a conflict":
		return 0, driver.ErrConflict
	case e.version != version:
		return e.version, driver.ErrConflict
	case broken == "compares before it updates":
		state.overlap()
	}
	return then(state, broken, e), nil
}

func (s *wholeSession) CreateLeased(ctx context.Context, key, value []byte, ttl time.Duration) (int64, error) {
	version, err := s.CreateVersioned(ctx, key, value)
	if err != nil || s.store.broken == "never expires a lease" {
		return version, err
	}
	name := string(key)
	state, broken, unlock := s.on()
	defer unlock()
	if broken == "ends a lease with its session" {
		state.keys[name].owner = s
	}
	state.keys[name].expiry = time.AfterFunc(ttl, func() {
		state.mu.Lock()
		defer state.mu.Unlock()
		if state.keys[name] != nil {
			state.remove(broken, name)
		}
	})
	return version, nil
}

func (s *wholeSession) UpdateLeased(_ context.Context, key, value []byte, version int64, ttl time.Duration) (int64, error) {
	return s.ifVersion(key, version, func(state *state, broken fault, e *entry) int64 {
		state.write(broken, string(key), e, value)
		switch {
		case e.expiry == nil, broken == "keeps the old lifetime in an update":
		case broken == "drops the lease in an update":
			e.expiry.Stop()
		default:
			e.expiry.Reset(ttl)
		}
		return e.version
	})
}

func (s *wholeSession) Multi(_ context.Context, steps []driver.Step) (err error) {
	state, broken, unlock := s.on()
	defer unlock()
	for i, step := range steps {
		switch present := state.keys[string(step.Key)] != nil; {
		case step.Kind == driver.StepCheck && broken == "ignores the checks of a multi":
		case step.Kind == driver.StepCreate && present:
			steps, err = steps[:i], driver.ErrExists
		case step.Kind != driver.StepCreate && !present:
			steps, err = steps[:i], driver.ErrNotFound
		}
		if err != nil {
			break
		}
	}
	if err != nil && broken != "executes a multi up to its failure" {
		return err
	}
	for _, step := range steps {
		switch key := string(step.Key); step.Kind {
		case driver.StepCreate:
			state.keys[key] = &entry{}
			fallthrough
		case driver.StepSet:
			state.write(broken, key, state.keys[key], step.Value)
		case driver.StepDelete:
			state.remove(broken, key)
		}
	}
	return err
}

func (s *wholeSession) CompactHistory(context.Context, []byte) (bool, error) {
	state, broken, unlock := s.on()
	defer unlock()
	if broken == "compacts current values" {
		clear(state.keys)
	}
	s.ticks++
	return s.ticks > 1 && broken != "never compacts", nil
}

func (s *wholeSession) Share() (driver.Session, error) {
	handle := &wholeSession{store: s.store, id: s.id}
	if s.store.broken == "opens a session for each handle" {
		return handle, nil
	}
	return &wholeHandle{handle, s}, nil
}

// wholeHandle is a handle whose ephemeral keys belong to another session.
type wholeHandle struct {
	*wholeSession
	of *wholeSession
}

func (h *wholeHandle) CreateEphemeral(_ context.Context, key, value []byte) error {
	return h.create(string(key), value, h.of)
}

func (h *wholeHandle) Close() error {
	if h.store.broken == "closes a session with its handle" {
		return h.of.Close()
	}
	return nil
}
