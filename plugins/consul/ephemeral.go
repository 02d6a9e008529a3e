package consul

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// lease is a Consul session, which is created on first use.
type lease struct {
	session   *session
	behavior  string // what becomes of its keys when it ends: "delete" or "release"
	lockDelay time.Duration

	mu       sync.Mutex
	id       string // empty if no Consul session exists
	renewing sync.WaitGroup
	stop     context.CancelFunc // ends the renewals
}

// ttl returns the TTL to request. Consul expires a session after twice its TTL.
func ttl(setup driver.Setup) time.Duration { return setup.Duration(driver.OptionSessionTimeout) / 2 }

// CreateEphemeral creates a key that is deleted when the session's lease ends.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	id, err := s.lease.acquire(ctx, key)
	if err != nil {
		return err
	}
	_, err = s.commit(ctx, step{Verb: "check-not-exists", Key: nameOf(key)}, locked(key, value, id))
	return err
}

// locked returns a step that writes a key and attaches it to a lease.
func locked(key, value []byte, lease string) step {
	write := set(key, value)
	write.Verb, write.Session = "lock", lease
	return write
}

// acquire returns the lease ID, creating the lease first if there is none. A new lease is named
// after the run that the key belongs to, so that Clean can find it.
func (l *lease) acquire(ctx context.Context, key []byte) (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id != "" {
		return l.id, nil
	}
	s := l.session
	run, _ := s.store.setup.RunPrefix(string(key)) // empty on a deployed cluster
	// Without node checks, the Consul session outlives the agent that created it.
	request := fmt.Appendf(nil, `{"Name": %q, "TTL": %q, "Behavior": %q, "LockDelay": %q, "NodeChecks": []}`,
		run, ttl(s.store.setup), l.behavior, l.lockDelay)
	r, err := s.send(ctx, http.MethodPut, "/v1/session/create", request)
	if err != nil {
		return "", err
	}
	var created struct{ ID string }
	if err := json.Unmarshal(r.body, &created); err != nil {
		return "", err
	}
	l.id = created.ID
	var renewing context.Context
	renewing, l.stop = context.WithCancel(s.lifetime)
	l.renewing.Go(func() { l.keep(renewing, created.ID) })
	return created.ID, nil
}

// keep renews the lease until ctx ends. Renewals use a separate connection, so that they do not delay operations.
func (l *lease) keep(ctx context.Context, id string) {
	s := l.session
	every := ttl(s.store.setup) / 2
	contexts.Sleep(ctx, every)
	for ctx.Err() == nil {
		s.renewal.Lock()
		// If a node does not respond, enough time must remain to renew on another node.
		r, err := s.renewals.poll(ctx, every, http.MethodPut, "/v1/session/renew/"+id)
		host := s.renewals.host
		s.renewal.Unlock()
		switch {
		case err != nil:
			contexts.Sleep(ctx, driver.ReconnectPause)
		case r.status == http.StatusNotFound:
			l.expire(id, host)
			return
		default:
			contexts.Sleep(ctx, every)
		}
	}
}

// expire reports, once, that an agent no longer knows the Consul session.
func (l *lease) expire(id, host string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id == id {
		l.id = ""
		l.stop()
		l.session.store.Tell(driver.SessionExpired, host, "")
	}
}

// destroy ends the Consul session. The next use of the lease creates another.
func (l *lease) destroy(ctx context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id == "" {
		return nil
	}
	_, err := l.session.send(ctx, http.MethodPut, "/v1/session/destroy/"+l.id, nil)
	if err == nil {
		l.id = ""
		l.stop()
	}
	return err
}

const (
	// minTTL is Consul's default minimum session TTL, and maxTTL its fixed maximum.
	minTTL = 10 * time.Second
	maxTTL = 24 * time.Hour
)
