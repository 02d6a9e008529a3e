package clusters_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/plugins/raftembed"
)

// raftembedSubject runs each node as a separate process.
var raftembedSubject = clitest.Subject{
	Driver:  raftembed.Driver(),
	Options: map[string]string{"placement": "processes", "heartbeat": "500ms", "election": "500ms"},
	Node:    "benchctl-plugin-raftembed node",
}

// contending is a workload in which threads on all nodes read and write a few keys. First
// the leader is partitioned from its peers but not from its clients, and later one node is
// isolated completely. Most operations are reads, so a thread whose node cannot write
// keeps querying that node. All of those threads can be in a read during the election, so
// one more thread only writes, which makes a failed write certain.
const contending = `name: contending
version: 1
summary: Threads on all nodes read and change the same keys while the nodes are parted
source: this test
keys: {space: shared, count: 10}
values: {size: 20}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - name: mix
    for: 9s
    groups:
      - {name: mixed, threads: 6, mix: {get: 80, set: 10, read-modify-write: 10}, think: 5ms}
      - {name: writers, threads: 1, mix: {set: 1}, think: 20ms, keys: mixed, target: leader}
    faults:
      - {do: partition, to: leader, from: nodes, at: 500ms, for: 5s}
      - {do: partition, to: any, at: 7s, for: 1s}
  - name: healed
    ops: 30
    groups:
      - {name: mixed, mix: {get: 1, set: 1, read-modify-write: 1}, think: 5ms}
`

// readingFromLeader has the faults of [contending], and a thread that only reads from the first
// leader. That thread sees no failed write, so it never moves to another node.
const readingFromLeader = `name: reading-from-leader
version: 1
summary: One thread reads from the first leader while other threads change the keys
source: this test
keys: {space: shared, count: 10}
values: {size: 20}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - name: mix
    for: 9s
    groups:
      - {name: mixed, threads: 5, mix: {get: 80, set: 10, read-modify-write: 10}, think: 5ms}
      - {name: writers, threads: 1, mix: {set: 1}, think: 20ms, keys: mixed, target: leader}
      - {name: readers, threads: 1, mix: {get: 1}, think: 5ms, keys: mixed, target: leader}
    faults:
      - {do: partition, to: leader, from: nodes, at: 500ms, for: 5s}
      - {do: partition, to: any, at: 7s, for: 1s}
`

// contend runs a workload such as [contending] on three nodes and returns the exit code and the
// leader's log. The timeout must be long enough for the store to create its first keys.
func contend(t *testing.T, definition string, store clitest.Subject, timeout string, env ...string) (s *clitest.Process, code int, deposed string) {
	t.Helper()
	drivertest.Needs(t, store.Driver)
	dir := t.TempDir()
	file := filepath.Join(dir, "contending.yaml")
	if err := os.WriteFile(file, []byte(definition), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"run", file, "--store", store.Name(), "--nodes", "3", "--timeout", timeout, "--warmup", "0s", "--verify", "linearizable", "--data-dir", dir, "--keep-data"}
	clitest.NeedNamespaces(t)
	s = clitest.StartIn(t, "", env, filepath.Join(t.TempDir(), "a.db"), append(args, store.Flags(store.Options)...)...)
	code = s.Wait()
	logs, err := filepath.Glob(filepath.Join(dir, "*", s.Ask("select nodes ->> 0 from faults where fault = 0"), "node.log"))
	if err != nil || len(logs) != 1 {
		t.Fatalf("%v, %v:\n%s", logs, err, s.Stderr.String())
	}
	text, err := os.ReadFile(logs[0])
	if err != nil {
		t.Fatal(err)
	}
	s.Expect("select count(*), sum(undone_ns > injected_ns) from faults", "2,2")
	s.Expect("select count(*) > 0 from samples where status in ('timeout', 'unavailable') and op <> 'get'", "1")
	return s, code, string(text)
}

// TestLinearizabilityUnderPartition confirms the partition from the leader's log.
func TestLinearizabilityUnderPartition(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		store   clitest.Subject
		timeout string
		gaveUp  string // log message of a leader that steps down
		checked string // LIKE pattern of the verification message
	}{
		{clitest.EtcdSubject, "1s", "stepped down to follower since quorum is not active", "are linearizable"},
		{raftembedSubject, "1s", "failed to contact quorum of nodes, stepping down", "are linearizable"},
		{clitest.ZookeeperSubject, "3s", "GOODBYE", "are linearizable%only writes%sequential reads"},
	} {
		t.Run(c.store.Name(), func(t *testing.T) {
			t.Parallel()
			s, code, deposed := contend(t, contending, c.store, c.timeout)
			if code != cmdenv.ExitDone {
				t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
			}
			if !strings.Contains(deposed, c.gaveUp) {
				t.Errorf("the node that led does not say that it gave up:\n%s", deposed)
			}
			s.Expect("select group_concat(distinct result), max(checked) > 50, min(detail like '%"+c.checked+"%') from verdicts where property = 'linearizable'", "held,1,1")
			s.NoneLeft()
		})
	}
}

// TestDetectsStaleReadsOfDeposedLeader plants the bug that the linearizability check
// exists to find.
func TestDetectsStaleReadsOfDeposedLeader(t *testing.T) {
	t.Parallel()
	buggy := clitest.TestPlugin(t, "raftembed")
	s, code, _ := contend(t, readingFromLeader, raftembedSubject, "1s", "BENCHCTL_PLUGIN_PATH="+buggy)
	violated := regexp.MustCompile(`phase mix: linearizable violated: /benchctl/1/k/\d+: no linearization .* t=.* s`)
	if said := s.Stderr.String(); code != cmdenv.ExitViolated || !violated.MatchString(said) {
		t.Errorf("exit code %d:\n%s", code, said)
	}
	s.Expect("select state, (select result from verdicts where property = 'linearizable' order by phase) from runs", "failed,violated")
	history, err := os.ReadFile(filepath.Join(filepath.Dir(s.Archive), "a-run-1-mix-linearizable.txt"))
	if err != nil || !regexp.MustCompile(`(?m)^\d .* get +/benchctl/1/k/\d+ +\d+:\d+ +ok$`).Match(history) {
		t.Errorf("%v:\n%s", err, history)
	}
	t.Logf("%s", history)
	s.NoneLeft()
}
