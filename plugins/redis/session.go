package redis

import (
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

// session is one client of the primary.
type session struct {
	store   *store
	client  *link                // connection to the primary
	reader  *link                // connection to any node for stale reads; otherwise the same as the field `client`
	active  atomic.Pointer[link] // link of the operation in flight, which the guard cuts on a timeout
	guard   *driver.Guard
	release func() // gives up the connections
	value   []byte // buffer for the value being written, prefixed with its version
	growth  int64  // bytes that the next write may add to the server's memory

	ephemeral ephemeral
	closing   sync.Once
	lifetime  context.Context // cancelled when the session ends
	leave     context.CancelFunc
}

// versionLength is the length of the random version number that prefixes each stored
// value. Redis has no versions of its own.
const versionLength = 8

// versioned prefixes a value with a new version, and returns the result and the version.
// The result is valid until the next call.
func (s *session) versioned(value []byte) (text string, version int64) {
	version = rand.Int64()
	s.value = binary.BigEndian.AppendUint64(s.value[:0], uint64(version)) //nolint:gosec // it is not negative
	s.value = append(s.value, value...)
	s.growth += int64(len(s.value)) + keyOverhead
	return rueidis.BinaryString(s.value), version
}

// split splits a stored value into the caller's value and its version.
func split(text []byte) (value []byte, version int64, err error) {
	if len(text) < versionLength {
		return nil, 0, errors.New("the value has no version prefix: benchctl did not write it")
	}
	return text[versionLength:], int64(binary.BigEndian.Uint64(text)), nil //nolint:gosec // versions are not negative
}

// Create sends SET with NX.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	_, err := s.write(ctx, s.client.B().Set().Key(rueidis.BinaryString(key)).Value(text).Nx().Build())
	return mapNil(err, driver.ErrExists)
}

// Set sends SET with XX. An ephemeral key stays ephemeral.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	_, err := s.write(ctx, s.client.B().Set().Key(rueidis.BinaryString(key)).Value(text).Xx().Keepttl().Build())
	return mapNil(err, driver.ErrNotFound)
}

// Put sends SET. An ephemeral key stays ephemeral.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	_, err := s.write(ctx, s.client.B().Set().Key(rueidis.BinaryString(key)).Value(text).Keepttl().Build())
	return err
}

// Get reads a key with the setup's read consistency.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the key's value and the version that was stored with it.
func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	resp, err := s.send(ctx, s.reader, s.reader.B().Get().Key(rueidis.BinaryString(key)).Build())
	if err != nil {
		return nil, 0, mapNil(err, driver.ErrNotFound)
	}
	text, err := resp.AsBytes()
	if err != nil {
		return nil, 0, err
	}
	return split(text)
}

// Delete deletes a key and its owner key.
func (s *session) Delete(ctx context.Context, key []byte) error {
	deleted, err := s.write(ctx, s.client.B().Del().Key(rueidis.BinaryString(key), s.store.owners+string(key)).Build())
	return mapZero(deleted, err, driver.ErrNotFound)
}

// List scans the server's whole keyspace, because Redis does not keep keys in order.
func (s *session) List(ctx context.Context, prefix []byte) (keys []string, err error) {
	if err := s.begin(ctx, s.reader); err != nil {
		return nil, err
	}
	err = scan(background, s.reader, string(prefix), func(found []string) error {
		keys = append(keys, slices.DeleteFunc(found, isBookkeeping)...)
		return nil
	})
	if err := s.end(err); err != nil {
		return nil, err
	}
	slices.Sort(keys)
	return slices.Compact(keys), nil // SCAN may return a key twice
}

// scanCount is the number of keys that one SCAN request examines.
const scanCount = 1000

// scan calls the function `each` with batches of the keys that begin with prefix.
func scan(ctx context.Context, client rueidis.Client, prefix string, each func([]string) error) error {
	for cursor := uint64(0); ; {
		found, err := client.Do(ctx, client.B().Scan().Cursor(cursor).Match(prefix+"*").Count(scanCount).Build()).AsScanEntry()
		if err != nil {
			return err
		}
		if len(found.Elements) > 0 {
			if err := each(found.Elements); err != nil {
				return err
			}
		}
		cursor = found.Cursor
		if cursor == 0 {
			return nil
		}
	}
}

// compareAndSet is the script that writes a key if its value still begins with the given
// version.
const compareAndSet = `
local value = redis.call('GET', KEYS[1])
if not value then return 'absent' end
if string.sub(value, 1, 8) ~= string.sub(ARGV[1], 1, 8) then return 'changed' end
redis.call('SET', KEYS[1], ARGV[2], 'KEEPTTL')
return 'written'`

// CompareAndSet compares and writes atomically in a server-side script.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	text, written := s.versioned(value)
	before := string(binary.BigEndian.AppendUint64(nil, uint64(version))) //nolint:gosec // versions are not negative
	resp, err := s.eval(ctx, compareAndSet, []string{string(key)}, before, text)
	if err != nil {
		return 0, err
	}
	switch result, err := resp.ToString(); result {
	case "absent":
		return 0, driver.ErrNotFound
	case "changed":
		return 0, driver.ErrConflict
	default:
		return written, err
	}
}

// setAll is the script that writes all keys if they all exist.
const setAll = `
if redis.call('EXISTS', unpack(KEYS)) < #KEYS then return 0 end
for i, key in ipairs(KEYS) do redis.call('SET', key, ARGV[i], 'KEEPTTL') end
return 1`

// SetAll writes all keys atomically in a server-side script.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	names, texts := make([]string, len(keys)), make([]string, len(keys))
	for i := range keys {
		text, _ := s.versioned(values[i])
		names[i], texts[i] = string(keys[i]), strings.Clone(text)
	}
	written, err := s.eval(ctx, setAll, names, texts...)
	return mapZero(written, err, driver.ErrNotFound)
}

// eval runs a script that writes. The server caches the compiled script by its hash.
func (s *session) eval(ctx context.Context, script string, keys []string, args ...string) (rueidis.RedisMessage, error) {
	return s.write(ctx, s.client.B().Eval().Script(script).Numkeys(int64(len(keys))).Key(keys...).Arg(args...).Build())
}

// Close ends the session and deletes its ephemeral keys.
func (s *session) Close() error {
	return s.disconnect(s.ephemeral.remove)
}

// Abandon ends the session and leaves its ephemeral keys to expire.
func (s *session) Abandon() error {
	return s.disconnect(func() error { return nil })
}

func (s *session) disconnect(releaseKeys func() error) error {
	var err error
	s.closing.Do(func() {
		s.leave()
		s.ephemeral.keeping.Wait()
		err = releaseKeys()
		s.guard.Release()
		s.release()
	})
	return err
}

// background is the context for requests. It cannot be cancelled, because with a
// cancellable context the client library would hand each request to another goroutine. On
// a timeout, the guard cuts the connection instead.
var background = context.Background()

// begin is called before every operation.
func (s *session) begin(ctx context.Context, over *link) error {
	s.active.Store(over)
	within := s.guard.Begin(ctx)
	if !over.shared {
		over.setContext(within)
	}
	if within.Err() != nil {
		return s.end(within.Err())
	}
	return nil
}

// end is called after every operation and returns its error, classified. A nil reply is
// returned unchanged.
func (s *session) end(err error) error {
	if err != nil && demoted(err) {
		s.client.drop()
	}
	switch over := s.guard.End(); {
	case err == nil, rueidis.IsRedisNil(err):
		return err
	case over != nil:
		return over
	}
	return classify(err)
}

// send executes an operation that consists of one request.
func (s *session) send(ctx context.Context, client *link, command rueidis.Completed) (rueidis.RedisMessage, error) {
	if err := s.begin(ctx, client); err != nil {
		return rueidis.RedisMessage{}, err
	}
	resp, err := client.Do(background, command).ToMessage()
	return resp, s.end(err)
}

// write executes a write command, and waits for the required number of replicas.
func (s *session) write(ctx context.Context, command rueidis.Completed) (rueidis.RedisMessage, error) {
	growth := s.growth
	s.growth = 0
	if err := s.begin(ctx, s.client); err != nil {
		return rueidis.RedisMessage{}, err
	}
	if err := s.store.memory.reserve(s.client, growth); err != nil {
		return rueidis.RedisMessage{}, s.end(err)
	}
	if s.store.copies == 0 {
		resp, err := s.client.Do(background, command).ToMessage()
		return resp, s.end(err)
	}
	wait := s.client.B().Wait().Numreplicas(s.store.copies).Timeout(s.store.setup.Timeout.Milliseconds()).Build()
	resps := s.client.DoMulti(background, command, wait.ToPipe()) // WAIT must use the same connection as the write
	resp, err := resps[0].ToMessage()
	if err == nil {
		var reached int64
		if reached, err = resps[1].AsInt64(); err == nil && reached < s.store.copies {
			err = driver.ErrTimeout
		}
	}
	return resp, s.end(err)
}

// mapNil returns replacement if err is a nil reply, and err otherwise.
func mapNil(err, replacement error) error {
	if rueidis.IsRedisNil(err) {
		return replacement
	}
	return err
}

// mapZero returns replacement if the reply is the integer 0.
func mapZero(resp rueidis.RedisMessage, err, replacement error) error {
	if err != nil {
		return err
	}
	n, err := resp.AsInt64()
	if err == nil && n == 0 {
		return replacement
	}
	return err
}

// busy lists the error codes of a server that temporarily cannot serve a request.
var busy = []string{"LOADING", "READONLY", "MASTERDOWN", "NOREPLICAS", "TRYAGAIN", "CLUSTERDOWN", "UNBLOCKED"}

// errorCode returns the first word of a server's error reply, and "" for any other error.
func errorCode(err error) string {
	reply, ok := errors.AsType[*rueidis.RedisError](err)
	if !ok || reply.IsNil() {
		return ""
	}
	code, _, _ := strings.Cut(reply.Error(), " ")
	return code
}

// demoted reports whether a write failed because its server has become a replica.
func demoted(err error) bool {
	code := errorCode(err)
	return code == "READONLY" || code == "UNBLOCKED"
}

func classify(err error) error {
	if errors.As(err, new(*driver.Error)) {
		return err
	}
	switch code := errorCode(err); {
	case code == "" || slices.Contains(busy, code): // no code means that the connection failed
		return driver.Classed(driver.Unavailable, err)
	case outOfSpace(err.Error()):
		return noSpace(err)
	}
	return err
}
