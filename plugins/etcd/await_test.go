package etcd

import (
	"context"
	"errors"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// openAll opens a store and the given number of sessions.
func openAll(t *testing.T, setup driver.Setup, sessions int) []*session {
	t.Helper()
	store, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	all := make([]*session, sessions)
	for i := range all {
		opened, err := store.Session(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { opened.Close() })
		all[i] = opened.(*session)
	}
	return all
}

func TestAwaitSurvivesFailover(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: steady()})
	all := openAll(t, deployed.Setup, 2)
	drivertest.OutlivesNode(t, all[0], all[1], func(ctx context.Context) error {
		return deployed.KillNode(ctx, deployed.Names()[0])
	})
}

// An abandoned session leaves only its lease behind. TestMain checks for leaked
// goroutines.
func TestAbandonLeavesOnlyTheLease(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"session-timeout": "5m"}})
	all := openAll(t, deployed.Setup, 2)
	dying, observer := all[0], all[1]
	incidents := make(chan driver.Incident, 10)
	dying.store.Notify(func(i driver.Incident) { incidents <- i })
	events, err := dying.Watch(t.Context(), []byte("/e/"))
	if err != nil {
		t.Fatal(err)
	}
	if err := dying.CreateEphemeral(t.Context(), []byte("/e/a"), nil); err != nil {
		t.Fatal(err)
	}
	id := dying.lease.id
	if err := errors.Join(dying.Abandon(), dying.Abandon(), dying.Close()); err != nil {
		t.Fatal(err)
	}
	for range events { // abandoning the session closes the channel
	}
	left, err := observer.client.TimeToLive(t.Context(), id, clientv3.WithAttachedKeys())
	if err != nil || left.TTL <= 0 || len(left.Keys) != 1 {
		t.Errorf("lease of the abandoned session: %+v, %v; want it alive with one key", left, err)
	}
	if err := dying.Create(t.Context(), []byte("/e/b"), nil); err == nil {
		t.Error("a session that was abandoned still writes")
	}
	if len(incidents) > 0 {
		t.Errorf("incident %+v", <-incidents)
	}
}
