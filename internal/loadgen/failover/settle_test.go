package failover

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestTheFailureWaitsUntilTheClientsHaveSettled(t *testing.T) {
	const connected = 700 * time.Millisecond
	for name, c := range map[string]struct {
		library       *plantedLibrary
		calmFrom      time.Duration
		fails         bool
		remedyIsWrong bool
	}{
		"no backlog":                  {library: &plantedLibrary{}},
		"a backlog":                   {library: &plantedLibrary{hangs: 3 * time.Second}, calmFrom: connected + 3*time.Second},
		"a backlog of the second":     {library: &plantedLibrary{remedy: "planted.hangs=4s"}, calmFrom: connected + 4*time.Second},
		"clients that never settle":   {library: &plantedLibrary{hangs: time.Hour, remedy: "planted.hangs=0s"}, fails: true},
		"a remedy that never settles": {library: &plantedLibrary{remedy: "planted.hangs=1h"}, remedyIsWrong: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				c.library.failed = began.Add(connected)
				l, err := OpenLibrary(t.Context(), c.library, driver.Setup{Timeout: 5 * time.Second}, LibraryRequest{})
				took := time.Since(began)
				l.Close()
				if (err != nil) != c.fails || c.library.open.Load() != 0 {
					t.Fatalf("%d clients are left open: %v", c.library.open.Load(), err)
				}
				if took < c.calmFrom+load.FailoverCalm || took > connected+LongestSettling {
					t.Errorf("the clients were ready after %v", took)
				}
				if err == nil && (l.remedyError != nil) != c.remedyIsWrong {
					t.Errorf("the remedy has the error %v", l.remedyError)
				}
			})
		})
	}
}

func TestARemedyIsNamedAfterItsOptions(t *testing.T) {
	for options, want := range map[string]string{
		"":                          "",
		"etcd.client-keepalive=10s": "keepalive",
		"etcd.client-keepalive=10s etcd.session-timeout=18s": "keepalive and session-timeout",
	} {
		got := NameRemedy(options)
		if got != want {
			t.Errorf("%q is named %q, want %q", options, got, want)
		}
	}
}
