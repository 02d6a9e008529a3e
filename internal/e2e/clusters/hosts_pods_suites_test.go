package clusters_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// podLaptop runs programs where only the API server of .ci/kubernetes is reachable.
type podLaptop struct {
	network string // path of the network namespace
	bin     string
}

func newPodLaptop(t *testing.T) podLaptop {
	t.Helper()
	cluster := testenv.NeedCluster(t)
	t.Setenv("KUBECONFIG", filepath.Join(cluster, "admin.conf"))
	l := podLaptop{network: filepath.Join(cluster, "laptop"), bin: rentedBin(t)}
	for what, address := range map[string]string{
		"a kubelet":     "10.10.0.11/10250",
		"the scheduler": "10.10.0.1/10259",
		"a pod":         "10.11.1.2/7070",
	} {
		out, _ := l.command("env", "LC_ALL=C", "bash", "-c", ": </dev/tcp/"+address).CombinedOutput()
		if !strings.Contains(string(out), "Permission denied") {
			t.Fatalf("the route to %s is not prohibited: %s", what, out)
		}
	}
	return l
}

func (l podLaptop) command(args ...string) *exec.Cmd {
	return exec.Command("nsenter", append([]string{"--net=" + l.network}, args...)...)
}

// runSuite runs a suite on pods whose image has no agent and no C library.
func (l podLaptop) runSuite(t *testing.T, args string, exitCodes ...int) *clitest.Process {
	t.Helper()
	dir := t.TempDir()
	s := &clitest.Process{T: t, Bin: l.bin, Temporary: t.TempDir(), Archive: filepath.Join(dir, "a.db")}
	s.Cmd = l.command(slices.Concat(
		[]string{filepath.Join(l.bin, "benchctl"), "suite", "run", "--archive", s.Archive},
		strings.Fields(args+" --nodes 3 --node-hosts kube:3 --hosts kube:1 --kube-image busybox:test"),
	)...)
	s.Cmd.Dir = dir
	s.Cmd.Env = append(os.Environ(), "TMPDIR="+s.Temporary)
	s.Cmd.Stdout = &s.Stdout
	s.Cmd.Stderr = &s.Stderr
	s.Begin()
	code := s.WaitWithin(time.Hour)
	t.Logf("%s%s", &s.Stderr, &s.Stdout)
	if !slices.Contains(exitCodes, code) {
		t.Fatalf("exit code %d, want one of %v", code, exitCodes)
	}
	s.Expect("select count(*) from runs where state = 'failed'", "0")
	s.Expect("select group_concat(host, ' ') from (select distinct process, host from hosts order by 1)", "kube:1 kube:3/1 kube:3/2 kube:3/3")
	s.Verify()
	s.NoneLeft()
	podsLeft(t)
	return s
}

// runSuitesInPods runs both suites of the manual with their default workloads.
func runSuitesInPods(t *testing.T, compareFlags, sizingFlags string) {
	laptop := newPodLaptop(t)
	t.Run("compare-stores", func(t *testing.T) {
		s := laptop.runSuite(t, "compare-stores "+compareFlags, cmdenv.ExitDone)
		s.Expect("select count(distinct store), min(setup ->> 'paired') from runs where state = 'complete'", "2,1")
	})
	t.Run("sizing", func(t *testing.T) {
		testenv.Quiet(t) // a host that stalls during a failover voids the run
		// The verdict depends on this machine.
		s := laptop.runSuite(t, "sizing --store etcd "+sizingFlags, cmdenv.ExitDone, cmdenv.ExitThreshold)
		s.Expect("select distinct workload from runs where state = 'complete'", "cache-directory")
		s.Expect("select count(*) > 0 from phase_values where name like 'store-outage%'", "1")
	})
}

func TestSuitesInPods(t *testing.T) {
	runSuitesInPods(t,
		"--repeat 2 --threads 2 --duration 500ms --warmup 100ms --param keys=20",
		// No store meets this target, so the climb stops at once.
		"--require p50<1us --repeat 2 --duration 1s --warmup 100ms --param clients=10 --param keys=100 --param reads=small --param writes=small")
}
