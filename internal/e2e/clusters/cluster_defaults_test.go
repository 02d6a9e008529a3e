package clusters_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

func TestDefaultServersGetOneShortNotice(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		server               clitest.DefaultServer
		risk, review, stored string
	}{
		{clitest.DefaultEtcd, "does not free", "etcdctl defrag", ""},
		{clitest.DefaultKine, "can fill", "unused-disk=SIZE", "cluster-size-unknown"},
		{clitest.DefaultZooKeeper, "can kill", "jcmd PID", "storage-budget"},
		{clitest.DefaultConsul, "can take down", "unused-memory=SIZE", "storage-budget"},
		{clitest.DefaultNATS, "can take down", "max_file_store=SIZE", "storage-budget"},
		{clitest.DefaultRedis, "can take down", "unused-memory=SIZE", "storage-budget"},
	} {
		t.Run(c.server.Info().Name, func(t *testing.T) {
			t.Parallel()
			cluster := c.server.Start(t)
			s := cluster.Exits(cmdenv.ExitDone, strings.Fields("run --repeat 2 --threads 1,2 --duration 50ms --warmup 10ms")...)
			said := s.Stderr.String()
			before, _, _ := strings.Cut(said, "run 1 of")
			clitest.ExpectMentions(t, before, c.risk, "--storage-limit")
			const healthNote = "[note: cluster-health-unknown]"
			said = strings.Replace(said, healthNote, "", 1)
			unknown := strings.Contains(before, healthNote)
			if unknown != (c.server.Info().Name == "kine") { // which hides its members
				t.Errorf("a note on the cluster's health: %t", unknown)
			}
			if strings.Count(said, "--storage-limit") != 1 || strings.Contains(said, c.review) || strings.Contains(said, "[note:") {
				t.Errorf("want one short notice:\n%s", said)
			}
			if c.stored != "" {
				s.ExpectWarning(c.stored, true)
			}
			clitest.ExpectMentions(t, cluster.Exits(cmdenv.ExitDone, "run", "--dry-run").Stdout.String(), c.review)
		})
	}
}

// TestBystanderOnDefaultServers runs the bare command, and workloads that hold many connections,
// leases and watches. It then kills a run, and cleans up while another one is in progress.
func TestBystanderOnDefaultServers(t *testing.T) {
	t.Parallel()
	for _, server := range []clitest.DefaultServer{clitest.DefaultEtcd, clitest.DefaultKine, clitest.DefaultZooKeeper, clitest.DefaultConsul, clitest.DefaultNATS, clitest.DefaultRedis} {
		t.Run(server.Info().Name, func(t *testing.T) {
			t.Parallel()
			c := server.Start(t)
			other := c.Share()
			bare := c.Begin("run")
			bare.Ends("the bare command", cmdenv.ExitDone)
			expectResult(bare)
			t.Logf("%s%s", &bare.Stderr, &bare.Stdout)
			other.ExpectUndisturbed(t)

			for _, name := range []string{"watch-fanout", "lock", "session-churn", "ephemeral"} {
				s := c.Begin("run", name, "--threads", "20", "--duration", "200ms", "--warmup", "50ms")
				if s.Wait() != cmdenv.ExitUsage { // otherwise the store lacks an operation, or the connections
					expectComplete(s, 1)
				} else if s.Is("exists (select 1 from runs)") {
					t.Errorf("%s was refused only after it began:\n%s", name, &s.Stderr)
				}
			}
			other.ExpectUndisturbed(t)

			expectCleanAfterKill(c)
			other.ExpectUndisturbed(t)
		})
	}
}

func TestCleanKeepsKeysWithoutAHeartbeat(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultEtcd.Start(t)
	const directory = "/benchctl/2024-deadbeef"
	other := c.Share()
	_, err := clitest.BystanderEtcdClient(t, []string{c.Address}).Put(t.Context(), directory+"/key", "value")
	testenv.Must(t, err)
	for range 2 {
		clitest.ExpectMentions(t, c.Exits(cmdenv.ExitDone, "clean", "--remove").Stdout.String(), directory, string(client.LeftoverUnknown)+"\n")
	}
	for _, foreign := range []string{"/benchctl/theirs", "/benchctl", "/other", "/"} {
		c.Exits(cmdenv.ExitUsage, "clean", "--remove", foreign)
	}
	c.Exits(cmdenv.ExitDone, "clean", "--remove", directory)
	other.ExpectUndisturbed(t)
}

func TestBareCommandBehindNginx(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultEtcd.Start(t)
	other := c.Share()
	proxied := &clitest.OwnCluster{DefaultServer: clitest.DefaultEtcd, T: t, Address: behindNginx(t, c.Address), PID: c.PID}
	s := proxied.Exits(cmdenv.ExitDone, "run", "--duration", "4m", "--param", "size=1000") // no machine is slow enough for that to fit
	expectResult(s)
	s.ExpectWarning("phase-shortened", true)
	clitest.ExpectMentions(t, s.Stderr.String(), "shortened")
	s.Expect("select count(*) from runs where warnings like '%shortened%counting error%'", "0")
	status, err := clitest.BystanderEtcdClient(t, []string{c.Address}).Status(t.Context(), c.Address)
	if testenv.Must(t, err); status.DbSize > 4<<20 {
		t.Errorf("the database has %d bytes, with a budget of 4 MiB", status.DbSize)
	}
	other.ExpectUndisturbed(t)
}

// fillZooKeeper writes other clients' data in small znodes.
func fillZooKeeper(t *testing.T, address string, megabytes int) {
	c, _, err := zk.Connect([]string{address}, time.Minute, zk.WithLogger(clitest.SilentLogger{}))
	testenv.Must(t, err)
	defer c.Close()
	for i := range megabytes * 20 {
		_, err := c.Create(fmt.Sprint("/data", i), make([]byte, 50_000), 0, zk.WorldACL(zk.PermAll))
		testenv.Must(t, err)
	}
	for range 501 { // the server keeps copies of the latest writes
		_, err := c.Set("/data0", nil, -1)
		testenv.Must(t, err)
	}
}

func TestAdviceIsSafeOnASmallZooKeeper(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultZooKeeper.Start(t)
	other := c.Share()
	expectRejected(c, "live-clients --param clients=100", "maxClientCnxns", "--connection-limit N")
	expectRejected(c, "live-clients --param clients=100 --connection-limit 60", "connections")
	expectResult(c.Exits(cmdenv.ExitDone, strings.Fields("run live-clients --param clients=30 --threads 2"+briefly)...))
	other.ExpectUndisturbed(t)

	fillZooKeeper(t, c.Address, 98)
	expectRejected(c, "data-size", "--storage-limit heap=SIZE,used-heap=SIZE")
	expectRejected(c, "data-size --storage-limit heap=256m", "incomplete") // the user has forgotten the other data
	expectRejected(c, "data-size --storage-limit heap=256m,used-heap=100m,memory-limit=1g", "storage")
	s := c.Exits(cmdenv.ExitDone, strings.Fields("run read-write --storage-limit heap=256m,used-heap=100m --threads 4"+briefly)...)
	expectResult(s)
	s = c.Exits(cmdenv.ExitDone, strings.Fields("run --storage-limit 8MiB --threads 1"+briefly)...)
	s.ExpectWarning("storage-assumed-free", true)
	clitest.ExpectMentions(t, s.Stderr.String(), "must be free")
	other.Write("still there")
	if got := other.Next(); got != "still there" {
		t.Errorf("the watch delivered %q", got)
	}
}

func TestZooKeeperWithAThirdOfItsHeapInUse(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultZooKeeper.Start(t, "4lw.commands.whitelist=*")
	fillZooKeeper(t, c.Address, 82) // 31 % of the heap
	expectResult(c.Exits(cmdenv.ExitDone, strings.Fields("run"+briefly)...))
	expectRejected(c, "live-clients --param clients=100 --connection-limit 1000", "of 60 (maxClientCnxns)")

	const large = "data-size --param size=5MB --threads 4" + briefly
	expectRejected(c, large+" --free-space 20GiB --storage-limit heap=20GiB,memory-limit=40GiB", "-Xmx")
	testenv.Must(t, c.Greet())
}

func TestConsulKeepsConnectionsForOthers(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultConsul.Start(t)
	other := c.Share()
	expectRejected(c, "live-clients --param clients=150", "of 200 (http_max_conns_per_client)")
	// The clients' first renewal, after five seconds, opens their second connections.
	expectResult(c.Exits(cmdenv.ExitDone, strings.Fields("run live-clients --param clients=70 --param rate=10 --threads 2 --warmup 50ms --duration 6s")...))
	other.ExpectUndisturbed(t)

	// The consent to overload the cluster does not cover the other clients' connections.
	const search = "live-clients --param clients=150,300 --raise clients --param rate=10 --threads 2" + briefly
	expectRejected(c, search, "--allow overload")
	s := c.Begin(strings.Fields("run --allow overload " + search)...)
	if code := s.Wait(); code == cmdenv.ExitDone {
		t.Errorf("a search that measured nothing exits with 0:\n%s", &s.Stdout)
	}
	s.Expect("select count(*), (select count(*) from chunks) from runs", "1,0")
	clitest.ExpectMentions(t, s.Stderr.String(), "step was stopped", "of 200 (http_max_conns_per_client)")
	t.Logf("%s%s", &s.Stderr, &s.Stdout)
	other.ExpectUndisturbed(t)
}

func TestRepeatsThatCannotFitAreRefused(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultEtcd.Start(t, fmt.Sprint("--quota-backend-bytes=", 64<<20))
	other := c.Share()
	revision := func() int64 {
		reply, err := clitest.BystanderEtcdClient(t, []string{c.Address}).Get(t.Context(), "/", clientv3.WithCountOnly())
		testenv.Must(t, err)
		return reply.Header.Revision
	}
	before := revision()
	expectRejected(c, "kubernetes --param cluster=medium --repeat 6", "6 runs", "64.0 MiB")
	const small = "data-size --param size=5MB --threads 4" + briefly
	expectRejected(c, small+" --repeat 6", "6 runs")
	expectRejected(c, small+" --repeat 6 --free-space 1GiB", "64.0 MiB") // the published quota holds
	if after := revision(); after != before {
		t.Errorf("the revision went from %d to %d", before, after)
	}
	s := c.Exits(cmdenv.ExitDone, strings.Fields("run "+small)...)
	expectResult(s)
	clitest.ExpectMentions(t, s.Stderr.String(), "not allowed defragmentation", "not allowed snapshot")

	// A closed loop with a fault has no known volume, so only the guard bounds it.
	s = c.Exits(cmdenv.ExitFailed, strings.Fields("run read-write --param reads=0 --param size=50000 --param keys=4 --threads 2 --warmup 1ms --duration 4m --fault snapshot:any@3m --repeat 6")...)
	s.Expect("select count(*) from runs", "1")
	other.ExpectUndisturbed(t)
}

func TestLiveClientsWithPasswords(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // each login hashes the password within the operation timeout
	c := clitest.DefaultEtcd.Start(t)
	etcdtest.RequirePassword(t, []string{c.Address}, nil, "password")
	credentials := tempFile((&clitest.UsersEtcd{T: t}).T, "credentials", "root:password")
	s := c.Exits(cmdenv.ExitDone, strings.Fields("run live-clients --param clients=100 --threads 2 --option etcd.credentials="+credentials+briefly)...)
	expectResult(s)
	s.ExpectWarning("sessions-refused", false)
}

func TestZooKeeperThatRequiresSASL(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultZooKeeper.Start(t, "sessionRequireClientSASLAuth=true", "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
	message := c.Exits(cmdenv.ExitFailed, "run", "--dry-run").Stderr.String()
	clitest.ExpectMentions(t, message, "requires SASL", "does not support")
	// The digest scheme accepts any password, so advice to allow it would let everyone log in.
	for _, setting := range []string{"digest", "sessionRequireClientSASLAuth", "enforce.auth"} {
		if strings.Contains(message, setting) {
			t.Errorf("the advice names %s: %s", setting, message)
		}
	}
}

func TestAnotherStoreAtAUnixSocket(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "socket") // a test's directory can be too long for a socket
	testenv.Must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	socket := filepath.Join(dir, "s")
	clitest.DefaultRedis.Start(t, "--unixsocket", socket)
	s := clitest.Start(t, filepath.Join(dir, "a.db"), "run", "--dry-run", "--store", "etcd", "--endpoints", "unix://"+socket)
	s.Wait()
	clitest.ExpectMentions(t, s.Stderr.String(), "is redis, not etcd")
}
