package redis

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary serve the simulated disks of the power-loss tests.
func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	drivertest.Needs(t, Driver())
	drivertest.Run(t, Driver(), driver.Setup{})
}

func TestConformanceWithSharedConnections(t *testing.T) {
	testenv.WithoutRace(t)
	testenv.Slow(t)
	t.Parallel()
	drivertest.Needs(t, Driver())
	// Only without stale reads does one shared connection carry both reads and writes.
	drivertest.Run(t, Driver(), driver.Setup{Options: map[string]string{"connections": "1"}},
		"consistency", "guarantees", "isolation", "cancellation", "close-twice")
	drivertest.Run(t, Driver(), driver.Setup{Nodes: 3, Reads: driver.Stale, Options: map[string]string{"connections": "2"}})
}

// open opens a store and one session, and closes them when the test ends.
func open(t *testing.T, setup driver.Setup) (*store, *session) {
	t.Helper()
	opened, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { opened.Close() })
	s, err := opened.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return opened.(*store), s.(*session)
}

// The test kills the primary after it has acknowledged writes. The writes must be on the
// replica, and on the primary after a restart.
func TestWritesSurvivePrimaryFailure(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	const keys = 50
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 2, Options: map[string]string{"wait": "all"}})
	store, s := open(t, deployed.Setup)
	incidents := make(chan driver.Incident, 10)
	store.Notify(func(i driver.Incident) { incidents <- i })
	for i := range keys {
		if err := s.Create(t.Context(), fmt.Appendf(nil, "/k/%d", i), []byte("1")); err != nil {
			t.Fatal(err)
		}
	}
	primary, err := deployed.Leader(t.Context())
	if err != nil || primary != deployed.Names()[0] {
		t.Fatalf("primary = %s, %v; want %s", primary, err, deployed.Names()[0])
	}
	if _, err := s.Watch(t.Context(), []byte("/k/")); err != nil { // enables keyspace notifications
		t.Fatal(err)
	}
	if err := deployed.KillNode(t.Context(), primary); err != nil {
		t.Fatal(err)
	}
	replica := admin(t, deployed.Endpoints()[1])
	if n, err := replica.Do(t.Context(), replica.B().Dbsize().Build()).AsInt64(); n != keys {
		t.Errorf("the replica has %d of %d keys: %v", n, keys, err)
	}
	if err := s.Put(t.Context(), []byte("/k/0"), nil); driver.Classify(err) != driver.Unavailable {
		t.Errorf("a write without a primary: %v", err)
	}
	if err := deployed.StartNode(t.Context(), primary); err != nil {
		t.Fatal(err)
	}
	var found []string
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if found, err = s.List(t.Context(), []byte("/k/")); err == nil {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
	if len(found) != keys {
		t.Errorf("the primary has %d of %d keys on its disk", len(found), keys)
	}
	events, err := s.Watch(t.Context(), []byte("/k/"))
	for ; driver.Classify(err) == driver.Unavailable; events, err = s.Watch(t.Context(), []byte("/k/")) {
		time.Sleep(20 * time.Millisecond)
	}
	if err := errors.Join(err, s.Put(t.Context(), []byte("/k/0"), nil)); err != nil {
		t.Fatal(err)
	}
	if e := <-events; e.Key != "/k/0" { // the restart disabled notifications, so the driver must enable them again
		t.Errorf("watch after the restart received %+v", e)
	}
	for _, want := range []driver.IncidentKind{driver.SessionLost, driver.SessionResumed} {
		if got := <-incidents; got.Kind != want || got.Node != deployed.Endpoints()[0] {
			t.Errorf("incident %+v, want %s", got, want)
		}
	}
}

// If an ephemeral key is deleted and another session creates the same key, the new key
// must neither expire nor be deleted when the first session closes.
func TestRecreatedKeyOutlivesEphemeralOwner(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	store, s := open(t, deployed.Setup)
	opened, err := store.Session(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	key := []byte("/a")
	for _, step := range []error{
		opened.(driver.EphemeralCreator).CreateEphemeral(t.Context(), key, nil),
		s.Delete(t.Context(), key),
		s.Create(t.Context(), key, nil),
		opened.Close(),
	} {
		if step != nil {
			t.Fatal(step)
		}
	}
	left, err := store.shared.Do(t.Context(), store.shared.B().Pttl().Key(string(key)).Build()).AsInt64()
	if err != nil || left != -1 { // -1 means no expiry
		t.Errorf("the key has %d ms left: %v", left, err)
	}
	// Clean must remove all keys, owner keys and counters.
	if _, err := s.CreateEphemeralSequential(t.Context(), []byte("/n/"), nil); err != nil {
		t.Error(err)
	}
	if err := store.Clean(t.Context(), []byte("/")); err != nil {
		t.Error(err)
	}
	if n, err := store.shared.Do(t.Context(), store.shared.B().Dbsize().Build()).AsInt64(); err != nil || n > 0 {
		t.Errorf("%d keys are left: %v", n, err)
	}
}

func TestReplicasServeStaleReads(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 2, Reads: driver.Stale, Options: map[string]string{"wait": "all"}})
	store, s := open(t, deployed.Setup)
	other, err := store.Session(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if err := s.Create(t.Context(), []byte("/a"), []byte("1")); err != nil {
		t.Fatal(err)
	}
	if value, err := other.Get(t.Context(), []byte("/a")); string(value) != "1" { // the write has waited for this replica
		t.Errorf("the replica has %q: %v", value, err)
	}
	if s.reader.address != deployed.Endpoints()[0] || other.(*session).reader.address != deployed.Endpoints()[1] {
		t.Error("sessions should read from the nodes in turn")
	}
	drivertest.CheckMetrics(t, Driver(), deployed)
}

func TestGuarantees(t *testing.T) {
	drivertest.Needs(t, Driver())
	type testCase struct {
		nodes   int
		options string
		want    string
	}
	for _, p := range []testCase{
		{1, "", "writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread"},
		{1, "appendfsync=everysec", "writes acknowledged in memory of a majority, synced every 1s, linearizable reads"},
		{1, "appendfsync=no", "writes acknowledged in memory of a majority, linearizable reads"},
		{3, "", "writes acknowledged after fsync on the primary, linearizable reads, 1 connection per thread; an acknowledged write is also in the memory of 1 of 2 replicas"},
		{3, "appendfsync=everysec", "writes acknowledged in memory of a majority, synced every 1s"},
		{3, "appendfsync=no,wait=all", "writes acknowledged in memory of all nodes"},
		{3, "appendfsync=no,wait=none", "writes acknowledged in memory of the primary"},
		{1, "session-timeout=10ms", "redis.session-timeout should be at least 1s"},
		{1, "binary=/nowhere/redis", "give the path of the redis server binary"},
	} {
		given := map[string]string{}
		for option := range strings.SplitSeq(p.options, ",") {
			if key, value, ok := strings.Cut(option, "="); ok {
				given[key] = value
			}
		}
		setup := driver.Setup{Nodes: p.nodes, Reads: driver.Linearizable}
		var err error
		if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, given); err != nil {
			t.Fatal(err)
		}
		g, err := Driver().Guarantees(t.Context(), setup)
		if err == nil && g.NoFailover != (p.nodes > 1) {
			t.Errorf("%d nodes: NoFailover is %v", p.nodes, g.NoFailover)
		}
		got := g.Of(setup).String()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, p.want) {
			t.Errorf("%d nodes, %s:\n%s\nwant %s", p.nodes, p.options, got, p.want)
		}
	}
}
