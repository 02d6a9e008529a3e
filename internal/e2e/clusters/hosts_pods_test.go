package clusters_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// inPods runs benchctl with one node per pod, in the cluster that .ci/kubernetes starts.
func inPods(t *testing.T, pods, duration string, more ...string) *clitest.Process {
	t.Helper()
	cluster := testenv.NeedCluster(t)
	t.Setenv("KUBECONFIG", filepath.Join(cluster, "admin.conf"))
	return clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append([]string{
		"run", clitest.Creating(t), "--store", "etcd", "--nodes", pods, "--threads", "2", "--duration", duration,
		"--node-hosts", "kube:" + pods, "--kube-context", "admin", "--kube-image", clitest.AgentImage,
	}, more...)...)
}

// podsLeft waits until the cluster has no benchctl resources.
func podsLeft(t *testing.T) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		left, err := exec.Command("kubectl", "get", "jobs,pods", "--selector", "app.kubernetes.io/name=benchctl", "-o", "name").CombinedOutput()
		if err == nil && len(left) == 0 {
			t.Logf("nothing is left in the cluster after %v", time.Since(began).Round(100*time.Millisecond))
			return
		}
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("left are %s, %v", left, err)
		}
	}
}

func TestNodesAndLoadInPods(t *testing.T) {
	s := inPods(t, "3", "2500ms", "--hosts", "kube:2")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	for query, want := range map[string]string{
		"select state, setup ->> '$.node_hosts[0]', guarantees like '%nodes on pods of Kubernetes: %' from runs":     "complete,kube:3,1",
		"select count(*), count(distinct detail) from events where kind = 'node-started' and detail like '%10.11.%'": "3,3",
		"select count(distinct node), sum(rss_bytes) > 0 from node_seconds":                                          "5,1",
		"select group_concat(host, ' ' order by process) from hosts":                                                 "kube:2/1 kube:2/2 kube:3/1 kube:3/2 kube:3/3",
		"select count(*), min(value) > 0 from hosts, json_each(round_trips_ns)":                                      "12,1",
		"select count(distinct thread), (select min(result) || max(result) from verdicts) from samples":              "2,heldheld",
	} {
		s.Expect(query, want)
	}
	s.ExpectSums()
	s.Verify()
	s.NoneLeft()
	podsLeft(t)
}

func TestPodsAreRemovedAfterAbortedRun(t *testing.T) {
	for _, end := range []struct {
		syscall.Signal
		code int
	}{{syscall.SIGINT, cmdenv.ExitInterrupted}, {syscall.SIGKILL, -1}} {
		s := inPods(t, "1", "60s")
		s.Measuring()
		if err := s.Cmd.Process.Signal(end.Signal); err != nil {
			t.Fatal(err)
		}
		if code := s.Wait(); code != end.code {
			t.Errorf("after %v exit code %d:\n%s", end.Signal, code, s.Stderr.String())
		}
		s.NoneLeft()
		podsLeft(t)
	}
}

// TestPodsOnANodeThatIsDrained drains the Kubernetes node of one of two load generators. The run is
// repeated in new pods.
func TestPodsOnANodeThatIsDrained(t *testing.T) {
	s := inPods(t, "3", "15s", "--hosts", "kube:2")
	s.Measuring()
	kubectl := func(args ...string) {
		if out, err := exec.Command("kubectl", args...).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}
	kubectl("drain", "node2", "--delete-emptydir-data", "--force")
	kubectl("uncordon", "node2")
	if code := s.Wait(); code != cmdenv.ExitDone || !strings.Contains(s.Stderr.String(), "is no longer reachable") {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	t.Logf("kept are %s operations of a run that says %s", s.Ask("select count(*) from samples"), s.Ask("select error from runs"))
	s.Expect("select state, lost_nodes, (select count(*) > 0 from samples where run_id = 1) from runs where id = 1", "interrupted,0,1")
	s.Expect("select count(*) from runs where state = 'complete'", "1")
	s.ExpectSums()
	s.Verify()
	s.NoneLeft()
	podsLeft(t)
}
