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

// ephemeral are the keys that vanish with a session. Redis has keys that expire, and
// no sessions: so the session goes on to extend their time. Beside each stands a note
// on whose it is, which goes with it: the key may have been deleted, and another made
// in its place.
type ephemeral struct {
	session *session
	id      string // in the notes
	timeout time.Duration

	mu      sync.Mutex
	keys    map[string]bool
	keeping sync.WaitGroup
}

// createEphemeral creates a key and its note.
const createEphemeral = `
if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[3]) then return 0 end
redis.call('SET', KEYS[2], ARGV[2], 'PX', ARGV[3])
return 1`

// CreateEphemeral creates a key that the session keeps alive.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	text, _ := s.versioned(value)
	created, err := s.eval(ctx, createEphemeral, []string{string(key), s.store.owners + string(key)}, text, s.ephemeral.id, s.ephemeral.milliseconds())
	if err := unlessNone(created, err, driver.ErrExists); err != nil {
		return err
	}
	s.ephemeral.keep(string(key))
	return nil
}

// number creates a key with the next number of its prefix, which is ephemeral if its
// owner is named.
const number = `
local key = KEYS[1] .. string.format('%010d', redis.call('INCR', KEYS[2]))
if ARGV[2] == '' then
  redis.call('SET', key, ARGV[1])
else
  redis.call('SET', key, ARGV[1], 'PX', ARGV[3])
  redis.call('SET', ARGV[4] .. key, ARGV[2], 'PX', ARGV[3])
end
return key`

func (s *session) number(ctx context.Context, prefix, value []byte, owner string) (string, error) {
	text, _ := s.versioned(value)
	key, err := s.eval(ctx, number, []string{string(prefix), s.store.counters + string(prefix)}, text, owner, s.ephemeral.milliseconds(), s.store.owners)
	if err != nil {
		return "", err
	}
	return key.ToString()
}

// CreateSequential numbers a key that lasts.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.number(ctx, prefix, value, "")
}

// CreateEphemeralSequential numbers a key that the session keeps alive.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	key, err := s.number(ctx, prefix, value, s.ephemeral.id)
	if err == nil {
		s.ephemeral.keep(key)
	}
	return key, err
}

func (e *ephemeral) milliseconds() string { return strconv.FormatInt(e.timeout.Milliseconds(), 10) }

// keep goes on to extend a key's time. The first one of a session begins it.
func (e *ephemeral) keep(key string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.keys == nil {
		e.keys = map[string]bool{}
		e.keeping.Go(e.extendAll)
	}
	e.keys[key] = true
}

// atOnce is how many keys a request extends or removes at most, since the server
// executes nothing else meanwhile.
const atOnce = 1000

// extend gives the owner's keys their time anew, and returns those that are no
// longer the owner's.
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

// extendAll gives signs of life until the session ends. They go over the connection
// that all sessions share, so that an operation does not wait for them.
func (e *ephemeral) extendAll() {
	s := e.session
	tick := time.NewTicker(e.timeout / 3)
	defer tick.Stop()
	for last := time.Now(); ; {
		select {
		case <-s.living.Done():
			return
		case <-tick.C:
		}
		expired := false
		for keys := range slices.Chunk(e.all(), atOnce) {
			gone, err := s.store.shared.Do(s.living, s.store.shared.B().Eval().Script(extend).Numkeys(int64(len(keys))).Key(keys...).Arg(e.id, e.milliseconds(), s.store.owners).Build()).AsStrSlice()
			if err != nil {
				break // the next tick may find the server
			}
			e.forget(gone)
			expired = expired || len(gone) > 0 && time.Since(last) > e.timeout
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

// remove deletes those keys that are the owner's.
const remove = `
for _, key in ipairs(KEYS) do
  if redis.call('GET', ARGV[2] .. key) == ARGV[1] then redis.call('DEL', key, ARGV[2] .. key) end
end
return 0`

func (e *ephemeral) remove() error {
	for keys := range slices.Chunk(e.all(), atOnce) {
		if _, err := e.session.eval(background, remove, keys, e.id, e.session.store.owners); err != nil && !rueidis.IsRedisNil(err) {
			return err
		}
	}
	return nil
}
