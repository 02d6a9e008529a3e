package clusters_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	natsclient "github.com/nats-io/nats.go"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// hazardCluster runs commands on a cluster that the test has started.
type hazardCluster struct {
	*drivertest.Deployment
	t     *testing.T
	flags []string
}

func newHazardCluster(t *testing.T, store clitest.SharedStore) *hazardCluster {
	name := store.Info().Name
	c := &hazardCluster{deployShared(t, store), t, []string{"--store", name}}
	if name == "postgres" {
		c.flags = append(c.flags, "--option", "postgres.credentials="+c.file("login", "benchctl:"+c.Setup.Secret))
	}
	return c
}

func (c *hazardCluster) file(name, text string) string {
	path := filepath.Join(c.t.TempDir(), name)
	testenv.Must(c.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// workload returns a file with one short phase that has the given fields.
func (c *hazardCluster) workload(fields string) string {
	return c.file("w.yaml", "name: w\nversion: 1\nsummary: s\nsource: s\nkeys: {space: shared, count: 5}\nvalues: {size: 10}\n"+
		"phases: [{name: load, rate: 50, for: 200ms, "+fields+"}]\n")
}

func (c *hazardCluster) run(endpoints []string, args ...string) *clitest.Process {
	s := clitest.Start(c.t, filepath.Join(c.t.TempDir(), "a.db"),
		slices.Concat([]string{"run", "--threads", "1", "--endpoints", strings.Join(endpoints, ",")}, c.flags, args)...)
	s.Wait()
	return s
}

// expectRefusal checks that a command asked for the consent to an effect before it began.
func expectRefusal(s *clitest.Process, effect string) {
	s.T.Helper()
	if code := s.Cmd.ProcessState.ExitCode(); code != cmdenv.ExitUsage || !strings.Contains(s.Stderr.String(), "--allow "+effect) {
		s.T.Errorf("exit code %d, want a request for %s:\n%s", code, effect, &s.Stderr)
	}
	expectNoRun(s)
}

func TestDegradedClusterNeedsConsent(t *testing.T) {
	t.Parallel()
	three := func(options map[string]string) driver.Setup { return driver.Setup{Nodes: 3, Options: options} }
	for _, test := range []struct {
		store  clitest.SharedStore
		listed int // endpoints, which include the lost member's only if they are three
	}{
		{clitest.SharedStore{Driver: sharedEtcd.Driver, Setup: three(map[string]string{"sync": "false"})}, 1},
		{clitest.SharedStore{Driver: zookeeper.Driver(), Setup: three(map[string]string{"sync": "false", "jvm-flags": clitest.ForSeconds})}, 2},
		{clitest.SharedStore{Driver: consul.Driver(), Setup: three(nil)}, 1},
		{clitest.SharedStore{Driver: nats.Driver(), Setup: three(nil)}, 2},
		{clitest.SharedStore{Driver: postgres.Driver(), Setup: three(nil)}, 1},
		{clitest.SharedStore{Driver: redis.Driver(), Setup: three(nil)}, 3},
	} {
		name := test.store.Info().Name
		t.Run(name, func(t *testing.T) {
			c := newHazardCluster(t, test.store)
			all, reads := c.Endpoints(), c.workload("mix: {list: 1}")
			switch name {
			case "nats":
				createReplicatedStream(t, all[0])
			case "redis":
				c.flags = append(c.flags, "--option", "redis.wait=none")
			case "zookeeper": // only the leader knows the followers, so it must be among the listed endpoints
				all = c.leaderFirst()
				followers := c.run(all[1:], reads)
				expectRefusal(followers, "degraded-cluster")
				clitest.ExpectMentions(t, followers.Stderr.String(), "every member in --endpoints")
			}
			listed := all[:test.listed]
			for _, endpoints := range [][]string{all, listed} {
				healthy := c.run(endpoints, reads)
				expectComplete(healthy, 1)
				healthy.Expect("select count(*) from runs where warnings like '%lost a member%'", "0")
			}

			testenv.Must(t, c.KillNode(t.Context(), c.Names()[slices.Index(c.Endpoints(), all[2])]))
			for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Second) {
				if strings.Contains(c.run(listed, reads, "--dry-run").Stderr.String(), "--allow degraded-cluster") {
					break // the other members have noticed the loss
				}
			}
			expectRefusal(c.run(listed, reads), "degraded-cluster")
			allowed := c.run(listed, reads, "--allow", "degraded-cluster")
			expectComplete(allowed, 1)
			clitest.ExpectMentions(t, allowed.Stderr.String(), "cluster-degraded")
			if name == "etcd" || name == "nats" {
				expectRefusal(c.run(all, reads), "degraded-cluster")
				expectComplete(c.run(all, reads, "--allow", "degraded-cluster"), 1)
			}
		})
	}
}

func (c *hazardCluster) leaderFirst() []string {
	name, err := c.Leader(c.t.Context())
	testenv.Must(c.t, err)
	leader := slices.Index(c.Names(), name)
	return slices.Concat(c.Endpoints()[leader:], c.Endpoints()[:leader])
}

func createReplicatedStream(t *testing.T, endpoint string) {
	conn, err := natsclient.Connect(endpoint)
	testenv.Must(t, err)
	defer conn.Close()
	js, err := conn.JetStream(natsclient.MaxWait(time.Minute))
	testenv.Must(t, err)
	_, err = js.AddStream(&natsclient.StreamConfig{Name: "orders", Replicas: 3})
	testenv.Must(t, err)
}

func TestPostgresHazardsNeedConsent(t *testing.T) {
	t.Parallel()
	c := newHazardCluster(t, clitest.SharedStore{Driver: postgres.Driver(), Setup: driver.Setup{Options: map[string]string{"config.wal_level": "logical"}}})
	at := c.Endpoints()
	admin, err := pgx.Connect(t.Context(), "postgres://benchctl:"+c.Setup.Secret+"@"+at[0]+"/postgres?sslmode=disable")
	testenv.Must(t, err)
	defer admin.Close(t.Context())
	exec := func(sql string) {
		_, err := admin.Exec(t.Context(), sql)
		testenv.Must(t, err)
	}
	exec("CREATE DATABASE other")
	exec("CREATE ROLE bench LOGIN PASSWORD 'secret'; GRANT CREATE ON DATABASE postgres, other TO bench")
	c.flags = append(c.flags, "--option", "postgres.credentials="+c.file("login", "bench:secret"))
	reads, writes := c.workload("mix: {list: 1}"), c.workload("mix: {put: 1}")

	watches := c.workload("mix: {put: 1}, watchers: 1")
	expectRefusal(c.run(at, watches), "watches")
	expectComplete(c.run(at, watches, "--allow", "watches"), 1)
	sizing := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"),
		append([]string{"suite", "run", "sizing", "--require", "p99<1s", "--dry-run", "--endpoints", at[0]}, c.flags...)...)
	sizing.Wait()
	clitest.ExpectMentions(t, sizing.Stderr.String(), "membership=off", "--allow watches")

	for _, test := range []struct {
		setting               string
		logsReads, logsWrites bool
	}{
		{"log_statement = 'all'", true, true},
		{"log_statement = 'mod'", false, true},
		{"log_statement = 'ddl'", false, false},
		{"log_min_duration_statement = 0", true, true},
		{"log_min_duration_statement = '1s'", false, false},
		{"log_min_duration_sample = 0", true, true},
		{"log_transaction_sample_rate = 0.5", true, true},
		{"log_min_messages = debug2", true, true},
		{"log_duration = on", true, true},
	} {
		exec("ALTER ROLE bench IN DATABASE postgres RESET ALL; ALTER ROLE bench IN DATABASE postgres SET " + test.setting)
		for file, logged := range map[string]bool{reads: test.logsReads, writes: test.logsWrites} {
			if logged {
				expectRefusal(c.run(at, file), "statement-logging")
			} else {
				expectComplete(c.run(at, file), 1)
			}
		}
	}
	expectComplete(c.run(at, reads, "--allow", "statement-logging"), 1)
	expectComplete(c.run(at, writes, "--option", "postgres.database=other"), 1)
	exec("ALTER ROLE bench IN DATABASE postgres RESET ALL")

	exec("SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')")
	decodedRows := func() (rows int) {
		const query = "SELECT count(*) FROM pg_logical_slot_get_changes('cdc', null, null) WHERE data LIKE 'table %'"
		testenv.Must(t, admin.QueryRow(t.Context(), query).Scan(&rows))
		return rows
	}
	expectRefusal(c.run(at, writes), "logical-replication")
	expectComplete(c.run(at, reads), 1)
	expectComplete(c.run(at, writes, "--option", "postgres.database=other"), 1)
	args := append([]string{"plugin", "check", "postgres", "--case", "create", "--endpoints", at[0]}, c.flags[2:]...)
	check := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), args...)
	check.Wait()
	clitest.ExpectMentions(t, check.Stdout.String(), "--allow logical-replication")
	if rows := decodedRows(); rows > 0 {
		t.Errorf("the slot received %d rows without consent", rows)
	}
	expectComplete(c.run(at, writes, "--allow", "logical-replication"), 1)
	if decodedRows() == 0 {
		t.Error("the slot received no rows with consent")
	}
}
