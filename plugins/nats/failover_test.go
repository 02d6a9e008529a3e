package nats

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/enginetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The test reaches one server through two endpoints, and makes the first unresponsive.
func TestSessionFailsOverFromUnresponsiveEndpoint(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"sync-interval": "2m"}}).Setup
	opened, _ := open(t, setup)
	proxy, silence := enginetest.Proxy(t, setup.Endpoints[0])
	var writer, watcher *session
	for _, s := range []**session{&writer, &watcher} {
		var err error
		if *s, err = opened.session([]string{proxy, setup.Endpoints[0]}, setup.Timeout); err != nil {
			t.Fatal(err)
		}
		defer (*s).Close()
	}
	events, err := watcher.Watch(t.Context(), []byte("/k/"))
	if err != nil {
		t.Fatal(err)
	}
	silence()
	if err := writer.Put(t.Context(), []byte("/k/lost"), nil); !errors.Is(err, driver.ErrTimeout) {
		t.Fatalf("a put to the silent endpoint: %v", err)
	}
	if err := writer.Put(t.Context(), []byte("/k/a"), nil); err != nil {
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
}

// By default, nats.go would let the operation wait for its full timeout.
func TestALostConnectionFailsTheOperationInFlight(t *testing.T) {
	t.Parallel()
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Timeout: time.Minute}).Setup
	_, s := open(t, setup)
	if _, err := s.conn.SubscribeSync("unanswered"); err != nil {
		t.Fatal(err)
	}
	err := s.do(t.Context(), func(ctx context.Context) error {
		lose := time.AfterFunc(driver.ReconnectPause, func() { s.link.unblock(true) })
		defer lose.Stop()
		_, err := s.conn.RequestWithContext(ctx, "unanswered", nil)
		return err
	})
	if !errors.Is(err, driver.ErrUnavailable) {
		t.Errorf("the operation in flight: %v", err)
	}
	if err := s.Put(t.Context(), []byte("/a"), nil); err != nil {
		t.Errorf("the next operation: %v", err)
	}
}
