package consul

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
)

func TestConnectionsLeaveAnAgentTogether(t *testing.T) {
	polled := make(chan struct{})
	frozen := func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/kv/agent":
			fmt.Fprint(w, "first")
		case "/v1/kv/awaited":
			polled <- struct{}{}
			<-r.Context().Done()
		default:
			panic(http.ErrAbortHandler)
		}
	}
	healthy := func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/kv/awaited" {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, "second")
	}
	third := func(http.ResponseWriter, *http.Request) { t.Error("the session has skipped an agent") }
	s := openSession(t, fakeAgents(t, frozen, healthy, third))
	wantAgent := func(want string) {
		t.Helper()
		if got, err := s.Get(t.Context(), []byte("/agent")); string(got) != want {
			t.Fatalf("got %q and %v, want the %s agent", got, err, want)
		}
	}
	await := func(ctx context.Context) <-chan error {
		done := make(chan error, 1)
		go func() { done <- s.AwaitAbsent(ctx, []byte("/awaited")) }()
		<-polled
		return done
	}

	ctx, cancel := context.WithCancel(t.Context())
	done := await(ctx)
	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	wantAgent("first") // a cancelled wait is no failure of the agent

	done = await(t.Context())
	if _, err := s.renewals.send(t.Context(), http.MethodPut, "/v1/session/renew/a", nil); err == nil {
		t.Fatal("the renewal succeeded")
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	wantAgent("second")
}
