package redis

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestSessionFailsOverFromPausedOrDemotedPrimary(t *testing.T) {
	t.Parallel()
	for _, connections := range []string{"0", "1"} {
		t.Run("connections="+connections, func(t *testing.T) { checkFailover(t, connections) })
	}
}

func checkFailover(t *testing.T, connections string) {
	t.Parallel()
	deployed := deploy(t, 2, "notify-keyspace-events "+events)
	endpoints, first := deployed.Endpoints(), deployed.Names()[0]
	setup := external(t, "", endpoints...)
	// The timeout also applies to the operations that must succeed on a busy machine.
	setup.Timeout, setup.Options["wait"], setup.Options["session-timeout"] = 4*time.Second, none, "1m"
	setup.Options[driver.OptionConnections] = connections
	store, s := open(t, setup)
	_, waiter := open(t, setup)
	setup.Reads = driver.Stale
	_, reader := open(t, setup)

	key, later := []byte(testRoot+"/1/a"), []byte(testRoot+"/1/b")
	if err := s.CreateEphemeral(t.Context(), key, nil); err != nil {
		t.Fatal(err)
	}
	old, successor := admin(t, endpoints[0]), admin(t, endpoints[1])
	call(t, old, "SET barrier 1")
	call(t, old, "WAIT 1 0")
	if err := deployed.PauseNode(first); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Watch(t.Context(), []byte(testRoot+"/1/")); !errors.Is(err, driver.ErrTimeout) {
		t.Errorf("a watch of the paused primary: %v", err)
	}
	waited := make(chan error, 1)
	go func() { waited <- waiter.AwaitPresent(t.Context(), later) }()
	for what, session := range map[string]*session{"linearizable": s, "stale": reader} {
		if _, err := session.Get(t.Context(), key); !errors.Is(err, driver.ErrTimeout) {
			t.Errorf("a %s read of the paused primary: %v", what, err)
		}
	}
	if _, err := reader.Get(t.Context(), key); err != nil {
		t.Errorf("the next stale read: %v", err)
	}
	call(t, successor, "REPLICAOF NO ONE")
	if err := errors.Join(s.Set(t.Context(), key, nil), s.Create(t.Context(), later, nil)); err != nil {
		t.Fatalf("the first writes after the failover: %v", err)
	}
	if err := <-waited; err != nil {
		t.Errorf("a wait across the failover: %v", err)
	}

	// The old primary takes over again, and the session's connection stays open.
	if err := deployed.ResumeNode(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	call(t, successor, "REPLICAOF "+strings.Replace(endpoints[0], ":", " ", 1))
	if err := s.Set(t.Context(), key, nil); !errors.Is(err, driver.ErrUnavailable) {
		t.Errorf("a write to the demoted primary: %v", err)
	}
	if err := s.Set(t.Context(), key, nil); err != nil || store.primary() != endpoints[0] {
		t.Errorf("the next write went to %s: %v", store.primary(), err)
	}
}

func TestWatchTimesOutDuringTheHandshake(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, 1, "")
	setup := deployed.Setup
	setup.Timeout = 4 * time.Second
	store, s := open(t, setup)
	if err := deployed.PauseNode(deployed.Names()[0]); err != nil {
		t.Fatal(err)
	}
	store.setup.Timeout = time.Minute // the handshake keeps the shorter timeout
	if _, err := s.Watch(t.Context(), []byte("/k/")); !errors.Is(err, driver.ErrTimeout) {
		t.Errorf("a watch of the paused server: %v", err)
	}
	if err := deployed.ResumeNode(t.Context(), deployed.Names()[0]); err != nil {
		t.Fatal(err)
	}
}

// The client library's pool has 1,024 connections by default.
func TestMoreWatchesThanTheDefaultPool(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	setup := deploy(t, 1, "").Setup
	setup.Timeout = time.Minute
	_, s := open(t, setup)
	watches := make([]<-chan driver.WatchEvent, 1100)
	for i := range watches {
		var err error
		if watches[i], err = s.Watch(t.Context(), []byte("/k/")); err != nil {
			t.Fatalf("watch %d: %v", i, err)
		}
	}
	if err := s.Create(t.Context(), []byte("/k/a"), []byte("v")); err != nil {
		t.Fatal(err)
	}
	for i, events := range watches {
		if e := <-events; e.Key != "/k/a" || string(e.Value) != "v" {
			t.Fatalf("watch %d received %+v", i, e)
		}
	}
}
