package consul

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// counterOf returns the counter key for the sequential keys of a prefix. The counter key
// is below the root but outside every run's directory, so a run's lists and watches never
// see it.
func (s *store) counterOf(prefix []byte) string {
	return s.setup.Root() + "/~sequences" + strings.TrimPrefix(string(prefix), s.setup.Root())
}

// CreateSequential creates a persistent sequential key.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.createSequential(ctx, prefix, func(key []byte) step { return set(key, value) })
}

// CreateEphemeralSequential creates a sequential key that is deleted when the session's
// lease ends.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	id, err := s.lease.acquire(ctx, prefix)
	if err != nil {
		return "", err
	}
	return s.createSequential(ctx, prefix, func(key []byte) step { return locked(key, value, id) })
}

// createSequential uses the version of a counter key as the sequence number. It writes the
// new key and the counter in one transaction, conditional on that version. On a conflict,
// it reads the counter and retries.
func (s *session) createSequential(ctx context.Context, prefix []byte, write func(key []byte) step) (string, error) {
	counter := []byte(s.store.counterOf(prefix))
	var key []byte
	err := s.do(ctx, func(ctx context.Context) error {
		seen, known := s.sequences[string(prefix)]
		for {
			if !known {
				r, err := s.connection.send(ctx, http.MethodGet, "/v1/kv"+string(counter)+"?raw", nil)
				if err != nil {
					return err
				}
				seen = 0
				if r.status == http.StatusOK {
					seen = r.index
				}
			}
			key = fmt.Appendf(key[:0], "%s%010d", prefix, seen)
			count := set(counter, nil)
			count.Verb, count.Index = "cas", seen
			counted, err := s.transact(ctx, count, write(key))
			if errors.Is(err, driver.ErrConflict) {
				known = false
				continue
			}
			s.sequences[string(prefix)] = counted
			return err
		}
	})
	return string(key), err
}
