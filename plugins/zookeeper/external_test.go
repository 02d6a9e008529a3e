package zookeeper

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/conformance"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testenv"
	"github.com/benchctl/benchctl/plugins/zookeeper/zookeepertest"
)

// outside makes of a deployed ensemble one that was there before.
func outside(t *testing.T, deployed *drivertest.Deployment, options map[string]string) driver.Setup {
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

// promises fails unless of an ensemble that others have started is known what is
// wanted, and why if it is not known.
func promises(t *testing.T, setup driver.Setup, kept driver.Durability, reads driver.Consistency, note string) {
	t.Helper()
	setup.Reads = driver.Linearizable
	g, err := Driver().Guarantees(t.Context(), setup)
	if err != nil || g.Durability != kept || g.Reads != reads || !strings.Contains(strings.Join(g.Notes, "; "), note) {
		t.Errorf("%+v, %v; want %s, %s reads, %q", g, err, kept, reads, note)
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
		drivertest.Run(t, Driver(), outside(t, deployed, with(files.CA, files.Certificate, files.Key)), drivertest.EveryRequest...)
	})
	promises(t, outside(t, deployed, with(files.CA, files.Certificate, files.Key)), driver.DurableFsync, driver.Linearizable, "")
	refused(t, "certificate signed by unknown authority", outside(t, deployed, with(others.CA, files.Certificate, files.Key)))
	refused(t, "zookeeper.tls-cert and zookeeper.tls-key", outside(t, deployed, with(files.CA, others.Certificate, others.Key)))
	refused(t, "zookeeper at "+deployed.Endpoints()[0]+": it speaks TLS: set the option zookeeper.tls-ca", outside(t, deployed, quick()))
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
	drivertest.Run(t, Driver(), outside(t, deployed, options), drivertest.EveryRequest...)
	// A session that reconnects authenticates again.
	again := open(t, outside(t, deployed, options)).must(t, 0)
	again.breakOff(false)
	if err := again.Create(t.Context(), []byte("/benchctl/again"), nil); err != nil {
		t.Error(err)
	}
	promises(t, outside(t, deployed, options), driver.DurableMemory, driver.Linearizable, "")
	write("bench:wrong\n")
	refused(t, "it refuses the user or password, or lets this user write nothing below /benchctl: see the option zookeeper.credentials", outside(t, deployed, options))
	refused(t, "it needs a user and password to write below /benchctl: see the option zookeeper.credentials", outside(t, deployed, quick()))
}

func TestUnreachable(t *testing.T) {
	t.Parallel()
	setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, External: true, Endpoints: []string{"127.0.0.1:1"}, Options: quick()}
	refused(t, "no ZooKeeper server serves at 127.0.0.1:1: dial tcp 127.0.0.1:1: connect: connection refused", setup)
}

// A server that takes few connections of one address ends those beyond.
func TestMoreSessionsThanAServerTakes(t *testing.T) {
	t.Parallel()
	few := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for _, n := range nodes {
			n.Files["zoo.cfg"] = strings.Replace(n.Files["zoo.cfg"], "maxClientCnxns=0", "maxClientCnxns=3", 1)
		}
		return nodes, err
	}}
	deployed := deploy(t, few, driver.Setup{Options: quick()})
	store := open(t, outside(t, deployed, quick()))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for number := range 3 {
		store.must(t, number)
	}
	_, err := store.Session(ctx, 3)
	want := "it closes connections without an answer: it has probably reached its limit of connections from one address (maxClientCnxns, 60 by default; this is session 4)"
	if err == nil || err.Error() != want {
		t.Errorf("%v\nwant %s", err, want)
	}
}

// What a JVM is told elsewhere than by the option sync is no less true.
func TestServersThatAreToldNotToSync(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	for name, test := range map[string]struct {
		flags, env string
		want       driver.Durability
	}{
		"nowhere":       {want: driver.DurableFsync},
		"by a flag":     {flags: "-Xss1m -Dzookeeper.forceSync=no", want: driver.DurableMemory},
		"by a variable": {env: "-Dzookeeper.forceSync=no", want: driver.DurableMemory},
		"and to":        {flags: "-Dzookeeper.forceSync=no", env: "-Dzookeeper.forceSync=yes", want: driver.DurableFsync},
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

// The name of the folder must not reach a file or a class path of Java's.
func TestAFolderOfAnyName(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	for _, folder := range []string{"größe", "a b", `q"uo'te`, "$HOME", `back\slash`, "co:lon", "日本", "*"} {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), folder)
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
				t.Errorf("%d logs of transactions in %s, %v", found, dir, err)
			}
		})
	}
}

// A server that answers no word but srvr, as servers are by default, is asked over HTTP.
func TestServersAreAskedOverHTTP(t *testing.T) {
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
	said := map[string]string{}
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, said[r.URL.Path]) }))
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
		{`{"client_port": 1}`, wrote + `1}`, "that is another server"},
		{`{"client_port": ` + port + `}`, `{"packets_sent": 1}`, "it publishes no metrics of its log"},
		{`<html>`, ``, "that is no ZooKeeper"},
	} {
		said["/commands/configuration"], said["/commands/monitor"] = c.configuration, c.monitor
		kept, err := s.whereKept(t.Context())
		if got := fmt.Sprint(kept, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
