package redis

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// An idle session that then deletes its own key has not expired. A session whose keep-alive
// is blocked for longer than its timeout has.
func TestReportsOnlyRealSessionExpiry(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	const timeout = 2 * time.Second
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{driver.OptionSessionTimeout: timeout.String()}})
	store, s := open(t, deployed.Setup)
	expired := make(chan struct{}, 10)
	store.Notify(func(i driver.Incident) {
		if i.Kind == driver.SessionExpired {
			expired <- struct{}{}
		}
	})
	key := []byte("/a")
	create := func() {
		if err := s.CreateEphemeral(t.Context(), key, nil); err != nil {
			t.Fatal(err)
		}
	}
	for _, idle := range []time.Duration{timeout * 3 / 2, timeout / 2} {
		create()
		if err := s.Delete(t.Context(), key); err != nil {
			t.Fatal(err)
		}
		select {
		case <-expired:
			t.Fatal("a deleted key was reported as an expired session")
		case <-time.After(idle):
		}
	}
	create()
	if err := store.shared.Do(t.Context(), store.shared.B().ClientPause().Timeout(timeout.Milliseconds()*5/4).Write().Build()).Error(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-expired:
	case <-time.After(time.Minute):
		t.Error("the expiry was not reported")
	}
}
