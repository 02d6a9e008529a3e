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

// session is one connection to the primary.
type session struct {
	store  *store
	client *link                // to the primary
	reader *link                // to any node where reads may be stale, else client
	active atomic.Pointer[link] // of the operation in flight, which the guard cuts
	guard  *driver.Guard
	value  []byte // what is written, with its version before it
	growth int64  // bytes that the next write may add to the server's memory

	ephemeral ephemeral
	closing   sync.Once
	living    context.Context // ends with the session
	leave     context.CancelFunc
}

// versionLength is the length of the version that each value begins with: a number
// that no other write has. Redis itself knows no versions.
const versionLength = 8

// versioned returns a value as it is written, valid until the next one, and its
// version.
func (s *session) versioned(value []byte) (text string, version int64) {
	version = rand.Int64()
	s.value = binary.BigEndian.AppendUint64(s.value[:0], uint64(version)) //nolint:gosec // it is not negative
	s.value = append(s.value, value...)
	s.growth += int64(len(s.value)) + keyOverhead
	return rueidis.BinaryString(s.value), version
}

// split takes a value as it was written apart.
func split(text []byte) (value []byte, version int64, err error) {
	if len(text) < versionLength {
		return nil, 0, errors.New("the value has no version: another client than benchctl has written it")
	}
	return text[versionLength:], int64(binary.BigEndian.Uint64(text)), nil //nolint:gosec // one of ours
}

// Create is SET with NX.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	_, err := s.write(ctx, s.client.B().Set().Key(rueidis.BinaryString(key)).Value(text).Nx().Build())
	return unlessNil(err, driver.ErrExists)
}

// Set is SET with XX. A key that is ephemeral stays so.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	_, err := s.write(ctx, s.client.B().Set().Key(rueidis.BinaryString(key)).Value(text).Xx().Keepttl().Build())
	return unlessNil(err, driver.ErrNotFound)
}

// Put is SET. A key that is ephemeral stays so.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	_, err := s.write(ctx, s.client.B().Set().Key(rueidis.BinaryString(key)).Value(text).Keepttl().Build())
	return err
}

// Get reads a key as the setup's reads do.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the number that the value was written with as its version.
func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	answer, err := s.ask(ctx, s.reader, s.reader.B().Get().Key(rueidis.BinaryString(key)).Build())
	if err != nil {
		return nil, 0, unlessNil(err, driver.ErrNotFound)
	}
	text, err := answer.AsBytes()
	if err != nil {
		return nil, 0, err
	}
	return split(text)
}

// Delete removes a key, and with it the note on whose it is.
func (s *session) Delete(ctx context.Context, key []byte) error {
	deleted, err := s.write(ctx, s.client.B().Del().Key(rueidis.BinaryString(key), s.store.owners+string(key)).Build())
	return unlessNone(deleted, err, driver.ErrNotFound)
}

// List looks at every key of the server, as Redis keeps them in no order.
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
	return slices.Compact(keys), nil // a key may come twice
}

// scanned is how many keys of the server one request of a scan looks at.
const scanned = 1000

// scan hands over the keys that begin with a prefix, some at a time.
func scan(ctx context.Context, client rueidis.Client, prefix string, each func([]string) error) error {
	for cursor := uint64(0); ; {
		found, err := client.Do(ctx, client.B().Scan().Cursor(cursor).Match(prefix+"*").Count(scanned).Build()).AsScanEntry()
		if err != nil {
			return err
		}
		if len(found.Elements) > 0 {
			if err := each(found.Elements); err != nil {
				return err
			}
		}
		if cursor = found.Cursor; cursor == 0 {
			return nil
		}
	}
}

// compareAndSet writes if the value still begins with a version.
const compareAndSet = `
local value = redis.call('GET', KEYS[1])
if not value then return 'absent' end
if string.sub(value, 1, 8) ~= string.sub(ARGV[1], 1, 8) then return 'changed' end
redis.call('SET', KEYS[1], ARGV[2], 'KEEPTTL')
return 'written'`

// CompareAndSet compares on the server.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	text, written := s.versioned(value)
	before := string(binary.BigEndian.AppendUint64(nil, uint64(version))) //nolint:gosec // one of ours
	answer, err := s.eval(ctx, compareAndSet, []string{string(key)}, before, text)
	if err != nil {
		return 0, err
	}
	switch came, err := answer.ToString(); came {
	case "absent":
		return 0, driver.ErrNotFound
	case "changed":
		return 0, driver.ErrConflict
	default:
		return written, err
	}
}

// setAll writes if all keys are there.
const setAll = `
if redis.call('EXISTS', unpack(KEYS)) < #KEYS then return 0 end
for i, key in ipairs(KEYS) do redis.call('SET', key, ARGV[i], 'KEEPTTL') end
return 1`

// SetAll writes on the server, which executes nothing else meanwhile.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	names, texts := make([]string, len(keys)), make([]string, len(keys))
	for i := range keys {
		text, _ := s.versioned(values[i])
		names[i], texts[i] = string(keys[i]), strings.Clone(text)
	}
	written, err := s.eval(ctx, setAll, names, texts...)
	return unlessNone(written, err, driver.ErrNotFound)
}

// eval sends a script that writes. The server keeps it compiled, by its hash.
func (s *session) eval(ctx context.Context, script string, keys []string, args ...string) (rueidis.RedisMessage, error) {
	return s.write(ctx, s.client.B().Eval().Script(script).Numkeys(int64(len(keys))).Key(keys...).Arg(args...).Build())
}

// Close ends the session, and with it its ephemeral keys.
func (s *session) Close() error {
	return s.disconnect(s.ephemeral.remove)
}

// Abandon leaves the ephemeral keys to expire.
func (s *session) Abandon() error {
	return s.disconnect(func() error { return nil })
}

func (s *session) disconnect(part func() error) error {
	var err error
	s.closing.Do(func() {
		s.leave()
		s.ephemeral.keeping.Wait()
		err = part()
		s.guard.Release()
		s.client.Close()
		if s.reader != s.client {
			s.reader.Close()
		}
	})
	return err
}

// background is what requests are sent under: with a context that can end, the
// client library hands each to another goroutine. The guard cuts the connection instead.
var background = context.Background()

// begin is called before every operation.
func (s *session) begin(ctx context.Context, over *link) error {
	s.active.Store(over)
	within := s.guard.Begin(ctx)
	over.under(within)
	if within.Err() != nil {
		return s.end(within.Err())
	}
	return nil
}

// end is called after every operation with its error, and returns it classed; that
// of an answer which says nil as it is.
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

// ask executes an operation of one request.
func (s *session) ask(ctx context.Context, client *link, command rueidis.Completed) (rueidis.RedisMessage, error) {
	if err := s.begin(ctx, client); err != nil {
		return rueidis.RedisMessage{}, err
	}
	answer, err := client.Do(background, command).ToMessage()
	return answer, s.end(err)
}

// write executes an operation that writes, and waits for the replicas that are to
// have it.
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
		answer, err := s.client.Do(background, command).ToMessage()
		return answer, s.end(err)
	}
	wait := s.client.B().Wait().Numreplicas(s.store.copies).Timeout(s.store.setup.Timeout.Milliseconds()).Build()
	answers := s.client.DoMulti(background, command, wait.ToPipe()) // both on this connection
	answer, err := answers[0].ToMessage()
	if err == nil {
		var reached int64
		if reached, err = answers[1].AsInt64(); err == nil && reached < s.store.copies {
			err = driver.ErrTimeout
		}
	}
	return answer, s.end(err)
}

// unlessNil returns what an answer of nil means.
func unlessNil(err, meant error) error {
	if rueidis.IsRedisNil(err) {
		return meant
	}
	return err
}

// unlessNone returns what an answer of 0 means.
func unlessNone(answer rueidis.RedisMessage, err, meant error) error {
	if err != nil {
		return err
	}
	n, err := answer.AsInt64()
	if err == nil && n == 0 {
		return meant
	}
	return err
}

// busy are the answers of a server that serves no requests, or not this one, for
// now.
var busy = []string{"LOADING", "READONLY", "MASTERDOWN", "NOREPLICAS", "TRYAGAIN", "CLUSTERDOWN", "UNBLOCKED"}

// errorCode returns the first word of a server's error reply, and "" for any other error.
func errorCode(err error) string {
	reply, ok := rueidis.IsRedisErr(err)
	if !ok {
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
	if code := errorCode(err); code == "" || slices.Contains(busy, code) { // "": the connection failed
		return driver.Classed(driver.Unavailable, err)
	}
	return err
}
