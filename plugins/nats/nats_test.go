package nats

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary act as a server, like the plugin binary.
func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	drivertest.Run(t, Driver(), driver.Setup{Timeout: time.Minute}) // contended transactions take seconds on a busy machine
}

func TestConformanceWithSharedConnections(t *testing.T) {
	testenv.WithoutRace(t)
	testenv.Slow(t)
	t.Parallel()
	drivertest.Run(t, Driver(), driver.Setup{Nodes: 3, Timeout: time.Minute, Options: map[string]string{"connections": "2"}})
}

// The test kills the bucket's leader during writes, and checks that no acknowledged write
// is lost. It also checks that every server accepts writes as soon as Open returns.
func TestSessionSurvivesLeaderFailure(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	const sessions = 3
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3})
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	var opened [sessions]*session
	for i := range opened {
		s, err := store.Session(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		opened[i] = s.(*session)
		if err := opened[i].Put(t.Context(), fmt.Appendf(nil, "/first/%d", i), nil); err != nil {
			t.Errorf("the first write at %s: %v", deployed.Names()[i], err)
		}
	}
	events, err := opened[0].Watch(t.Context(), []byte("/k/"))
	if err != nil {
		t.Fatal(err)
	}
	leader, err := deployed.Leader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	acknowledged := map[string]bool{}
	killed := -1
	for n, deadline := 0, time.Now().Add(2*time.Minute); killed < 0 || n < killed+10*sessions; n++ {
		if n == 10*sessions {
			if err := deployed.KillNode(t.Context(), leader); err != nil {
				t.Fatal(err)
			}
			killed = n
		}
		key := fmt.Sprintf("/k/%d", n)
		for {
			err := opened[n%sessions].Create(t.Context(), []byte(key), []byte(key))
			if err == nil || killed >= 0 && driver.Classify(err) == driver.Exists { // an earlier attempt succeeded, but its response was lost
				acknowledged[key] = true
				break
			}
			if class := driver.Classify(err); killed < 0 || class != driver.Unavailable && class != driver.Timeout {
				t.Errorf("%s: %v", key, err)
			}
			if time.Now().After(deadline) {
				t.Fatalf("create %s: the cluster did not recover: %v", key, err)
			}
		}
	}
	keys, err := opened[0].List(t.Context(), []byte("/k/"))
	for deadline := time.Now().Add(time.Minute); err != nil && time.Now().Before(deadline); { // the list may be routed to the dead server
		keys, err = opened[0].List(t.Context(), []byte("/k/"))
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range keys {
		delete(acknowledged, key)
	}
	if len(acknowledged) > 0 {
		t.Errorf("acknowledged keys are missing: %v", acknowledged)
	}
	for range keys {
		select {
		case <-events:
		case <-time.After(time.Minute):
			t.Fatal("the watch did not resume")
		}
	}
	// Clean must remove all messages of keys and counters.
	eventually(t, func() error {
		_, err := opened[0].CreateSequential(t.Context(), []byte("/n/"), nil)
		return err
	})
	for _, prefix := range []string{"/first/", "/k/", "/n/"} {
		eventually(t, func() error { return store.(driver.Cleaner).Clean(t.Context(), []byte(prefix)) })
	}
	for _, name := range []string{stream, counters} {
		eventually(t, func() error {
			of, err := opened[0].js.Stream(t.Context(), name)
			if err == nil && of.CachedInfo().State.Msgs > 0 {
				t.Errorf("left in %s: %+v", name, of.CachedInfo().State)
			}
			if errors.Is(err, jetstream.ErrStreamNotFound) {
				return nil // Clean may delete an empty stream
			}
			return err
		})
	}
}

// eventually retries do for up to a minute, because a stream may have no leader for a
// while.
func eventually(t *testing.T, do func() error) {
	t.Helper()
	err := do()
	for deadline := time.Now().Add(time.Minute); err != nil && time.Now().Before(deadline); err = do() {
		time.Sleep(100 * time.Millisecond)
	}
	if err != nil {
		t.Error(err)
	}
}

func TestGuarantees(t *testing.T) {
	type testCase struct {
		of   driver.Setup
		want string
	}
	for _, p := range []testCase{
		{driver.Setup{Nodes: 1}, "writes acknowledged after fsync on a majority, linearizable reads"},
		{driver.Setup{Nodes: 1, Reads: driver.Stale}, "writes acknowledged after fsync on a majority, linearizable reads"},
		{driver.Setup{Nodes: 3}, "writes acknowledged after fsync on a majority, sequential reads"},
		{driver.Setup{Nodes: 3, Reads: driver.Stale}, "writes acknowledged after fsync on a majority, stale reads"},
		{driver.Setup{Nodes: 3, Options: map[string]string{"sync-interval": "2m"}}, "writes acknowledged in memory of a majority, synced every 2m, sequential reads"},
		{driver.Setup{Nodes: 2}, "nats runs on 1, 3 or 5 nodes, not 2"},
		{driver.Setup{Nodes: 7}, "a bucket has at most 5 replicas"},
		{driver.Setup{Nodes: 1, External: true, Endpoints: []string{"http://127.0.0.1:4222"}}, "has the scheme http"},
		{driver.Setup{Nodes: 1, Options: map[string]string{"sync-interval": "never"}}, `want "always" or a duration such as 2m`},
		{driver.Setup{Nodes: 1, Options: map[string]string{"binary": "/nowhere/nats-server"}}, "give the path of the nats server binary"},
		{driver.Setup{Nodes: 1, External: true, Endpoints: []string{"a"}}, "such as a:4222"},
	} {
		var err error
		if p.of.Options, err = driver.FillOptions(name, Driver().Info().Options, p.of.Options); err != nil {
			t.Fatal(err)
		}
		if p.of.Reads == "" {
			p.of.Reads = driver.Linearizable
		}
		g, err := Driver().Guarantees(t.Context(), p.of)
		got := g.Promise()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, p.want) {
			t.Errorf("%+v\n%s\nwant %s", p.of, got, p.want)
		}
	}
}

func TestKeysAndSubjects(t *testing.T) {
	for key, want := range map[string]string{
		"/benchctl/17/t3/00000042": "$KV.benchctl.benchctl.17.t3.00000042",
		"/a.b/..c_-/d.":            "$KV.benchctl.a/b.//c_-.d/",
	} {
		if got := subject([]byte(key)); got != want || keyOf(got) != key {
			t.Errorf("subject of %s = %s, which decodes to %s; want %s", key, got, keyOf(got), want)
		}
	}
}
