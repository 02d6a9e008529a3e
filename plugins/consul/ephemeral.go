package consul

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// lease is a session of Consul's, which ephemeral keys hang on. One of ours that has
// none needs no lease.
type lease struct {
	session *session

	mu   sync.Mutex
	id   string // empty: there is none
	kept sync.WaitGroup
}

// ttl is what Consul is asked for: it gives a session up after twice that time.
func ttl(setup driver.Setup) time.Duration { return setup.Duration(driver.OptionSessionTimeout) / 2 }

// CreateEphemeral creates a key that vanishes with the session's lease.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	id, err := s.lease.hold(ctx)
	if err != nil {
		return err
	}
	_, err = s.commit(ctx, step{Verb: "check-not-exists", Key: nameOf(key)}, locked(key, value, id))
	return err
}

// locked writes a key that a lease holds.
func locked(key, value []byte, lease string) step {
	write := set(key, value)
	write.Verb, write.Session = "lock", lease
	return write
}

// hold returns the lease, which it takes first if there is none.
func (l *lease) hold(ctx context.Context) (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id != "" {
		return l.id, nil
	}
	s := l.session
	// Without checks of nodes it outlives the agent that it was taken from.
	request := fmt.Appendf(nil, `{"TTL": %q, "Behavior": "delete", "LockDelay": "0s", "NodeChecks": []}`, ttl(s.store.setup))
	a, err := s.ask(ctx, http.MethodPut, "/v1/session/create", request)
	if err != nil {
		return "", err
	}
	var taken struct{ ID string }
	if err := json.Unmarshal(a.body, &taken); err != nil {
		return "", err
	}
	l.id = taken.ID
	signs := line{store: s.store, number: s.line.number}
	l.kept.Go(func() { l.keep(taken.ID, &signs) })
	return taken.ID, nil
}

// keep gives signs of life until the session ends, or the lease has expired. They have
// a connection of their own, so that an operation does not wait for them.
func (l *lease) keep(id string, signs *line) {
	s := l.session
	defer signs.close()
	every := ttl(s.store.setup) / 2
	next := time.NewTimer(every)
	defer next.Stop()
	for {
		select {
		case <-s.living.Done():
			return
		case <-next.C:
		}
		// A silent node must leave enough time to renew at another one.
		ctx, cancel := context.WithTimeout(s.living, every)
		a, err := signs.askUntil(ctx, http.MethodPut, "/v1/session/renew/"+id, nil)
		cancel()
		if err == nil {
			next.Reset(every)
		} else {
			next.Reset(driver.ReconnectPause)
		}
		if err == nil && a.status == http.StatusNotFound {
			l.mu.Lock()
			l.id = ""
			l.mu.Unlock()
			s.store.Tell(driver.SessionExpired, signs.host, "")
			return
		}
	}
}

// destroy gives the lease back, and with it its keys.
func (l *lease) destroy() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id == "" {
		return nil
	}
	_, err := l.session.ask(context.Background(), http.MethodPut, "/v1/session/destroy/"+l.id, nil)
	return err
}
