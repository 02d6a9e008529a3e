package redis

import "context"

// createSequential is the script that creates a key with its prefix's next sequence
// number. The key is ephemeral if an owner is given.
const createSequential = `
local key = KEYS[1] .. string.format('%010d', redis.call('INCR', KEYS[2]))
if ARGV[2] == '' then
  redis.call('SET', key, ARGV[1])
else
  redis.call('SET', key, ARGV[1], 'PX', ARGV[3])
  redis.call('SET', ARGV[4] .. key, ARGV[2], 'PX', ARGV[3])
end
return key`

func (s *session) createSequential(ctx context.Context, prefix, value []byte, owner string) (string, error) {
	text, _ := s.versioned(value)
	keys := []string{string(prefix), s.store.counters + string(prefix)}
	key, err := s.eval(ctx, createSequential, keys, text, owner, s.ephemeral.milliseconds(), s.store.owners)
	if err != nil {
		return "", err
	}
	return key.ToString()
}

// CreateSequential creates a persistent sequential key.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.createSequential(ctx, prefix, value, "")
}

// CreateEphemeralSequential creates a sequential key that the session keeps alive.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	key, err := s.createSequential(ctx, prefix, value, s.ephemeral.id)
	if err == nil {
		s.ephemeral.keep(key)
	}
	return key, err
}
