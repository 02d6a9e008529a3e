package redis

import (
	"sync/atomic"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestARefusedConnectionIsReported(t *testing.T) {
	t.Parallel()
	opened, err := Driver().Open(t.Context(), external(t, "", deploy(t, 1, "maxclients 10").Endpoints()...))
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	var refused atomic.Bool
	opened.(driver.Notifier).Notify(func(i driver.Incident) {
		if i.Kind == driver.SessionRefused && i.Detail == "maxclients" {
			refused.Store(true)
		}
	})
	for number := range 10 {
		session, err := opened.Session(t.Context(), number)
		if refused.Load() != (err != nil) {
			t.Fatalf("session %d: refused is %t, and the error %v", number, refused.Load(), err)
		}
		if err != nil {
			return
		}
		defer session.Close()
	}
	t.Error("no session was refused")
}
