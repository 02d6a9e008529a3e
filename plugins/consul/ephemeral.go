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

// lease is the Consul session that owns a driver session's ephemeral keys. It is created
// on first use.
type lease struct {
	session *session

	mu       sync.Mutex
	id       string // empty if no Consul session exists
	renewing sync.WaitGroup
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
	request := fmt.Appendf(nil, `{"Name": %q, "TTL": %q, "Behavior": "delete", "LockDelay": "0s", "NodeChecks": []}`, run, ttl(s.store.setup))
	a, err := s.send(ctx, http.MethodPut, "/v1/session/create", request)
	if err != nil {
		return "", err
	}
	var created struct{ ID string }
	if err := json.Unmarshal(a.body, &created); err != nil {
		return "", err
	}
	l.id = created.ID
	renewals := connection{store: s.store, number: s.connection.number}
	l.renewing.Go(func() { l.keep(created.ID, &renewals) })
	return created.ID, nil
}

// keep renews the lease until the session ends or the lease expires. Renewals use a
// separate connection, so that they do not delay operations.
func (l *lease) keep(id string, renewals *connection) {
	s := l.session
	defer renewals.close()
	every := ttl(s.store.setup) / 2
	next := time.NewTimer(every)
	defer next.Stop()
	for {
		select {
		case <-s.lifetime.Done():
			return
		case <-next.C:
		}
		// If a node does not respond, enough time must remain to renew on another node.
		ctx, cancel := context.WithTimeout(s.lifetime, every)
		a, err := renewals.sendContext(ctx, http.MethodPut, "/v1/session/renew/"+id, nil)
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
			s.store.Tell(driver.SessionExpired, renewals.host, "")
			return
		}
	}
}

// destroy destroys the lease, which deletes its keys.
func (l *lease) destroy() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id == "" {
		return nil
	}
	_, err := l.session.send(context.Background(), http.MethodPut, "/v1/session/destroy/"+l.id, nil)
	return err
}

const (
	// minTTL is Consul's default minimum session TTL, and maxTTL its fixed maximum.
	minTTL = 10 * time.Second
	maxTTL = 24 * time.Hour
)
