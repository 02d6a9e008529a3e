package zookeeper

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestAwaitSurvivesFailover(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, Driver(), driver.Setup{Nodes: 3, Timeout: 2 * time.Second, Options: quick("session-timeout", "10s")})
	store := open(t, deployed.Setup)
	drivertest.OutlivesNode(t, store.must(t, 0), store.must(t, 1), func(ctx context.Context) error {
		return deployed.KillNode(ctx, deployed.Names()[0])
	})
}

// The test deletes and recreates a key while the waiting session is disconnected.
func TestAwaitSeesChangesWhileDisconnected(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, Driver(), driver.Setup{Options: quick("session-timeout", "10s")})
	store := open(t, deployed.Setup)
	waiter, other := store.must(t, 0), store.must(t, 1)
	if err := other.Create(t.Context(), []byte("/a"), nil); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- waiter.AwaitAbsent(ctx, []byte("/a")) }()
	for { // there is no signal that the wait has started, so repeat until it has
		for waiter.zk().State() != zk.StateHasSession {
			waiter.pause(ctx)
		}
		waiter.hosts.mu.Lock() // blocks reconnects
		waiter.abort(false)
		for waiter.zk().State() == zk.StateHasSession {
			waiter.pause(ctx)
		}
		err := errors.Join(other.Delete(ctx, []byte("/a")), other.Create(ctx, []byte("/a"), nil))
		waiter.hosts.mu.Unlock()
		if err != nil {
			t.Fatal(err)
		}
		select {
		case err := <-ended:
			if err != nil {
				t.Error(err)
			}
			return
		case <-time.After(2 * time.Second):
		}
	}
}

// The test aborts a queued operation, as the guard would.
func TestAwaitSurvivesQueueFlush(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, Driver(), driver.Setup{Options: quick()})
	store := open(t, deployed.Setup)
	waiter, other := store.must(t, 0), store.must(t, 1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- waiter.AwaitPresent(ctx, []byte("/a")) }()
	time.Sleep(300 * time.Millisecond)
	waiter.abort(true)
	time.Sleep(100 * time.Millisecond)
	waiter.dequeue() // as the operation does when it returns
	if err := other.Create(ctx, []byte("/a"), nil); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if err := waiter.Set(ctx, []byte("/a"), nil); err != nil {
		t.Error(err)
	}
}

// An abandoned session leaves only its znodes behind. TestMain checks for leaked
// goroutines.
func TestAbandonLeavesOnlyZnodes(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, Driver(), driver.Setup{Options: quick("session-timeout", "5s")})
	store := open(t, deployed.Setup)
	incidents := make(chan driver.Incident, 10)
	store.Notify(func(i driver.Incident) { incidents <- i })
	dying, observer := store.must(t, 0), store.must(t, 1)
	events, err := dying.Watch(t.Context(), []byte("/e/"))
	if err != nil {
		t.Fatal(err)
	}
	if err := dying.CreateEphemeral(t.Context(), []byte("/e/a"), nil); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(dying.Abandon(), dying.Abandon(), dying.Close()); err != nil {
		t.Fatal(err)
	}
	for range events { // abandoning the session closes the channel
	}
	_, stat, err := observer.zk().Get("/e/a")
	if err != nil || stat.EphemeralOwner != dying.zk().SessionID() {
		t.Errorf("znode of the abandoned session: %+v, %v; want it to exist with the same owner", stat, err)
	}
	if err := dying.Create(t.Context(), []byte("/e/b"), nil); err == nil {
		t.Error("a session that was abandoned still writes")
	}
	// Abandoning a disconnected session must stop it from reconnecting.
	later := store.must(t, 0)
	if err := deployed.KillNode(t.Context(), deployed.Names()[0]); err != nil {
		t.Fatal(err)
	}
	if err := later.Abandon(); err != nil {
		t.Fatal(err)
	}
	for len(incidents) > 0 {
		if i := <-incidents; i.Kind == driver.SessionExpired {
			t.Errorf("%+v", i)
		}
	}
}
