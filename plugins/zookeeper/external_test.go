package zookeeper

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/zookeeper/zookeepertest"
)

// asExternal returns a setup that treats a deployed ensemble as an external one.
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

func refused(t *testing.T, want string, setup driver.Setup) {
	t.Helper()
	if _, err := Driver().Open(t.Context(), setup); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
		t.Errorf("%v\nwant %s", err, want)
	}
}

// checkGuarantees checks the durability, read consistency and note reported for an
// external ensemble.
func checkGuarantees(t *testing.T, setup driver.Setup, durability driver.Durability, reads driver.Consistency, note string) {
	t.Helper()
	setup.Reads = driver.Linearizable
	g, err := Driver().Guarantees(t.Context(), setup)
	if err != nil || g.Durability != durability || g.Reads != reads || !strings.Contains(strings.Join(g.Notes, "; "), note) {
		t.Errorf("%+v, %v; want %s, %s reads, %q", g, err, durability, reads, note)
	}
}

func TestTLS(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	drivertest.Needs(t, Driver())
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	deployed := deploy(t, zookeepertest.TLS(Driver(), files), driver.Setup{Options: quick()})
	with := func(ca, certificate, key string) map[string]string {
		return quick("tls-ca", ca, "tls-cert", certificate, "tls-key", key)
	}
	t.Run("right", func(t *testing.T) {
		drivertest.Run(t, Driver(), asExternal(t, deployed, with(files.CA, files.Certificate, files.Key)), drivertest.EveryRequest...)
	})
	checkGuarantees(t, asExternal(t, deployed, with(files.CA, files.Certificate, files.Key)), driver.DurableFsync, driver.Linearizable, "")
	refused(t, "certificate signed by unknown authority", asExternal(t, deployed, with(others.CA, files.Certificate, files.Key)))
	refused(t, "zookeeper.tls-cert and zookeeper.tls-key", asExternal(t, deployed, with(files.CA, others.Certificate, others.Key)))
	refused(t, "zookeeper at "+deployed.Endpoints()[0]+": the server requires TLS: set the option zookeeper.tls-ca", asExternal(t, deployed, quick()))
}

func TestPasswords(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	deployed := deploy(t, Driver(), driver.Setup{Options: quick("sync", "false")})
	zookeepertest.RequirePassword(t, deployed.Endpoints(), nil, "bench", "right")
	file := filepath.Join(t.TempDir(), "credentials")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	options := quick("credentials", file)
	write("bench:right\n")
	drivertest.Run(t, Driver(), asExternal(t, deployed, options), drivertest.EveryRequest...)
	// A session that reconnects authenticates again.
	again := open(t, asExternal(t, deployed, options)).must(t, 0)
	again.abort(false)
	if err := again.Create(t.Context(), []byte("/benchctl/again"), nil); err != nil {
		t.Error(err)
	}
	checkGuarantees(t, asExternal(t, deployed, options), driver.DurableMemory, driver.Linearizable, "")
	write("bench:wrong\n")
	refused(t, "the password is wrong, or the user may not write below /benchctl: see the option zookeeper.credentials", asExternal(t, deployed, options))
	refused(t, "a user and password are required to write below /benchctl: see the option zookeeper.credentials", asExternal(t, deployed, quick()))
}

func TestUnreachable(t *testing.T) {
	t.Parallel()
	setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, External: true, Endpoints: []string{"127.0.0.1:1"}, Options: quick()}
	refused(t, "no ZooKeeper server is ready at 127.0.0.1:1: dial tcp 127.0.0.1:1: connect: connection refused", setup)
}

// The declared durability must reflect forceSync in JVM flags and in the environment, not
// only the "sync" option.
func TestDurabilityFollowsJVMFlags(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	for name, test := range map[string]struct {
		flags, env string
		want       driver.Durability
	}{
		"nowhere":                 {want: driver.DurableFsync},
		"by a flag":               {flags: "-Xss1m -Dzookeeper.forceSync=no", want: driver.DurableMemory},
		"by a variable":           {env: "-Dzookeeper.forceSync=no", want: driver.DurableMemory},
		"variable overrides flag": {flags: "-Dzookeeper.forceSync=no", env: "-Dzookeeper.forceSync=yes", want: driver.DurableFsync},
	} {
		setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, Env: map[string]string{"_JAVA_OPTIONS": test.env}}
		var err error
		if setup.Options, err = driver.FillOptions("zookeeper", Driver().Info().Options, map[string]string{"jvm-flags": test.flags}); err != nil {
			t.Fatal(err)
		}
		if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.Durability != test.want {
			t.Errorf("%s: %v, %v", name, g.Durability, err)
		}
	}
}

// The node directory's name must not appear in a Java properties file or class path.
func TestSpecialCharactersInNodeDirectory(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	for _, dirName := range []string{"größe", "a b", `q"uo'te`, "$HOME", `back\slash`, "co:lon", "日本", "*"} {
		t.Run(dirName, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), dirName)
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}
			deployed, err := conformance.Deploy(t.Context(), dir, Driver(), driver.Setup{Options: quick()}, nil, func(conformance.NodeEvent) {}, false)
			if err != nil {
				t.Fatal(err)
			}
			defer deployed.Close()
			opened := open(t, deployed.Setup).must(t, 0)
			if err := opened.Create(t.Context(), []byte("/a"), nil); err != nil {
				t.Fatal(err)
			}
			found := 0
			if err := filepath.WalkDir(dir, func(path string, _ os.DirEntry, err error) error {
				if strings.HasPrefix(filepath.Base(path), "log.") {
					found++
				}
				return err
			}); err != nil || found != 1 {
				t.Errorf("found %d transaction logs in %s, want 1: %v", found, dir, err)
			}
		})
	}
}

// By default a server allows only the srvr command, so the driver must fall back to the
// admin server.
func TestFallsBackToAdminServer(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			word := make([]byte, 4)
			_, _ = io.ReadFull(conn, word)
			fmt.Fprintf(conn, "%s is not executed because it is not in the whitelist.\n", word)
			conn.Close()
		}
	}()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	responses := map[string]string{}
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, responses[r.URL.Path]) }))
	defer admin.Close()
	s, err := newStore(driver.Setup{Endpoints: []string{listener.Addr().String()}})
	if err != nil {
		t.Fatal(err)
	}
	s.adminPort = admin.Listener.Addr().(*net.TCPAddr).Port
	const wrote = `{"server_state": "standalone", "cnt_sync_processor_queue_flush_time_ms": 2100000, "cnt_fsynctime": `
	for _, c := range []struct{ configuration, monitor, want string }{
		{`{"client_port": ` + port + `}`, wrote + `2100000}`, "fsync"},
		{`{"client_port": -1, "secure_client_port": ` + port + `}`, wrote + `0}`, "memory"},
		{`{"client_port": 1}`, wrote + `1}`, "the admin port belongs to another server"},
		{`{"client_port": ` + port + `}`, `{"packets_sent": 1}`, "the server publishes no transaction log metrics"},
		{`<html>`, ``, "not a ZooKeeper admin server"},
	} {
		responses["/commands/configuration"], responses["/commands/monitor"] = c.configuration, c.monitor
		durability, err := s.probeDurability(t.Context())
		if got := fmt.Sprint(durability, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
