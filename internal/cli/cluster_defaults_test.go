package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

// expectResult checks that every run is complete, and has measured each of its phases.
func (s *started) expectResult() {
	s.t.Helper()
	s.expect("select min(state = 'complete'), (select min(ops) > 0 from summaries where not warmup) from runs", "1,1")
}

func TestDefaultServersGetOneShortNotice(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		server               defaultServer
		risk, review, stored string
	}{
		{defaultEtcd, "does not free", "etcdctl defrag", ""},
		{defaultKine, "can fill", "unused-disk=SIZE", "cluster-size-unknown"},
		{defaultZooKeeper, "can kill", "jcmd PID", "storage-budget"},
		{defaultConsul, "can take down", "unused-memory=SIZE", "storage-budget"},
		{defaultNATS, "can take down", "max_file_store=SIZE", "storage-budget"},
		{defaultRedis, "can take down", "unused-memory=SIZE", "storage-budget"},
	} {
		t.Run(c.server.Info().Name, func(t *testing.T) {
			t.Parallel()
			cluster := c.server.start(t)
			s := cluster.exits(cmdenv.ExitDone, strings.Fields("run --repeat 2 --threads 1,2 --duration 50ms --warmup 10ms")...)
			said := s.stderr.String()
			before, _, _ := strings.Cut(said, "run 1 of")
			expectMentions(t, before, c.risk, "--storage-limit")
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
				s.expectWarning(c.stored, true)
			}
			expectMentions(t, cluster.exits(cmdenv.ExitDone, "run", "--dry-run").stdout.String(), c.review)
		})
	}
}

// TestBystanderOnDefaultServers runs the bare command, and workloads that hold many connections,
// leases and watches. It then kills a run, and cleans up while another one is in progress.
func TestBystanderOnDefaultServers(t *testing.T) {
	t.Parallel()
	for _, server := range []defaultServer{defaultEtcd, defaultKine, defaultZooKeeper, defaultConsul, defaultNATS, defaultRedis} {
		t.Run(server.Info().Name, func(t *testing.T) {
			t.Parallel()
			c := server.start(t)
			other := c.share()
			bare := c.begin("run")
			bare.ends("the bare command", cmdenv.ExitDone)
			bare.expectResult()
			t.Logf("%s%s", &bare.stderr, &bare.stdout)
			other.expectUndisturbed(t)

			for _, name := range []string{"watch-fanout", "lock", "session-churn", "ephemeral"} {
				s := c.begin("run", name, "--threads", "20", "--duration", "200ms", "--warmup", "50ms")
				if s.wait() != cmdenv.ExitUsage { // otherwise the store lacks an operation, or the connections
					expectComplete(s, 1)
				} else if s.is("exists (select 1 from runs)") {
					t.Errorf("%s was refused only after it began:\n%s", name, &s.stderr)
				}
			}
			other.expectUndisturbed(t)

			c.expectCleanAfterKill()
			other.expectUndisturbed(t)
		})
	}
}

func (c *ownCluster) expectCleanAfterKill() {
	t := c.t
	slow := filepath.Join(t.TempDir(), "slow.yaml")
	operation := "create"
	if c.Info().Name == "etcd" {
		operation = "create-leased" // the lease outlives the process
	}
	text := "{name: slow, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 10}, phases: [{name: load, mix: {%s: 1}, rate: 5, for: 4m}]}"
	testenv.Must(t, os.WriteFile(slow, fmt.Appendf(nil, text, operation), 0o600))
	dead := c.begin("run", slow, "--threads", "1")
	dead.measuring()
	testenv.Must(t, dead.cmd.Process.Kill())
	dead.wait()
	dead.noneLeft()
	expectMentions(t, c.exits(cmdenv.ExitDone, "run", "--dry-run").stderr.String(), "1 other run", "benchctl clean")

	live := start(t, dead.archive, "run", "--resume", "1")
	eventually(t, "the resumed run has samples", func() bool { return live.is("exists (select 1 from chunks where run_id = 2)") })
	var listed struct{ Runs []runcmd.CleanedRun }
	testenv.Must(t, json.Unmarshal(c.exits(cmdenv.ExitDone, "clean", "--remove", "--json").stdout.Bytes(), &listed))
	var got []string
	for _, run := range listed.Runs {
		got = append(got, fmt.Sprint(run.State, " ", run.Removed))
	}
	if diff := cmp.Diff([]string{"dead true", "live false"}, got); diff != "" {
		t.Fatalf("clean (-want +got):\n%s", diff)
	}
	expectMentions(t, c.exits(cmdenv.ExitDone, "clean", "--remove", listed.Runs[1].Prefix).stdout.String(), string(client.LeftoverLive)+"\n")
	testenv.Must(t, live.cmd.Process.Signal(os.Interrupt))
	live.ends("the live run", cmdenv.ExitInterrupted)
	expectMentions(t, live.stderr.String(), "benchctl clean")
	expectMentions(t, c.exits(cmdenv.ExitDone, "clean").stdout.String(), "No run")
}

func TestCleanKeepsKeysWithoutAHeartbeat(t *testing.T) {
	t.Parallel()
	c := defaultEtcd.start(t)
	const directory = "/benchctl/2024-deadbeef"
	other := c.share()
	_, err := bystanderEtcdClient(t, []string{c.address}).Put(t.Context(), directory+"/key", "value")
	testenv.Must(t, err)
	for range 2 {
		expectMentions(t, c.exits(cmdenv.ExitDone, "clean", "--remove").stdout.String(), directory, string(client.LeftoverUnknown)+"\n")
	}
	for _, foreign := range []string{"/benchctl/theirs", "/benchctl", "/other", "/"} {
		c.exits(cmdenv.ExitUsage, "clean", "--remove", foreign)
	}
	c.exits(cmdenv.ExitDone, "clean", "--remove", directory)
	other.expectUndisturbed(t)
}

func TestBareCommandBehindNginx(t *testing.T) {
	t.Parallel()
	c := defaultEtcd.start(t)
	other := c.share()
	proxied := &ownCluster{defaultEtcd, t, (&usersEtcd{t: t, members: []string{c.address}}).behindNginx(), c.pid}
	s := proxied.exits(cmdenv.ExitDone, "run", "--duration", "4m", "--param", "size=1000") // no machine is slow enough for that to fit
	s.expectResult()
	s.expectWarning("phase-shortened", true)
	expectMentions(t, s.stderr.String(), "shortened")
	s.expect("select count(*) from runs where warnings like '%shortened%counting error%'", "0")
	status, err := bystanderEtcdClient(t, []string{c.address}).Status(t.Context(), c.address)
	if testenv.Must(t, err); status.DbSize > 4<<20 {
		t.Errorf("the database has %d bytes, with a budget of 4 MiB", status.DbSize)
	}
	other.expectUndisturbed(t)
}

// fillZooKeeper writes other clients' data in small znodes.
func fillZooKeeper(t *testing.T, address string, megabytes int) {
	c, _, err := zk.Connect([]string{address}, time.Minute, zk.WithLogger(silentLogger{}))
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

const briefly = " --duration 200ms --warmup 50ms"

func TestAdviceIsSafeOnASmallZooKeeper(t *testing.T) {
	t.Parallel()
	c := defaultZooKeeper.start(t)
	other := c.share()
	c.refuses("live-clients --param clients=100", "maxClientCnxns", "--connection-limit N")
	c.refuses("live-clients --param clients=100 --connection-limit 60", "connections")
	c.exits(cmdenv.ExitDone, strings.Fields("run live-clients --param clients=30 --threads 2"+briefly)...).expectResult()
	other.expectUndisturbed(t)

	fillZooKeeper(t, c.address, 98)
	c.refuses("data-size", "--storage-limit heap=SIZE,used-heap=SIZE")
	c.refuses("data-size --storage-limit heap=256m", "incomplete") // the user has forgotten the other data
	c.refuses("data-size --storage-limit heap=256m,used-heap=100m,memory-limit=1g", "storage")
	s := c.exits(cmdenv.ExitDone, strings.Fields("run read-write --storage-limit heap=256m,used-heap=100m --threads 4"+briefly)...)
	s.expectResult()
	s = c.exits(cmdenv.ExitDone, strings.Fields("run --storage-limit 8MiB --threads 1"+briefly)...)
	s.expectWarning("storage-assumed-free", true)
	expectMentions(t, s.stderr.String(), "must be free")
	other.write("still there")
	if got := other.next(); got != "still there" {
		t.Errorf("the watch delivered %q", got)
	}
}

func TestZooKeeperWithAThirdOfItsHeapInUse(t *testing.T) {
	t.Parallel()
	c := defaultZooKeeper.start(t, "4lw.commands.whitelist=*")
	fillZooKeeper(t, c.address, 82) // 31 % of the heap
	c.exits(cmdenv.ExitDone, strings.Fields("run"+briefly)...).expectResult()
	c.refuses("live-clients --param clients=100 --connection-limit 1000", "of 60 (maxClientCnxns)")

	const large = "data-size --param size=5MB --threads 4" + briefly
	c.refuses(large+" --free-space 20GiB --storage-limit heap=20GiB,memory-limit=40GiB", "-Xmx")
	testenv.Must(t, c.greet())
}

func TestConsulKeepsConnectionsForOthers(t *testing.T) {
	t.Parallel()
	c := defaultConsul.start(t)
	other := c.share()
	c.refuses("live-clients --param clients=150", "of 200 (http_max_conns_per_client)")
	// The clients' first renewal, after five seconds, opens their second connections.
	c.exits(cmdenv.ExitDone, strings.Fields("run live-clients --param clients=70 --param rate=10 --threads 2 --warmup 50ms --duration 6s")...).expectResult()
	other.expectUndisturbed(t)

	// The consent to overload the cluster does not cover the other clients' connections.
	const search = "live-clients --param clients=150,300 --raise clients --param rate=10 --threads 2" + briefly
	c.refuses(search, "--allow overload")
	s := c.begin(strings.Fields("run --allow overload " + search)...)
	if code := s.wait(); code == cmdenv.ExitDone {
		t.Errorf("a search that measured nothing exits with 0:\n%s", &s.stdout)
	}
	s.expect("select count(*), (select count(*) from chunks) from runs", "1,0")
	expectMentions(t, s.stderr.String(), "step was stopped", "of 200 (http_max_conns_per_client)")
	t.Logf("%s%s", &s.stderr, &s.stdout)
	other.expectUndisturbed(t)
}

func TestRepeatsThatCannotFitAreRefused(t *testing.T) {
	t.Parallel()
	c := defaultEtcd.start(t, fmt.Sprint("--quota-backend-bytes=", 64<<20))
	other := c.share()
	revision := func() int64 {
		reply, err := bystanderEtcdClient(t, []string{c.address}).Get(t.Context(), "/", clientv3.WithCountOnly())
		testenv.Must(t, err)
		return reply.Header.Revision
	}
	before := revision()
	c.refuses("kubernetes --param cluster=medium --repeat 6", "6 runs", "64.0 MiB")
	const small = "data-size --param size=5MB --threads 4" + briefly
	c.refuses(small+" --repeat 6", "6 runs")
	c.refuses(small+" --repeat 6 --free-space 1GiB", "64.0 MiB") // the published quota holds
	if after := revision(); after != before {
		t.Errorf("the revision went from %d to %d", before, after)
	}
	s := c.exits(cmdenv.ExitDone, strings.Fields("run "+small)...)
	s.expectResult()
	expectMentions(t, s.stderr.String(), "not allowed defragmentation", "not allowed snapshot")

	// A closed loop with a fault has no known volume, so only the guard bounds it.
	s = c.exits(cmdenv.ExitFailed, strings.Fields("run read-write --param reads=0 --param size=50000 --param keys=4 --threads 2 --warmup 1ms --duration 4m --fault snapshot:any@3m --repeat 6")...)
	s.expect("select count(*) from runs", "1")
	other.expectUndisturbed(t)
}

func TestLiveClientsWithPasswords(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // each login hashes the password within the operation timeout
	c := defaultEtcd.start(t)
	etcdtest.RequirePassword(t, []string{c.address}, nil, "password")
	credentials := (&usersEtcd{t: t}).file("credentials", "root:password")
	s := c.exits(cmdenv.ExitDone, strings.Fields("run live-clients --param clients=100 --threads 2 --option etcd.credentials="+credentials+briefly)...)
	s.expectResult()
	s.expectWarning("sessions-refused", false)
}

func TestZooKeeperThatRequiresSASL(t *testing.T) {
	t.Parallel()
	c := defaultZooKeeper.start(t, "sessionRequireClientSASLAuth=true", "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
	message := c.exits(cmdenv.ExitFailed, "run", "--dry-run").stderr.String()
	expectMentions(t, message, "requires SASL", "does not support")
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
	defaultRedis.start(t, "--unixsocket", socket)
	s := start(t, filepath.Join(dir, "a.db"), "run", "--dry-run", "--store", "etcd", "--endpoints", "unix://"+socket)
	s.wait()
	expectMentions(t, s.stderr.String(), "is redis, not etcd")
}
