package consul

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

// session is one connection to an agent. Waits for keys and lease renewals each open another
// connection to that agent when needed.
type session struct {
	store      *store
	connection connection
	guard      *driver.Guard
	waits      connection
	renewals   connection
	renewal    sync.Mutex // guards renewals, which the leases share

	// Ephemeral keys have their own lease, because a lock delay would prevent creating a key again.
	lease, lockLease lease
	claims           map[string]string // by prefix, the Consul session that holds a lock or may hold it
	lockInDoubt      bool              // a write to a lock got no answer

	sequences map[string]uint64 // last known version of each prefix's sequence counter

	closing  sync.Once
	lifetime context.Context // cancelled when the session ends
	leave    context.CancelFunc
}

func newSession(s *store, number int) *session {
	shared := newRoute(s.setup.Endpoints, number)
	opened := &session{
		store:      s,
		connection: connection{store: s, route: shared, notifies: true},
		waits:      connection{store: s, route: shared},
		renewals:   connection{store: s, route: shared},
		claims:     map[string]string{},
		sequences:  map[string]uint64{},
	}
	opened.guard = driver.NewGuard(s.setup.Timeout, opened.connection.abort)
	opened.lease = lease{session: opened, behavior: "delete"}
	opened.lockLease = lease{session: opened, behavior: "release", lockDelay: s.setup.Duration(driver.OptionLockDelay)}
	opened.lifetime, opened.leave = context.WithCancel(context.Background())
	return opened
}

// do executes an operation under one operation timeout, however many requests it makes.
func (s *session) do(ctx context.Context, operation func(context.Context) error) error {
	err := operation(s.guard.Begin(ctx))
	if over := s.guard.End(); err != nil && over != nil {
		return over
	}
	return err
}

// send executes an operation that consists of one request.
func (s *session) send(ctx context.Context, method, path string, body []byte) (r reply, err error) {
	err = s.do(ctx, func(ctx context.Context) error {
		r, err = s.connection.send(ctx, method, path, body)
		return err
	})
	return r, err
}

// nonce returns a random number to store in a key's flags, so that every write changes the
// key. Consul ignores a write that changes nothing: the version would stay the same and no
// watch would fire. The number is below 2^53 because Consul parses JSON numbers as floats.
func nonce() uint64 { return rand.Uint64N(1 << 53) }

// write puts a value under an optional condition, and reports whether it was written.
func (s *session) write(ctx context.Context, key, value []byte, condition string) (bool, error) {
	r, err := s.send(ctx, http.MethodPut, "/v1/kv"+string(key)+"?flags="+strconv.FormatUint(nonce(), 10)+condition, value)
	return !bytes.HasPrefix(r.body, []byte("false")), err
}

// Create writes a key if it does not exist.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	written, err := s.write(ctx, key, value, "&cas=0")
	if err == nil && !written {
		return driver.ErrExists
	}
	return err
}

// Put writes a key unconditionally.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	_, err := s.write(ctx, key, value, "")
	return err
}

// Get reads a key with the setup's read consistency.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the key's value, and its modify index as the version.
func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	r, err := s.send(ctx, http.MethodGet, "/v1/kv"+string(key)+"?raw&"+s.store.reads, nil)
	switch {
	case err != nil:
		return nil, 0, err
	case r.status == http.StatusNotFound:
		return nil, 0, driver.ErrNotFound
	}
	return r.body, int64(r.index), nil //nolint:gosec // a Raft index fits in 63 bits
}

// List returns the keys below prefix, without fetching their values.
func (s *session) List(ctx context.Context, prefix []byte) (keys []string, err error) {
	r, err := s.send(ctx, http.MethodGet, "/v1/kv"+string(prefix)+"?keys&"+s.store.reads, nil)
	if err != nil || r.status == http.StatusNotFound {
		return nil, err
	}
	err = json.Unmarshal(r.body, &keys)
	for i := range keys {
		keys[i] = "/" + keys[i]
	}
	return keys, err
}

// Set writes a key if it exists.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	_, err := s.commit(ctx, present(key), set(key, value))
	return err
}

// Delete deletes a key if it exists.
func (s *session) Delete(ctx context.Context, key []byte) error {
	_, err := s.commit(ctx, present(key), step{Verb: "delete", Key: nameOf(key)})
	return err
}

// CompareAndSet writes a key if it exists and still has the given version.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	write := set(key, value)
	write.Verb, write.Index = "cas", uint64(version) //nolint:gosec // versions come from GetVersion and are not negative
	written, err := s.commit(ctx, present(key), write)
	return int64(written), err //nolint:gosec // a Raft index fits in 63 bits
}

// SetAll writes all keys in one transaction if they all exist.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	steps := make([]step, 0, maxSteps)
	for _, key := range keys {
		steps = append(steps, present(key))
	}
	for i, key := range keys {
		steps = append(steps, set(key, values[i]))
	}
	_, err := s.commit(ctx, steps...)
	return err
}

// Close ends the session, releases its locks and deletes its ephemeral keys.
func (s *session) Close() error {
	ctx := context.Background()
	return s.disconnect(func() error {
		return cmp.Or(s.unlockAll(ctx), s.lockLease.destroy(ctx), s.lease.destroy(ctx))
	})
}

// Abandon ends the session and leaves its locks and ephemeral keys to expire.
func (s *session) Abandon() error {
	return s.disconnect(func() error { return nil })
}

func (s *session) disconnect(releaseLease func() error) error {
	var err error
	s.closing.Do(func() {
		s.leave()
		s.lease.renewing.Wait()
		s.lockLease.renewing.Wait()
		s.renewals.close()
		err = releaseLease()
		s.guard.Release()
		s.connection.close()
		s.waits.close()
	})
	return err
}
