package consul

import (
	"errors"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/enginetest"
)

// The test reaches one agent through two endpoints, and makes the first unresponsive.
func TestSessionFailsOverFromUnresponsiveEndpoint(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	// The timeouts also apply to the put and the renewal that must succeed on a busy machine.
	options := map[string]string{driver.OptionSessionTimeout: "10s"}
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Timeout: 5 * time.Second, Options: options}).Setup
	proxy, silence := enginetest.Proxy(t, setup.Endpoints[0])
	setup.Endpoints = []string{proxy, setup.Endpoints[0]}
	store, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	opened, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	s := opened.(*session)
	if err := s.CreateEphemeral(t.Context(), []byte("/mine"), nil); err != nil {
		t.Fatal(err)
	}
	events, err := s.Watch(t.Context(), []byte("/k/"))
	if err != nil {
		t.Fatal(err)
	}
	silence()
	expired := time.After(setup.Duration(driver.OptionSessionTimeout) + time.Second)
	if err := s.Put(t.Context(), []byte("/k/lost"), nil); !errors.Is(err, driver.ErrTimeout) {
		t.Fatalf("a put to the silent endpoint: %v", err)
	}
	if err := s.Put(t.Context(), []byte("/k/a"), nil); err != nil {
		t.Fatalf("the put after a timeout: %v", err)
	}
	select {
	case event := <-events:
		if event.Key != "/k/a" {
			t.Errorf("%+v", event)
		}
	case <-time.After(time.Minute):
		t.Fatal("the watch did not fail over from the unresponsive endpoint")
	}
	<-expired
	if _, err := s.Get(t.Context(), []byte("/mine")); err != nil {
		t.Errorf("the ephemeral key after the session timeout: %v", err)
	}
}
