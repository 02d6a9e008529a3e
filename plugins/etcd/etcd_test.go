package etcd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary act as a server, like the plugin binary.
func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("google.golang.org/grpc/internal/grpcsync.(*CallbackSerializer).run"))
}

// hangThreshold is the duration above which an operation counts as hung. It exceeds the
// tests' timeouts even on a busy machine.
const hangThreshold = 20 * time.Second

// longLease sets a lease that does not expire on a busy machine.
var longLease = map[string]string{"session-timeout": "6s"}

// steady returns options with which a busy machine causes neither an election nor an
// expired lease, plus the given pairs of names and values.
func steady(more ...string) map[string]string {
	options := map[string]string{"election": "3s", "session-timeout": "6s"}
	for i := 0; i < len(more); i += 2 {
		options[more[i]] = more[i+1]
	}
	return options
}

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	for name, setup := range map[string]driver.Setup{
		"one node":                        {Options: longLease},
		"three nodes, shared connections": {Nodes: 3, Options: steady("connections", "2"), Reads: driver.Sequential},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if setup.Nodes > 1 {
				testenv.Slow(t)
			}
			drivertest.Run(t, Driver(), setup)
		})
	}
}

func TestConformanceOfAnotherVersion(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	binary := testenv.NeedProgram(t, testenv.Etcd, "etcd")
	drivertest.Run(t, Driver(), driver.Setup{Nodes: 3, Options: steady("binary", binary)})
}

func TestReportsServerVersion(t *testing.T) {
	t.Parallel()
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"sync": "false"}})
	checkDurability(t, asExternal(t, deployed, nil), driver.DurableMemory, "")
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	got, err := store.(driver.Versioner).Version(t.Context())
	if want := Driver().Info().StoreVersion; got != want || err != nil {
		t.Errorf("version %q, %v; want %q", got, err, want)
	}
}

// The two servers are too far apart to form one cluster, but each endpoint is asked on its own.
func TestReportsTheVersionOfEveryEndpoint(t *testing.T) {
	t.Parallel()
	binary := testenv.NeedProgram(t, testenv.Etcd, "etcd")
	installed := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"binary": binary}})
	bundled := drivertest.Deploy(t, Driver(), driver.Setup{})
	versionOf := func(endpoints ...string) string {
		setup := asExternal(t, bundled, nil)
		setup.Endpoints = endpoints
		s, err := newStore(setup)
		if err != nil {
			t.Fatal(err)
		}
		version, err := s.Version(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimPrefix(version, "etcd ")
	}
	a, b := installed.Endpoints()[0], bundled.Endpoints()[0]
	both := versionOf(a, b)
	if both != versionOf(b, a) || !strings.Contains(both, versionOf(a)) || !strings.Contains(both, versionOf(b)) {
		t.Errorf("%s and %s give %s, and %s in the other order", versionOf(a), versionOf(b), both, versionOf(b, a))
	}
}

func TestSessionSurvivesLeaderFailure(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: steady("session-timeout", "20s")})
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	incidents := make(chan driver.Incident, 100)
	store.(driver.Notifier).Notify(func(i driver.Incident) { incidents <- i })
	all := asExternal(t, deployed, nil)
	checkDurability(t, all, driver.DurableFsync, "")
	all.Endpoints, all.Nodes = all.Endpoints[:1], 1
	checkDurability(t, all, driver.NotKnown, " is not among the endpoints")
	leader, err := deployed.Leader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	sessions := make([]*session, 3)
	for i := range sessions {
		opened, err := store.Session(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		defer opened.Close()
		sessions[i] = opened.(*session)
		if err := sessions[i].CreateEphemeral(t.Context(), fmt.Appendf(nil, "/e/%d", i), nil); err != nil {
			t.Fatal(err)
		}
	}
	events, err := sessions[0].Watch(t.Context(), []byte("/w/"))
	if err != nil {
		t.Fatal(err)
	}
	if err := deployed.KillNode(t.Context(), leader); err != nil {
		t.Fatal(err)
	}
	deadline := time.Now().Add(time.Minute)
	for i, s := range sessions {
		for {
			err := s.Put(t.Context(), fmt.Appendf(nil, "/w/%d", i), nil)
			if err == nil {
				break
			}
			if class := driver.Classify(err); class != driver.Classify(driver.ErrUnavailable) && class != driver.Classify(driver.ErrTimeout) {
				t.Errorf("session %d: %v, %v", i, class, err)
			}
			if time.Now().After(deadline) {
				t.Fatalf("session %d: %v", i, err)
			}
		}
		if _, err := s.Get(t.Context(), fmt.Appendf(nil, "/e/%d", i)); err != nil {
			t.Errorf("session %d: get ephemeral key: %v", i, err)
		}
	}
	for range sessions {
		select {
		case e := <-events:
			if e.Missed != 0 {
				t.Errorf("%+v", e)
			}
		case <-time.After(time.Minute):
			t.Fatal("the watch did not resume")
		}
	}
	select {
	case i := <-incidents:
		if i.Kind != driver.SessionLost || !slices.Contains(deployed.Setup.Endpoints, i.Node) {
			t.Errorf("incident %+v", i)
		}
	case <-time.After(time.Minute):
		t.Error("no session reported a lost connection")
	}
}

func TestOperationsTimeOutWithoutMajority(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Timeout: time.Second})
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	opened, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	for _, name := range deployed.Names()[1:] {
		if err := deployed.KillNode(t.Context(), name); err != nil {
			t.Fatal(err)
		}
	}
	for range 3 {
		if err := opened.Create(t.Context(), []byte("/a"), nil); !errors.Is(err, driver.ErrTimeout) {
			t.Errorf("create without a majority: %v, want a timeout", err)
		}
	}
	if err := deployed.KillNode(t.Context(), deployed.Names()[0]); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if err := opened.Create(t.Context(), []byte("/a"), nil); err == nil {
			t.Error("create succeeded without a server")
		}
	}
}

func TestReportsExpiredLease(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Options: longLease})
	store, err := Driver().Open(t.Context(), deployed.Setup)
	if err != nil {
		t.Fatal(err)
	}
	incidents := make(chan driver.Incident, 10)
	store.(driver.Notifier).Notify(func(i driver.Incident) { incidents <- i })
	opened, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	s := opened.(*session)
	if err := s.CreateEphemeral(t.Context(), []byte("/e"), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := s.client.Revoke(t.Context(), s.lease.id); err != nil { // simulates expiry
		t.Fatal(err)
	}
	select {
	case i := <-incidents:
		if i.Kind != driver.SessionExpired {
			t.Errorf("%+v", i)
		}
	case <-time.After(time.Minute):
		t.Fatal("the lease expiry was not reported")
	}
	if err := s.CreateEphemeral(t.Context(), []byte("/e"), nil); err != nil {
		t.Errorf("with a new lease: %v", err)
	}
}

func TestRejectsInvalidSetups(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty.pem")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, setup := range map[string]driver.Setup{
		"etcd runs on 1, 3, 5 or 7 nodes":               {Nodes: 2},
		"not stale":                                     {Nodes: 1, Reads: driver.Stale},
		"etcd.election should be at most 50s":           {Nodes: 1, Options: map[string]string{"election": "1m"}},
		"unsupported scheme":                            {Nodes: 1, External: true, Endpoints: []string{"redis://127.0.0.1:1"}},
		"five times":                                    {Nodes: 1, Options: map[string]string{"election": "200ms"}},
		"etcd.quota should be at least 1":               {Nodes: 1, Options: map[string]string{"quota": "0"}},
		"the shortest lease that etcd grants":           {Nodes: 1, Options: map[string]string{"session-timeout": "1s"}},
		"apply only to existing clusters":               {Nodes: 1, Options: map[string]string{"tls-ca": "x"}},
		"credentials applies only to existing clusters": {Nodes: 1, Options: map[string]string{"credentials": "x"}},
		"read tls-ca: stat /nowhere":                    {Nodes: 1, External: true, Options: map[string]string{"tls-ca": "/nowhere"}},
		"tls-cert and tls-key must be set together":     {Nodes: 1, External: true, Options: map[string]string{"tls-cert": "/x"}},
		"read credentials: stat /nowhere":               {Nodes: 1, External: true, Options: map[string]string{"credentials": "/nowhere"}},
		"no PEM certificate found in ":                  {Nodes: 1, External: true, Options: map[string]string{"tls-ca": empty}},
		"etcd.binary: stat /nowhere/etcd: no such file or directory: give the path of the etcd server binary": {Nodes: 1, Options: map[string]string{"binary": "/nowhere/etcd"}},
		"is not an executable file":       {Nodes: 1, Options: map[string]string{"binary": t.TempDir()}},
		"/dev/null is not a regular file": {Nodes: 1, External: true, Options: map[string]string{"tls-ca": "/dev/null"}},
	} {
		filled, err := driver.FillOptions(name, Driver().Info().Options, setup.Options)
		if err != nil {
			t.Fatal(err)
		}
		setup.Options = filled
		if setup.Reads == "" {
			setup.Reads = driver.Linearizable
		}
		if _, err := Driver().Guarantees(t.Context(), setup); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	weaker := driver.Setup{Nodes: 1, Reads: driver.Linearizable, Options: map[string]string{"sync": "false", "heartbeat": "100ms", "election": "1s", "quota": "1", "session-timeout": "5s"}}
	if g, err := Driver().Guarantees(t.Context(), weaker); err != nil || g.Durability != driver.DurableMemory {
		t.Errorf("without sync: %+v, %v", g, err)
	}
}

func TestOneNodeOfAnOldVersionIsNotDurable(t *testing.T) {
	for printed, want := range map[string]driver.Guarantees{
		"etcd Version: 3.4.20": {Durability: driver.DurableMemory, Notes: []string{"etcd 3.4.20 with one node may acknowledge a write just before it is synced; 3.4.21 and 3.5.5 do not"}},
		"etcd Version: 3.5.4":  {Durability: driver.DurableMemory, Notes: []string{"etcd 3.5.4 with one node may acknowledge a write just before it is synced; 3.4.21 and 3.5.5 do not"}},
		"etcd Version: 3.4.21": {Durability: driver.DurableFsync},
		"etcd Version: 3.5.5":  {Durability: driver.DurableFsync},
		"etcd Version: 3.6.0":  {Durability: driver.DurableFsync},
		"Usage: etcd [flags]":  {Durability: driver.NotKnown, Notes: []string{"durability depends on the server version, which could not be determined: BINARY --version did not print an etcd version"}},
	} {
		binary := filepath.Join(t.TempDir(), "etcd")
		if err := os.WriteFile(binary, fmt.Appendf(nil, "#!/bin/sh\necho '%s'\n", printed), 0o700); err != nil { //nolint:gosec // the script must be executable
			t.Fatal(err)
		}
		options, err := driver.FillOptions(name, Driver().Info().Options, map[string]string{"binary": binary})
		if err != nil {
			t.Fatal(err)
		}
		for _, nodes := range []int{1, 3} {
			if nodes == 3 {
				want = driver.Guarantees{Durability: driver.DurableFsync}
			}
			g, err := Driver().Guarantees(t.Context(), driver.Setup{Nodes: nodes, Reads: driver.Linearizable, Options: options})
			notes := strings.ReplaceAll(strings.Join(g.Notes, "; "), binary, "BINARY")
			if err != nil || g.Durability != want.Durability || notes != strings.Join(want.Notes, "; ") {
				t.Errorf("%q on %d nodes: %+v, %v", printed, nodes, g, err)
			}
		}
	}
}
