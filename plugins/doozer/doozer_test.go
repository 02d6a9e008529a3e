package doozer

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// needsServer skips a test if doozerd is not installed, as in CI: no distribution packages
// it. message_test.go tests the driver with recorded messages instead.
func needsServer(t *testing.T) {
	t.Helper()
	testenv.Need(t, testenv.Doozer, func() error {
		_, err := server(driver.Setup{})
		return err
	})
}

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	needsServer(t)
	drivertest.Run(t, Driver(), driver.Setup{})
}

func TestConformanceOfThree(t *testing.T) {
	testenv.WithoutRace(t)
	needsServer(t)
	drivertest.Run(t, Driver(), driver.Setup{Nodes: 3}, drivertest.EveryRead...)
}

// The test kills one of three servers. That server's sessions, waits and watches must
// resume on another server, which must have every acknowledged write.
func TestSessionSurvivesServerFailure(t *testing.T) {
	needsServer(t)
	const keys = 50
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3})
	opened, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	incidents := make(chan driver.Incident, 10)
	opened.(driver.Notifier).Notify(func(i driver.Incident) { incidents <- i })
	var sessions []*session
	for number := range 3 {
		s, err := opened.Session(t.Context(), number)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		sessions = append(sessions, s.(*session))
	}
	last := sessions[2]
	for i := range keys {
		if err := last.Create(t.Context(), fmt.Appendf(nil, "/k/%d", i), nil); err != nil {
			t.Fatal(err)
		}
	}
	watched, err := last.Watch(t.Context(), []byte("/w/"))
	if err != nil {
		t.Fatal(err)
	}
	drivertest.OutlivesNode(t, last, sessions[0], func(ctx context.Context) error { return deployed.KillNode(ctx, deployed.Names()[2]) })
	// The first request may fail because the connection was lost.
	_ = last.Sync(t.Context())
	if found, err := last.List(t.Context(), []byte("/k/")); len(found) != keys {
		t.Errorf("%d of %d keys are left: %v", len(found), keys, err)
	}
	if err := sessions[0].Create(t.Context(), []byte("/w/a"), []byte("1")); err != nil {
		t.Fatal(err)
	}
	if e := <-watched; e.Type != driver.Created || e.Key != "/w/a" || string(e.Value) != "1" {
		t.Errorf("watched: %+v", e)
	}
	for i, want := range []driver.IncidentKind{driver.SessionLost, driver.SessionResumed} {
		if got := <-incidents; got.Kind != want || (got.Node == deployed.Endpoints()[2]) != (i == 0) {
			t.Errorf("incident %+v, want %s", got, want)
		}
	}
}

func TestGuarantees(t *testing.T) {
	for nodes, want := range map[int]string{
		1: "writes acknowledged in memory of a majority, sequential reads, 1 connection per thread; set and delete each take two requests, a read and a write, and do not detect a concurrent delete between them",
		3: "; a server serves reads from its own replica, which may be stale",
	} {
		setup := driver.Setup{Nodes: nodes, Reads: driver.Linearizable, External: true}
		if g, err := Driver().Guarantees(t.Context(), setup); err != nil || !strings.HasSuffix(g.String(), want) {
			t.Errorf("%d nodes: %s, %v\nwant %s", nodes, g, err, want)
		}
	}
	t.Setenv("PATH", "")
	const missing = "doozerd not found on PATH: build it from source (no distribution packages it), or set its path with the option doozer.binary"
	if _, err := Driver().Guarantees(t.Context(), driver.Setup{Nodes: 1, Reads: driver.Linearizable}); err == nil || err.Error() != missing {
		t.Errorf("%v\nwant %s", err, missing)
	}
}
