package mystore

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
)

// session is one client of the store, used by one thread. Its guard enforces the operation
// timeout. Omit the guard if the store's client has its own timeout.
type session struct {
	client *client
	guard  *driver.Guard
}

// Create writes a new key, and fails if the key exists.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.ended(s.client.create(s.guard.Begin(ctx), key, value))
}

// Set writes an existing key, and fails if the key does not exist.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.ended(s.client.update(s.guard.Begin(ctx), key, value))
}

// Get reads a key, and fails if the key does not exist.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, err := s.client.read(s.guard.Begin(ctx), key)
	return value, s.ended(err)
}

// Delete deletes a key, and fails if the key does not exist.
func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.ended(s.client.remove(s.guard.Begin(ctx), key))
}

// List returns the full names of all keys that begin with prefix, in ascending order.
func (s *session) List(ctx context.Context, prefix []byte) ([]string, error) {
	keys, err := s.client.keys(s.guard.Begin(ctx), prefix)
	return keys, s.ended(err)
}

// Close ends the session. It may be called twice.
func (s *session) Close() error {
	s.guard.Release()
	return s.client.close()
}

// ended finishes an operation and classifies its error. benchctl counts errors by class.
func (s *session) ended(err error) error {
	over := s.guard.End()
	switch {
	case err == nil:
		return nil
	case over != nil: // the operation timed out, or the run was stopped
		return over
	case errors.Is(err, errPresent):
		return driver.ErrExists
	case errors.Is(err, errAbsent):
		return driver.ErrNotFound
	}
	return err // counted as "other"; use driver.Classed to assign another class
}
