package clusters_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// onNetwork runs benchctl with nodes on an emulated network, or skips the test if that is
// unavailable.
func onNetwork(t *testing.T, args ...string) *clitest.Process {
	t.Helper()
	clitest.NeedNamespaces(t)
	return clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), args...)
}

func TestNodesAndLoadOnANetwork(t *testing.T) {
	t.Parallel()
	s := onNetwork(t, "run", "distance", "--store", "raftembed", "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "2",
		"--distance", "10ms", "--duration", "1200ms", "--warmup", "100ms", "--param", "keys=10", "--notes")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	for query, want := range map[string]string{
		"select state, setup ->> '$.node_hosts[0]', setup ->> '$.distance' from runs":                                            "complete,network,10ms",
		"select group_concat(substr(detail, instr(detail, 'on ')), ' / ' order by node) from events where kind = 'node-started'": "on network-1 (10.0.0.1) / on network-2 (10.0.0.2) / on network-3 (10.0.0.3)",
		"select count(distinct node), sum(rss_bytes) > 0 from node_seconds":                                                      "4,1",
		// No write is faster than the emulated round-trip time.
		"select count(*) > 0, min(latency_ns) >= 10000000 from samples where op = 'set' and status = 'ok'":    "1,1",
		"select count(*), min(value) >= 10000000 from hosts, json_each(round_trips_ns) where threads is null": "6,1",
		// Each value was sent by the load generator and received by a majority.
		"select sum(sent_bytes) > (select sum(ops) * 100 from summaries where op = 'set') from node_seconds where node = 'client'":      "1",
		"select sum(received_bytes) > (select sum(ops) * 200 from summaries where op = 'set') from node_seconds where node <> 'client'": "1",
	} {
		s.Expect(query, want)
	}
	if !strings.Contains(s.Stdout.String(), "beyond the requested RTT") {
		t.Errorf("it does not say what the distance costs:\n%s", s.Stdout.String())
	}
	s.Verify()
	s.NoneLeft()
}

// TestEtcdLeaderPartition confirms the partition from the nodes' logs: a leader that loses
// its majority steps down.
func TestEtcdLeaderPartition(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // the new leader steps down too if its only follower stalls
	data := t.TempDir()
	s := onNetwork(t, "run", "read-write", "--param", "keys=10", "--store", "etcd", "--nodes", "3", "--threads", "3", "--duration", "6s", "--warmup", "50ms",
		"--option", "etcd.election=500ms", "--timeout", "1s", "--fault", "partition:leader@20%+3s", "--data-dir", data, "--keep-data")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	cut := s.Ask("select nodes ->> 0 from faults")
	s.Expect("select action, target, undone_ns - injected_ns >= 3000000000, detail like 'between ' || (nodes ->> 0) || ' and node-_, node-_, client' from faults", "partition,leader,1,1")
	logs, err := filepath.Glob(filepath.Join(data, "*", "node-*", "node.log"))
	if err != nil || len(logs) != 3 {
		t.Fatalf("%v, %v", logs, err)
	}
	for _, log := range logs {
		text, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		was := strings.Contains(log, "/"+cut+"/")
		if gaveUp := strings.Contains(string(text), "stepped down to follower since quorum is not active"); gaveUp != was {
			t.Errorf("%s was cut off, and %s says:\n%s", cut, log, text)
		}
	}
	s.Expect("select lost_nodes, (select count(*) from verdicts where result = 'violated') from runs", "0,0")
	s.Verify()
	s.NoneLeft()
}

// resent returns the TCP retransmission count of a process's network namespace.
func resent(pid int) int {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/net/snmp", pid)) // the process may have exited
	var names []string
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if fields[0] != "Tcp:" {
			continue
		}
		if i := slices.Index(names, "RetransSegs"); i >= 0 {
			n, _ := strconv.Atoi(fields[i])
			return n
		}
		names = fields
	}
	return 0
}

// TestNetworkIsRemovedAfterKill kills benchctl while the kernel reports packet loss on the
// links.
func TestNetworkIsRemovedAfterKill(t *testing.T) {
	t.Parallel()
	s := onNetwork(t, "run", "read-write", "--param", "keys=10", "--store", "etcd", "--nodes", "3", "--threads", "2", "--duration", "60s", "--warmup", "50ms",
		"--fault", "loss=20%:2@10ms+50s", "--fault", "partition:1@10ms+50s")
	clitest.Eventually(t, "segments are sent again", func() bool {
		for pid := range s.Processes() {
			if words := clitest.Arguments(pid); slices.Contains(words, "--name") && words[slices.Index(words, "--name")+1] == "node-2" {
				return resent(pid) > 5
			}
		}
		return false
	})
	if err := s.Cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.Wait()
	s.NoneLeft()
}
