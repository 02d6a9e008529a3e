package nats

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// session is one client on a connection, which other sessions may share.
type session struct {
	store   *store
	conn    *nats.Conn
	link    *link
	js      jetstream.JetStream // for operations that involve several messages
	guard   *driver.Guard
	release func() // gives up the connection

	mu        sync.Mutex
	consumers map[string]bool // names of the consumers that have not been deleted yet

	closing  sync.Once
	lifetime context.Context // cancelled when the session ends
	leave    context.CancelFunc
}

// Create writes a key conditional on revision 0, which takes one request. A deleted key
// has the revision of its deletion marker, so for a deleted key Create has to read the
// revision first.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.do(ctx, func(ctx context.Context) error {
		at := subject(key)
		_, err := s.write(ctx, onRevision(&nats.Msg{Subject: at, Data: value}, 0))
		if errors.Is(err, errChanged) {
			return s.change(ctx, false, &nats.Msg{Subject: at, Data: value})
		}
		return err
	})
}

// Set writes a key if it exists.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.do(ctx, func(ctx context.Context) error {
		return s.change(ctx, true, &nats.Msg{Subject: subject(key), Data: value})
	})
}

// Delete marks a key as deleted.
func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.do(ctx, func(ctx context.Context) error {
		return s.change(ctx, true, &nats.Msg{Subject: subject(key), Header: nats.Header{operation: {deletion}}})
	})
}

// change writes a key only if the key's existence matches the argument `present`. NATS can
// make a write conditional only on a revision, so this method reads the key first, and
// retries if another client wrote the key in between.
func (s *session) change(ctx context.Context, present bool, message *nats.Msg) error {
	for {
		found, err := s.current(ctx, message.Subject)
		switch {
		case err != nil:
			return err
		case found.present && !present:
			return driver.ErrExists
		case !found.present && present:
			return driver.ErrNotFound
		}
		_, err = s.write(ctx, onRevision(message, found.revision))
		if !errors.Is(err, errChanged) {
			return err
		}
	}
}

// current reads the latest acknowledged state of a key. It reads from the leader, unless
// the bucket has a single replica that can be read directly.
func (s *session) current(ctx context.Context, subject string) (entry, error) {
	if s.store.layout.directIsCurrent() {
		return s.read(ctx, subject)
	}
	return s.readLeader(ctx, subject)
}

// Put writes a key unconditionally.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	return s.do(ctx, func(ctx context.Context) error {
		_, err := s.write(ctx, &nats.Msg{Subject: subject(key), Data: value})
		return err
	})
}

// Get reads a key with the setup's read consistency.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the key's value, and the revision of its last change as the version.
func (s *session) GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	err = s.do(ctx, func(ctx context.Context) error {
		get := s.current
		if s.store.layout.readsDirect(s.store.setup.Reads) {
			get = s.read
		}
		found, err := get(ctx, subject(key))
		if err == nil && !found.present {
			return driver.ErrNotFound
		}
		value, version = found.value, int64(found.revision) //nolint:gosec // a revision fits in 63 bits
		return err
	})
	return value, version, err
}

// CompareAndSet writes a key if it still has the given revision.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (written int64, err error) {
	err = s.do(ctx, func(ctx context.Context) error {
		at := subject(key)
		revision, err := s.write(ctx, onRevision(&nats.Msg{Subject: at, Data: value}, uint64(version))) //nolint:gosec // versions are not negative
		written = int64(revision)                                                                       //nolint:gosec // a revision fits in 63 bits
		if !errors.Is(err, errChanged) {
			return err
		}
		switch found, err := s.current(ctx, at); {
		case err != nil:
			return err
		case !found.present:
			return driver.ErrNotFound
		}
		return driver.ErrConflict
	})
	return written, err
}

// SetAll reads the revision of each key and writes all keys in one batch, conditional on
// those revisions. It retries if a key changed in between.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	return s.do(ctx, func(ctx context.Context) error {
		for {
			var batch []*nats.Msg
			for i, key := range keys {
				found, err := s.current(ctx, subject(key))
				if err != nil {
					return err
				}
				if !found.present {
					return driver.ErrNotFound
				}
				batch = append(batch, onRevision(&nats.Msg{Subject: subject(key), Data: values[i]}, found.revision))
			}
			if err := s.writeAll(ctx, batch); !errors.Is(err, errChanged) {
				return err
			}
		}
	})
}

// List reads the headers of each key's last message from a temporary consumer.
func (s *session) List(ctx context.Context, prefix []byte) (keys []string, err error) {
	if s.store.planned(stream) {
		return nil, nil
	}
	err = s.do(ctx, func(ctx context.Context) error {
		config := jetstream.ConsumerConfig{FilterSubject: subject(prefix) + ">", DeliverPolicy: jetstream.DeliverLastPerSubjectPolicy, HeadersOnly: true}
		last, err := s.consume(ctx, config)
		if err != nil {
			return err
		}
		defer last.delete(ctx)
		for last.pending > 0 {
			message, err := last.next(ctx)
			if err != nil {
				return err
			}
			if newEntry(0, message.Header, nil).present {
				keys = append(keys, keyOf(message.Subject))
			}
		}
		slices.Sort(keys)
		return nil
	})
	return keys, err
}

// Close ends the session.
func (s *session) Close() error {
	s.closing.Do(func() {
		s.leave()
		s.stopConsumers()
		s.guard.Release()
		s.release()
	})
	return nil
}

// do executes an operation under one operation timeout, however many requests it makes.
// After a timeout, the session switches to the next server.
func (s *session) do(ctx context.Context, operation func(context.Context) error) error {
	socket, err := s.link.run(s.guard.Begin(ctx), operation)
	over := s.guard.End()
	if errors.Is(over, driver.ErrTimeout) {
		s.link.leave(socket)
	}
	switch {
	case err == nil:
		return nil
	case over != nil:
		return over
	}
	return classify(err)
}
