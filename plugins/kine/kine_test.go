package kine

import (
	"errors"
	"os"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	goleak.VerifyTestMain(m)
}

func needPostgres(t *testing.T) {
	t.Helper()
	drivertest.Needs(t, Driver())
	testenv.Need(t, testenv.PostgreSQL, func() error {
		_, err := findPostgres(driver.Setup{})
		return err
	})
}

func fill(t *testing.T, options map[string]string) map[string]string {
	t.Helper()
	filled, err := driver.FillOptions(name, Driver().Info().Options, options)
	if err != nil {
		t.Fatal(err)
	}
	return filled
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
	// The requests are those of TestConformance. In these cases, one session could disturb another.
	drivertest.Run(t, Driver(), driver.Setup{Options: map[string]string{"connections": "1"}},
		"guarantees", "share", "isolation", "cancellation", "close-twice", "watch", "watch-ends", "await-many", "await-cancelled")
}

func TestConformanceOnPostgres(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	needPostgres(t)
	drivertest.Run(t, Driver(), driver.Setup{Options: map[string]string{optionBackend: backendPostgres}})
}

func TestExistingServer(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	cluster := drivertest.Deploy(t, Driver(), driver.Setup{})
	drivertest.CheckMetrics(t, Driver(), cluster)
	deployed := cluster.Setup
	external := deployed
	external.External, external.Endpoints = true, []string{"http://" + deployed.Endpoints[0]}
	for want, setup := range map[string]driver.Setup{" on SQLite": deployed, "kine, emulating etcd 3.": external} {
		opened, err := Driver().Open(t.Context(), setup)
		if err != nil {
			t.Fatal(err)
		}
		if version, err := opened.(driver.Versioner).Version(t.Context()); !strings.Contains(version, want) {
			t.Errorf("version %q, %v; want %q", version, err, want)
		}
		if err := opened.Close(); err != nil {
			t.Error(err)
		}
	}
}

// On an external server, compaction must not modify kube-apiserver's key or leave any key
// behind.
func TestCompactionOnExistingServer(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	setup := drivertest.Deploy(t, withEnv(retainOne), driver.Setup{}).Setup
	setup.External = true
	opened, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	var sessions [2]*session
	for i := range sessions {
		if sessions[i], err = opened.(*store).open(t.Context(), i); err != nil {
			t.Fatal(err)
		}
		defer sessions[i].Close()
	}
	prefix := []byte("/benchctl/1/")
	if err := sessions[0].Create(t.Context(), []byte("/benchctl/1/a"), nil); err != nil {
		t.Fatal(err)
	}
	for i, want := range []bool{false, false, true, false} {
		if got, err := sessions[i%2].CompactHistory(t.Context(), prefix); got != want || err != nil {
			t.Errorf("tick %d of session %d: %v, %v; want %v", i/2, i%2, got, err, want)
		}
	}
	if err := opened.(driver.Cleaner).Clean(t.Context(), prefix); err != nil {
		t.Fatal(err)
	}
	if left, err := sessions[0].List(t.Context(), []byte("/benchctl/")); len(left) > 0 || err != nil {
		t.Errorf("keys after cleanup: %v, %v", left, err)
	}
	if _, err := sessions[0].Get(t.Context(), []byte(kuberequest.CompactKey)); !errors.Is(err, driver.ErrNotFound) {
		t.Errorf("get %s: %v, want not found", kuberequest.CompactKey, err)
	}
}

func TestGuarantees(t *testing.T) {
	self, err := os.Executable() // stands in for the servers, which Guarantees does not run
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, backend, sync string
		setup               driver.Setup
		want                string
	}{
		{"sqlite", "sqlite", "true", driver.Setup{Nodes: 1}, "writes acknowledged after fsync on a majority, linearizable reads"},
		{"default is labelled", "sqlite", "true", driver.Setup{Nodes: 1}, "which kine does not do by default"},
		{"sqlite as shipped", "sqlite", "false", driver.Setup{Nodes: 1}, "writes acknowledged in memory of a majority, linearizable reads"},
		{"postgres", "postgres", "true", driver.Setup{Nodes: 1}, "after fsync"},
		{"asynchronous commit", "postgres", "false", driver.Setup{Nodes: 1}, "synced every 600ms"},
		{"three nodes", "sqlite", "true", driver.Setup{Nodes: 3}, "kine runs on 1 node, not 3"},
		{"existing", "sqlite", "true", driver.Setup{Nodes: 2, External: true, Endpoints: []string{"127.0.0.1:1", "unix://kine.sock"}}, "write durability not known"},
		{"database as endpoint", "sqlite", "true", driver.Setup{Nodes: 1, External: true, Endpoints: []string{"postgres://127.0.0.1:1"}}, "has the scheme postgres"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.setup.Options = fill(t, map[string]string{"binary": self, optionPostgres: self, optionBackend: c.backend, optionSync: c.sync})
			g, err := Driver().Guarantees(t.Context(), c.setup)
			got := g.String()
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("got %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestMissingServerHasInstallHint(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Driver().Guarantees(t.Context(), driver.Setup{Nodes: 1, Options: fill(t, nil)})
	if err == nil || !strings.Contains(err.Error(), "kine not found on PATH: install it from") {
		t.Errorf("got %v", err)
	}
}

// kine's defaults are 0.0.0.0:2379 for clients and :8080 for metrics.
func TestListensOnlyAtItsPlace(t *testing.T) {
	needPostgres(t)
	setup := driver.Setup{Nodes: 1, Secret: "secret", Options: fill(t, map[string]string{optionBackend: backendPostgres})}
	nodes, err := kine{}.Provision(t.Context(), setup, []driver.Place{{Ports: []int{20001, 20002, 20003}}})
	if err != nil {
		t.Fatal(err)
	}
	for want, command := range map[string][]string{
		"--listen-address 127.0.0.1:20001 --metrics-bind-address 127.0.0.1:20003 ": nodes[0].Command,
		"-address 127.0.0.1:20002 ": nodes[0].Helpers[0].Command,
	} {
		if got := strings.Join(command, " "); !strings.Contains(got, want) {
			t.Errorf("command %q lacks %q", got, want)
		}
	}
}

func TestOnlyHarmfulVariablesAreRefused(t *testing.T) {
	for variable, accepted := range map[string]bool{
		"KINE_VERSION=0.17": true, "KINE_METRICS_BIND_ADDRESS=0": true, "KINE_LISTEN_ADDRESS=0.0.0.0:2379": true, "KINE_ENDPOINT=": true,
		"KINE_LISTEN_ADDRESS=127.0.0.1:1": false, "KINE_ENDPOINT=sqlite://other.db": false, "KINE_SERVER_CERT_FILE=a.pem": false,
	} {
		key, value, _ := strings.Cut(variable, "=")
		err := serverFlags.CheckVariables(driver.Setup{Env: map[string]string{key: value}}, harmlessVariable)
		if (err == nil) != accepted {
			t.Errorf("%s: %v", variable, err)
		}
	}
}
