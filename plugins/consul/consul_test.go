package consul

import (
	"context"
	"errors"
	"fmt"
	"slices"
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

// shortSession makes sessions expire sooner than by default.
var shortSession = map[string]string{driver.OptionSessionTimeout: "4s"}

// steady keeps a leader in office on a busy machine. By default it steps down after a stall of 500 ms.
var steady = map[string]string{"raft-multiplier": "5"}

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	drivertest.Needs(t, Driver())
	drivertest.Run(t, Driver(), driver.Setup{Options: shortSession})
}

func TestConformanceOfStaleReads(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	drivertest.Needs(t, Driver())
	drivertest.Run(t, Driver(), driver.Setup{Nodes: 3, Reads: driver.Stale, Options: steady}, drivertest.EveryRead...)
}

// Sessions connected to the killed leader must fail over and keep their ephemeral keys and
// watches. No acknowledged write may be lost.
func TestSessionSurvivesLeaderFailure(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	const before, after = 20, 20
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: shortSession})
	opened, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	incidents := make(chan driver.Incident, 100)
	opened.(driver.Notifier).Notify(func(i driver.Incident) { incidents <- i })
	leader, err := deployed.Leader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	at := slices.Index(deployed.Names(), leader)
	first, err := opened.Session(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	s := first.(*session)
	events, err := s.Watch(t.Context(), []byte("/k/"))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.CreateEphemeral(t.Context(), []byte("/mine"), nil); err != nil {
		t.Fatal(err)
	}
	external := deployed.Setup
	external.External, external.Nodes, external.Endpoints = true, 1, external.Endpoints[at:at+1]
	for _, setup := range []driver.Setup{deployed.Setup, external} {
		if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.FailureDetection != "heartbeat timeout 1s" {
			t.Errorf("%+v: %v", g, err)
		}
	}
	for n := range before + after {
		if n == before {
			if err := deployed.KillNode(t.Context(), leader); err != nil {
				t.Fatal(err)
			}
		}
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(driver.ReconnectPause) {
			err := s.Create(t.Context(), fmt.Appendf(nil, "/k/%d", n), nil)
			if err == nil || n >= before && errors.Is(err, driver.ErrExists) { // an earlier attempt succeeded, but its reply was lost
				break
			}
			if n < before || time.Now().After(deadline) {
				t.Fatal(err)
			}
		}
	}
	keys, err := s.List(t.Context(), []byte("/k/"))
	if len(keys) != before+after {
		t.Errorf("found %d of %d keys: %v", len(keys), before+after, err)
	}
	for range keys {
		select {
		case <-events:
		case <-time.After(time.Minute):
			t.Fatal("the watch did not resume")
		}
	}
	time.Sleep(s.store.setup.Duration(driver.OptionSessionTimeout))
	if _, err := s.Get(t.Context(), []byte("/mine")); err != nil {
		t.Errorf("get ephemeral key after failover: %v", err)
	}
	if lost := <-incidents; lost.Kind != driver.SessionLost || lost.Node != deployed.Endpoints()[at] {
		t.Errorf("incident %+v, want the loss of %s", lost, leader)
	}
	if resumed := <-incidents; resumed.Kind != driver.SessionResumed || resumed.Node == deployed.Endpoints()[at] {
		t.Errorf("incident %+v, want the session to resume on another node", resumed)
	}
}

func TestAwaitSurvivesFailover(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3})
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	var sessions [2]driver.Session
	for i := range sessions {
		if sessions[i], err = store.Session(t.Context(), i); err != nil {
			t.Fatal(err)
		}
		defer sessions[i].Close()
	}
	drivertest.OutlivesNode(t, sessions[0].(driver.Awaiter), sessions[1], func(ctx context.Context) error {
		return deployed.KillNode(ctx, deployed.Names()[0])
	})
}

// By default, Consul accepts only 200 connections from one address.
func TestManySessions(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 250 {
		s, err := store.Session(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		if _, err := s.Get(t.Context(), []byte("/a")); !errors.Is(err, driver.ErrNotFound) {
			t.Fatalf("session %d: %v", i, err)
		}
	}
}

func TestServerMetrics(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	// Consul counts only the RPC requests that arrive over the network. A single server has none in its first
	// two seconds, whereas several servers exchange some before they are ready.
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: shortSession})
	drivertest.Run(t, Driver(), deployed.Setup, "create", "get", "put", "compare-and-set", "ephemeral-vanishes", "await") // some series appear on first use
	drivertest.CheckMetrics(t, Driver(), deployed, "snapshot_save", "snapshots", "sessions_expired")
}

func TestGuarantees(t *testing.T) {
	drivertest.Needs(t, Driver())
	for _, p := range []struct {
		nodes   int
		reads   driver.Consistency
		options map[string]string
		want    string
	}{
		{1, driver.Linearizable, nil, "writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread"},
		{3, driver.Sequential, nil, "sequential reads, 1 connection per thread; the leader serves reads without confirming its leadership"},
		{3, driver.Stale, nil, "writes acknowledged after fsync on a majority, stale reads"},
		{2, driver.Linearizable, nil, "consul runs on 1, 3, 5 or 7 nodes, not 2"},
		{1, driver.Linearizable, map[string]string{"session-timeout": "1s"}, "consul.session-timeout should be at least 2s and at most 48h0m0s"},
		{1, driver.Linearizable, map[string]string{"lock-delay": "61s"}, "consul.lock-delay"},
		{1, driver.Linearizable, map[string]string{"lock-delay": "-1s"}, "consul.lock-delay"},
		{1, driver.Linearizable, map[string]string{"raft-multiplier": "11"}, "consul.raft-multiplier should be at least 1 and at most 10"},
		{1, driver.Linearizable, map[string]string{"binary": "/nowhere/consul"}, "give the path of the consul server binary"},
	} {
		setup := driver.Setup{Nodes: p.nodes, Reads: p.reads}
		var err error
		if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, p.options); err != nil {
			t.Fatal(err)
		}
		g, err := Driver().Guarantees(t.Context(), setup)
		got := g.Of(setup).String()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, p.want) {
			t.Errorf("%d nodes, %s reads, %v:\n%s\nwant %s", p.nodes, p.reads, p.options, got, p.want)
		}
	}
}
