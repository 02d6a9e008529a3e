package consul

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func openSession(t *testing.T, s *store) *session {
	t.Helper()
	opened := newSession(s, 0)
	t.Cleanup(func() { _ = opened.Close() })
	return opened
}

func mustLock(t *testing.T, s *session, prefix []byte) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), maxLockDelay/2)
	defer cancel()
	if _, err := s.Lock(ctx, prefix); err != nil {
		t.Fatal(err)
	}
}

func TestLocks(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	options := map[string]string{driver.OptionLockDelay: maxLockDelay.String()}
	s := openStore(t, drivertest.Deploy(t, Driver(), driver.Setup{Options: options}).Setup)
	invalidate := func(t *testing.T, l *lease) {
		if _, err := s.once(t.Context(), http.MethodPut, "/v1/session/destroy/"+l.id); err != nil {
			t.Fatal(err)
		}
	}

	t.Run("a lost holder starts the lock delay", func(t *testing.T) {
		holder, waiter, prefix := openSession(t, s), openSession(t, s), []byte("/delay/")
		mustLock(t, holder, prefix)
		invalidate(t, &holder.lockLease)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := waiter.Lock(ctx, prefix); driver.Classify(err) != driver.Timeout {
			t.Errorf("Lock during the delay: %v", err)
		}
		if err := holder.Unlock(t.Context(), prefix); !errors.Is(err, driver.ErrNotFound) {
			t.Errorf("Unlock of a lost lock: %v", err)
		}
		if _, err := holder.Lock(t.Context(), []byte("/other/")); !errors.Is(err, driver.ErrUnavailable) {
			t.Errorf("Lock with a lost Consul session: %v", err)
		}
		mustLock(t, holder, []byte("/other/"))
	})

	t.Run("a closed holder starts no delay", func(t *testing.T) {
		holder, prefix := openSession(t, s), []byte("/closed/")
		mustLock(t, holder, prefix)
		if err := errors.Join(holder.CreateEphemeral(t.Context(), []byte("/mine"), nil), holder.Close()); err != nil {
			t.Fatal(err)
		}
		next := openSession(t, s)
		mustLock(t, next, prefix)
		if err := next.CreateEphemeral(t.Context(), []byte("/mine"), nil); err != nil {
			t.Errorf("create the ephemeral key again: %v", err)
		}
	})

	t.Run("a late acquire has no effect", func(t *testing.T) {
		quitter, prefix := openSession(t, s), []byte("/late/")
		id, err := quitter.lockLease.acquire(t.Context(), prefix)
		if err != nil {
			t.Fatal(err)
		}
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := quitter.tryLock(cancelled, prefix, id); err == nil {
			t.Fatal("a cancelled request succeeded")
		}
		if err := quitter.Unlock(t.Context(), prefix); !errors.Is(err, driver.ErrNotFound) {
			t.Fatal(err)
		}
		if _, err := s.once(t.Context(), http.MethodPut, lockPath(prefix)+"acquire="+id); err == nil {
			t.Error("Consul accepted the late request")
		}
		mustLock(t, quitter, prefix)
	})
}

// fakeAgents returns a store whose endpoints have the given handlers. No request times out.
func fakeAgents(t *testing.T, handlers ...http.HandlerFunc) *store {
	setup := driver.Setup{Timeout: time.Hour, Options: map[string]string{driver.OptionSessionTimeout: "1h"}}
	for _, handler := range handlers {
		agent := httptest.NewServer(handler)
		t.Cleanup(agent.Close)
		setup.Endpoints = append(setup.Endpoints, strings.TrimPrefix(agent.URL, "http://"))
	}
	s, err := newStore(setup)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The lock is free at both reads, but a rival has held it in between.
func TestALostRaceIsNoLockDelay(t *testing.T) {
	var attempts atomic.Int64
	s := openSession(t, fakeAgents(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodGet:
			fmt.Fprintf(w, `[{"ModifyIndex": %d}]`, attempts.Load())
		case r.URL.Query().Has("acquire"):
			fmt.Fprint(w, attempts.Add(1) > 100) // with pauses, these take longer than mustLock waits
		default:
			fmt.Fprint(w, `{"ID": "a"}`)
		}
	}))
	mustLock(t, s, []byte("/a/"))
}
