package consul

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// counterOf returns the key that counts the sequential keys of a prefix. It is below the
// root, but outside every run's directory, so that no list or watch of a run shows it.
func (s *store) counterOf(prefix []byte) string {
	return s.setup.Root() + "/~sequences" + strings.TrimPrefix(string(prefix), s.setup.Root())
}

// CreateSequential numbers a key that lasts.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.number(ctx, prefix, func(key []byte) step { return set(key, value) })
}

// CreateEphemeralSequential numbers a key that vanishes with the session's lease.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	id, err := s.lease.hold(ctx)
	if err != nil {
		return "", err
	}
	return s.number(ctx, prefix, func(key []byte) step { return locked(key, value, id) })
}

// number numbers keys with the version of a counter beside them: key and counter are
// written in one transaction, on condition that nobody has counted since. Whoever loses
// reads the counter and tries again.
func (s *session) number(ctx context.Context, prefix []byte, write func(key []byte) step) (string, error) {
	counter := []byte(s.store.counterOf(prefix))
	var key []byte
	err := s.do(ctx, func(ctx context.Context) error {
		seen, known := s.numbered[string(prefix)]
		for {
			if !known {
				a, err := s.line.ask(ctx, http.MethodGet, "/v1/kv"+string(counter)+"?raw", nil)
				if err != nil {
					return err
				}
				if seen = 0; a.status == http.StatusOK {
					seen = a.index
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
			s.numbered[string(prefix)] = counted
			return err
		}
	})
	return string(key), err
}
