package redis

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

// ephemeral tracks a session's ephemeral keys. Redis has expiring keys but no sessions, so
// the session keeps extending the keys' TTL. Each ephemeral key has a companion owner key
// that holds the session's ID. The owner key is needed because another session may delete
// the ephemeral key and create it again.
type ephemeral struct {
	session *session
	id      string // session ID, stored in the owner keys
	timeout time.Duration

	mu      sync.Mutex
	keys    map[string]bool
	keeping sync.WaitGroup
}

// createEphemeral is the script that creates a key and its owner key.
const createEphemeral = `
if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[3]) then return 0 end
redis.call('SET', KEYS[2], ARGV[2], 'PX', ARGV[3])
return 1`

// CreateEphemeral creates a key that the session keeps alive.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	created, err := s.eval(ctx, createEphemeral, []string{string(key), s.store.owners + string(key)}, text, s.ephemeral.id, s.ephemeral.milliseconds())
	if err := mapZero(created, err, driver.ErrExists); err != nil {
		return err
	}
	s.ephemeral.keep(string(key))
	return nil
}

func (e *ephemeral) milliseconds() string { return strconv.FormatInt(e.timeout.Milliseconds(), 10) }

// keep adds a key to the set of keys whose TTL is extended. Adding the first key starts
// the keep-alive goroutine.
func (e *ephemeral) keep(key string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.keys == nil {
		e.keys = map[string]bool{}
		e.keeping.Go(e.extendAll)
	}
	e.keys[key] = true
}

// keysPerScript limits the keys per script call, because a script blocks the server.
const keysPerScript = 1000

// extend is the script that resets the TTL of the owner's keys. It returns the keys that
// the owner no longer holds.
const extend = `
local gone = {}
for _, key in ipairs(KEYS) do
  if redis.call('GET', ARGV[3] .. key) == ARGV[1] then
    redis.call('PEXPIRE', key, ARGV[2])
    redis.call('PEXPIRE', ARGV[3] .. key, ARGV[2])
  else
    gone[#gone + 1] = key
  end
end
return gone`

// extendAll extends the keys' TTL periodically until the session ends. It uses the store's
// shared connection, so that it does not delay operations.
func (e *ephemeral) extendAll() {
	s := e.session
	tick := time.NewTicker(e.timeout / 3)
	defer tick.Stop()
	for last := time.Now(); ; {
		select {
		case <-s.lifetime.Done():
			return
		case <-tick.C:
		}
		all, expired := e.all(), false
		if len(all) == 0 {
			last = time.Now() // any key that is created from now on lives for a full timeout
		}
		for keys := range slices.Chunk(all, keysPerScript) {
			command := s.store.shared.B().Eval().Script(extend).Numkeys(int64(len(keys))).Key(keys...).Arg(e.id, e.milliseconds(), s.store.owners).Build()
			gone, err := s.store.shared.Do(s.lifetime, command).AsStrSlice()
			if err != nil {
				break // retry on the next tick
			}
			e.forget(gone)
			expired = expired || (len(gone) > 0 && time.Since(last) > e.timeout) // before the timeout, a missing key was deleted
			last = time.Now()
		}
		if expired {
			s.store.Tell(driver.SessionExpired, s.store.primary(), "ephemeral keys are gone")
		}
	}
}

func (e *ephemeral) all() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Collect(maps.Keys(e.keys))
}

func (e *ephemeral) forget(keys []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, key := range keys {
		delete(e.keys, key)
	}
}

// remove is the script that deletes the keys that the owner still holds.
const remove = `
for _, key in ipairs(KEYS) do
  if redis.call('GET', ARGV[2] .. key) == ARGV[1] then redis.call('DEL', key, ARGV[2] .. key) end
end
return 0`

func (e *ephemeral) remove() error {
	for keys := range slices.Chunk(e.all(), keysPerScript) {
		if _, err := e.session.eval(background, remove, keys, e.id, e.session.store.owners); err != nil && !rueidis.IsRedisNil(err) {
			return err
		}
	}
	return nil
}
