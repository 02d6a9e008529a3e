package raftstore

import (
	"context"
	"iter"
	"sync"
	"time"
)

// local marks a read that the session's own node serves. To request such a
// read, a get or list command sets its version field to this constant plus a revision. The
// node serves the read once it has reached that revision.
const local = 1

// Session is one client of a cluster. It is not safe for concurrent use. Except for waits
// and watches, every operation is limited by the client's timeout. Returned slices are
// valid until the next call. Errors are of type *Error, but waits may also return their
// context's error.
type Session struct {
	requester
	dial    func() requester // opens a separate requester for keep-alives or a watch
	timeout time.Duration    // the session timeout
	local   int64            // with local reads, the constant [local] plus the latest revision seen; otherwise 0

	lifetime context.Context // cancelled when the session ends
	leave    context.CancelFunc

	mu     sync.Mutex
	id     uint64 // 0 until the session owns an ephemeral key
	alive  sync.WaitGroup
	closed bool
}

// do executes a command and records the revision seen, so that local reads never go back
// in time.
func (s *Session) do(ctx context.Context, c *command) result {
	r := s.requester.do(ctx, c)
	if s.local > 0 {
		s.local = max(s.local, local+r.version)
	}
	return r
}

// write executes a command and returns only its error.
func (s *Session) write(ctx context.Context, c *command) error {
	r := s.do(ctx, c)
	return r.failure()
}

// createSequential executes a command that creates a sequential key, and returns the key.
func (s *Session) createSequential(ctx context.Context, c *command) (string, error) {
	r := s.do(ctx, c)
	if err := r.failure(); err != nil {
		return "", err
	}
	return r.keys[0], nil
}

// Create writes a new key. It fails with Exists if the key exists.
func (s *Session) Create(ctx context.Context, key, value []byte) error {
	return s.write(ctx, &command{kind: kindCreate, key: key, value: value})
}

// Set writes an existing key. It fails with NotFound if the key does not exist.
func (s *Session) Set(ctx context.Context, key, value []byte) error {
	return s.write(ctx, &command{kind: kindSet, key: key, value: value})
}

// Put writes a key.
func (s *Session) Put(ctx context.Context, key, value []byte) error {
	return s.write(ctx, &command{kind: kindPut, key: key, value: value})
}

// Delete deletes a key. It fails with NotFound if the key does not exist.
func (s *Session) Delete(ctx context.Context, key []byte) error {
	return s.write(ctx, &command{kind: kindDelete, key: key})
}

// Get returns a key's value and the revision of its last change.
func (s *Session) Get(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	r := s.do(ctx, &command{kind: kindGet, key: key, version: s.local})
	return r.value, r.version, r.failure()
}

// List returns the keys with a prefix in ascending order.
func (s *Session) List(ctx context.Context, prefix []byte) ([]string, error) {
	r := s.do(ctx, &command{kind: kindList, key: prefix, version: s.local})
	return r.keys, r.failure()
}

// CompareAndSet writes a key if it has the given version, and returns the new version.
// Otherwise it fails with Conflict.
func (s *Session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	r := s.do(ctx, &command{kind: kindCompareAndSet, key: key, value: value, version: version})
	return r.version, r.failure()
}

// CreateSequential creates a key that consists of prefix and the write's revision, padded
// to ten digits.
func (s *Session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.createSequential(ctx, &command{kind: kindCreateSequential, key: prefix, value: value})
}

// CreateEphemeral is like Create, but the key is deleted when the session ends.
func (s *Session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	if err := s.open(ctx); err != nil {
		return err
	}
	return s.write(ctx, &command{kind: kindCreateEphemeral, key: key, value: value, session: s.id})
}

// CreateEphemeralSequential is like CreateSequential, but the key is deleted when the
// session ends.
func (s *Session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	if err := s.open(ctx); err != nil {
		return "", err
	}
	return s.createSequential(ctx, &command{kind: kindCreateEphemeralSequential, key: prefix, value: value, session: s.id})
}

// SetAll atomically sets keys[i] to values[i]. If any key is absent, it fails with
// NotFound and changes nothing.
func (s *Session) SetAll(ctx context.Context, keys, values [][]byte) error {
	return s.write(ctx, &command{kind: kindSetAll, value: appendPairs(nil, keys, values)})
}

// Sync returns once the leader has confirmed its leadership, which means that it has
// applied all previously acknowledged writes.
func (s *Session) Sync(ctx context.Context) error {
	return s.write(ctx, &command{kind: kindSync})
}

// Change is one change that a watch reports.
type Change struct {
	Kind   ChangeKind
	Key    string
	Value  []byte // the new value; the caller must not modify it
	Missed int    // upper bound on the changes missed just before this one
}

// Watch returns the subsequent changes below prefix, in order, until ctx is cancelled or
// the session ends. If its node fails, the watch resumes on another node from the last
// revision seen. Changes that are no longer in that node's history are counted as missed.
func (s *Session) Watch(ctx context.Context, prefix []byte) (iter.Seq[Change], error) {
	r := s.do(ctx, &command{kind: kindSync})
	if err := r.failure(); err != nil {
		return nil, err
	}
	of := string(prefix)
	return func(yield func(Change) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(s.lifetime, cancel)()
		to := s.dial()
		defer to.close()
		missed := 0
		to.watch(ctx, of, r.version, func(changes []change, more int) bool {
			missed += more
			for _, c := range changes {
				if !yield(Change{c.kind, c.key, c.value, missed}) {
					cancel()
					return false
				}
				missed = 0
			}
			return true
		})
	}, nil
}

// AwaitPresent returns once the key exists, or has existed at some point since the call.
func (s *Session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.wait(ctx, kindAwaitPresent, key)
}

// AwaitAbsent returns once the key is absent, or has been absent at some point since the
// call.
func (s *Session) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.wait(ctx, kindAwaitAbsent, key)
}

// wait syncs first, so that it never observes a state older than the writes acknowledged
// before the call.
func (s *Session) wait(ctx context.Context, kind kind, key []byte) error {
	for {
		r := s.do(ctx, &command{kind: kindSync})
		switch {
		case r.class == OK:
			return s.await(ctx, &command{kind: kind, key: key, version: r.version})
		case ctx.Err() != nil:
			return ctx.Err()
		case r.class != Unavailable && r.class != Timeout:
			return r.failure()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(retryEvery):
		}
	}
}
