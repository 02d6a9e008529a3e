package clusters_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// startOn runs benchctl with nodes on the given SSH servers.
func startOn(t *testing.T, servers []*sshtest.Server, args ...string) *clitest.Process {
	t.Helper()
	var names []string
	for _, s := range servers {
		names = append(names, "ssh:"+s.Name)
	}
	return clitest.StartIn(t, "", []string{"PATH=" + servers[0].Path}, filepath.Join(t.TempDir(), "a.db"), append(args, "--node-hosts", strings.Join(names, ","))...)
}

func TestNodesOnRemoteHosts(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t)
	servers := sshtest.Servers(t, 3)
	s := startOn(t, servers, "run", clitest.Creating(t), "--store", "etcd", "--nodes", "3", "--threads", "2", "--duration", "2500ms")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	for query, want := range map[string]string{
		"select state, setup ->> '$.node_hosts[2]' from runs":                                                                    "complete,ssh:n3",
		"select group_concat(substr(detail, instr(detail, 'on ')), ' / ' order by node) from events where kind = 'node-started'": "on n1 (127.0.0.2) / on n2 (127.0.0.3) / on n3 (127.0.0.4)",
		"select count(distinct node), sum(rss_bytes) > 0 from node_seconds where node <> 'client'":                               "3,1",
		"select group_concat(process || ' on ' || host, ' / ' order by process), min(environment ->> 'cores') > 0 from hosts":    "client on local / node-1 on ssh:n1 / node-2 on ssh:n2 / node-3 on ssh:n3,1",
		"select count(*), min(value) > 0 from hosts, json_each(round_trips_ns)":                                                  "9,1",
		"select count(sent_bytes) from node_seconds":                                                                             "0", // the hosts' network is shared, so traffic is not recorded
	} {
		if got := s.Ask(query); got != want {
			t.Errorf("%s:\n%s, want %s", query, got, want)
		}
	}
	s.Verify()
	s.NoneLeft()
	for _, server := range servers {
		if left := clitest.Remains(server.Temp); left != "" {
			t.Errorf("left on %s: %s", server.Name, left)
		}
	}
}

func TestThreadCountsShareARemoteCluster(t *testing.T) {
	t.Parallel()
	servers := sshtest.Servers(t, 1)
	s := startOn(t, servers, "run", "read-write", "--param", "reads=0", "--param", "keys=10", "--warmup", "100ms", "--duration", "1200ms",
		"--store", "etcd", "--nodes", "1", "--threads", "1,4", "--paired")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	for query, want := range map[string]string{
		"select count(*), count(distinct detail) from events where kind = 'node-started'":                                 "2,1",
		"select count(distinct run_id) from node_seconds where node = 'node-1' and cpu_seconds > 0":                       "2",
		"select count(distinct run_id) from hosts where host = 'ssh:n1'":                                                  "2",
		"select count(*), sum(value = ops) from server_phases join summaries using (run_id, phase) where metric = 'puts'": "2,2",
	} {
		if got := s.Ask(query); got != want {
			t.Errorf("%s:\n%s, want %s", query, got, want)
		}
	}
	s.Verify()
	s.NoneLeft()
	if left := clitest.Remains(servers[0].Temp); left != "" {
		t.Errorf("left on the host: %s", left)
	}
}

func TestRemoteHostsAreCleanedUpAfterKill(t *testing.T) {
	t.Parallel()
	servers := sshtest.Servers(t, 1)
	s := startOn(t, servers, "run", "--store", "etcd", "--nodes", "1", "--threads", "2", "--duration", "60s", "--warmup", "100ms")
	s.Measuring()
	if err := s.Cmd.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	s.Wait()
	s.NoneLeft()
	if left := clitest.Remains(servers[0].Temp); left != "" {
		t.Errorf("left on the host: %s", left)
	}
}

// TestLoadFromRemoteHosts runs load generators on two hosts and nodes on a third, and
// compares their writes with those of a single load generator.
func TestLoadFromRemoteHosts(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t)
	servers := sshtest.Servers(t, 3)
	workload := filepath.Join(t.TempDir(), "counted.yaml")
	clitest.WriteFile(t, workload, `name: counted
version: 1
summary: writes that are counted
source: this test
keys: {space: thread}
values: {size: 20}
phases:
  - {name: create, mix: {create: 1}, ops: 60}
  - {name: set, mix: {set: 1}, for: 1200ms}
`)
	s := startOn(t, servers[2:], "run", workload, "--store", "etcd", "--nodes", "1", "--threads", "5", "--hosts", "ssh:n1,ssh:n2")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	for query, want := range map[string]string{
		"select state, generators, guarantees like '%load from n1 at 127.0.0.2, n2 at 127.0.0.3: %' from runs":                                                             "complete,2,1",
		"select group_concat(process || ' on ' || host || ' ' || coalesce(threads, '-'), ' / ' order by process) from hosts":                                               "client on ssh:n1 2 / client-2 on ssh:n2 3 / node-1 on ssh:n3 -",
		"select count(*), count(distinct thread) from samples where phase = 'create'":                                                                                      "300,5",
		"select (select sum(ops + errors) from summaries) = (select count(*) from samples), (select min(result) || max(result) from verdicts)":                             "1,heldheld",
		"select group_concat(key, ' '), min(value ->> '$.pressure_ns') >= 0 from (select key, value from phases, json_each(phases.hosts) where name = 'set' order by key)": "ssh:n1 ssh:n2 ssh:n3,1",
		"select count(distinct node), min(rss_bytes) > 0 from node_seconds":                                                                                                "3,1",
	} {
		if got := s.Ask(query); got != want {
			t.Errorf("%s:\n%s, want %s", query, got, want)
		}
	}
	s.Verify()
	s.NoneLeft()
	for _, server := range servers {
		if left := clitest.Remains(server.Temp); left != "" {
			t.Errorf("left on %s: %s", server.Name, left)
		}
	}
}

// runsOn returns a process whose executable is on the given server, such as a load
// generator.
func runsOn(t *testing.T, server *sshtest.Server) int {
	t.Helper()
	found, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range found {
		if line, err := os.ReadFile(path); err == nil && strings.HasPrefix(string(line), server.Temp+"/benchctl-plugin") {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
			return pid
		}
	}
	t.Fatalf("no load generator runs on %s", server.Name)
	return 0
}

func TestRemoteLoadGeneratorIsLost(t *testing.T) {
	t.Parallel()
	servers := sshtest.Servers(t, 2)
	s := startOn(t, servers[:1], "run", "--store", "etcd", "--nodes", "1", "--threads", "4", "--hosts", "local,ssh:n2", "--duration", "60s", "--warmup", "100ms")
	s.Measuring()
	if err := syscall.Kill(runsOn(t, servers[1]), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	clitest.ExpectMentions(t, s.Stderr.String(), "client-2 on ssh:n2: plugin etcd exited", "(signal: killed)")
	if got := s.Ask("select state, (select sum(ops + errors) from summaries) = (select count(*) from samples), (select count(distinct thread) from samples) from runs"); got != "failed,1,4" {
		t.Errorf("archived: %s", got)
	}
	s.NoneLeft()
	for _, server := range servers {
		if left := clitest.Remains(server.Temp); left != "" {
			t.Errorf("left on %s: %s", server.Name, left)
		}
	}
}
