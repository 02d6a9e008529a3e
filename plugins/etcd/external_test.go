package etcd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

// asExternal returns a setup that treats a deployed cluster as an external one.
func asExternal(t *testing.T, deployed *drivertest.Deployment, options map[string]string) driver.Setup {
	t.Helper()
	setup := deployed.Setup
	setup.External = true
	filled, err := driver.FillOptions(name, Driver().Info().Options, options)
	if err != nil {
		t.Fatal(err)
	}
	setup.Options = filled
	return setup
}

// checkDurability checks the durability reported for an external cluster, and the note
// that explains it.
func checkDurability(t *testing.T, setup driver.Setup, want driver.Durability, note string) {
	t.Helper()
	setup.Reads = driver.Linearizable
	g, err := Driver().Guarantees(t.Context(), setup)
	if err != nil || g.Durability != want || len(g.Notes) > 1 || !strings.Contains(strings.Join(g.Notes, ""), note) || len(g.Notes) == 1 && note == "" {
		t.Errorf("%+v, %v; want %s, %q", g, err, want, note)
	}
}

func TestTLS(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	deployed := drivertest.Deploy(t, etcdtest.TLS(Driver(), files), driver.Setup{})
	if leader, err := deployed.Leader(t.Context()); err != nil || leader != "node-1" {
		t.Errorf("leader = %q, %v; want node-1", leader, err)
	}
	with := func(ca, certificate, key string) map[string]string {
		return map[string]string{"tls-ca": ca, "tls-cert": certificate, "tls-key": key, "session-timeout": "6s"}
	}
	t.Run("right", func(t *testing.T) {
		drivertest.Run(t, Driver(), asExternal(t, deployed, with(files.CA, files.Certificate, files.Key)), drivertest.EveryRequest...)
	})
	checkDurability(t, asExternal(t, deployed, with(files.CA, files.Certificate, files.Key)), driver.DurableFsync, "")
	for want, options := range map[string]map[string]string{
		"x509: certificate signed by unknown authority":               with(others.CA, files.Certificate, files.Key),
		"see the options etcd.tls-ca, etcd.tls-cert and etcd.tls-key": with(files.CA, others.Certificate, others.Key),
		"the server requires TLS: use https://":                       {},
	} {
		_, err := Driver().Open(t.Context(), asExternal(t, deployed, options))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestPasswords(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	deployed := drivertest.Deploy(t, withFlags("--bcrypt-cost=4"), driver.Setup{Timeout: time.Minute})
	etcdtest.RequirePassword(t, deployed.Endpoints(), nil, "right")
	file := filepath.Join(t.TempDir(), "credentials")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	options := map[string]string{"credentials": file, "session-timeout": "6s"}
	write("root:right\n")
	drivertest.Run(t, Driver(), asExternal(t, deployed, options), drivertest.EveryRequest...)
	checkDurability(t, asExternal(t, deployed, options), driver.DurableFsync, "")
	refused := func(want string, setup driver.Setup) {
		t.Helper()
		if _, err := Driver().Open(t.Context(), setup); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
	write("root:wrong")
	refused("the server rejected the user or password: see the option etcd.credentials", asExternal(t, deployed, options))
	refused("the server requires a user and password: see the option etcd.credentials", asExternal(t, deployed, nil))
	write("no colon")
	refused(file+" must contain user:password", asExternal(t, deployed, options))
}

func TestPasswordsInTheEnvironment(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	deployed := drivertest.Deploy(t, withFlags("--bcrypt-cost=4"), driver.Setup{})
	etcdtest.RequirePassword(t, deployed.Endpoints(), nil, "right")
	t.Setenv("BENCHCTL_ETCD_CREDENTIALS", "root:right")
	served, err := Driver().Open(t.Context(), asExternal(t, deployed, nil))
	if err != nil {
		t.Fatal(err)
	}
	opened, err := served.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	for _, err := range []error{
		opened.Create(t.Context(), []byte("/a/1"), nil),
		opened.(driver.EphemeralCreator).CreateEphemeral(t.Context(), []byte("/a/2"), nil),
		errOf(opened.(driver.SequentialCreator).CreateSequential(t.Context(), []byte("/a/n"), nil)),
		served.(driver.Cleaner).Clean(t.Context(), []byte("/a/")),
	} {
		if err != nil {
			t.Error(err)
		}
	}
	client, err := served.(*store).connect(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if all, err := client.Get(t.Context(), "\x00", clientv3.WithFromKey(), clientv3.WithKeysOnly()); err != nil || all.Count > 0 {
		t.Errorf("left: %v, %v", all, err)
	}
}

func errOf(_ string, err error) error { return err }

func TestUnreachable(t *testing.T) {
	t.Parallel()
	setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, External: true, Endpoints: []string{"127.0.0.1:1"}, Options: map[string]string{}}
	_, err := Driver().Open(t.Context(), setup)
	if err == nil || !strings.Contains(err.Error(), "no etcd server is ready at 127.0.0.1:1: ") || !strings.Contains(err.Error(), "connection refused") {
		t.Error(err)
	}
}
