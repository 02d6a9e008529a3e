package zookeeper

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// openLimited opens an existing server that accepts the given number of connections per address.
func openLimited(t *testing.T, connections string) *store {
	t.Helper()
	deployed := deploy(t, Driver(), driver.Setup{Options: quick("config."+limitSetting, connections)})
	return open(t, asExternal(t, deployed, quick()))
}

// A server closes connections that exceed its limit per address.
func TestReportsConnectionLimit(t *testing.T) {
	t.Parallel()
	store := openLimited(t, "3")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for number := range 3 {
		store.must(t, number)
	}
	_, err := store.Session(ctx, 3)
	want := "the server closes connections without a response: it has probably reached its limit of connections per address (maxClientCnxns, 60 by default; this is session 4)"
	if err == nil || err.Error() != want {
		t.Errorf("%v\nwant %s", err, want)
	}
}

// A run whose sessions were all admitted still keeps other clients out if the server is full.
func TestReportsARefusedFourLetterCommand(t *testing.T) {
	t.Parallel()
	store := openLimited(t, "6")
	var refused atomic.Bool
	store.Notify(func(i driver.Incident) {
		if i.Kind == driver.SessionRefused && i.Detail == limitSetting {
			refused.Store(true)
		}
	})
	store.must(t, 0)
	_, err := store.Space(t.Context())
	testenv.Must(t, err)
	if refused.Load() {
		t.Fatal("a server with free connections was reported as full")
	}
	for number := 1; number < 6; number++ {
		store.must(t, number)
	}
	if _, err := store.Space(t.Context()); err == nil || !refused.Load() {
		t.Errorf("a full server gave the error %v, and was reported: %v", err, refused.Load())
	}
}
