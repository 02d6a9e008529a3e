package clusters_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// A round that ends early leaves nothing behind, and a resume runs all its thread counts again.
func TestARoundOnASharedClusterIsResumed(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, c := range map[string]struct {
		stop   func(*clitest.Process) error
		code   int
		states string
	}{
		"interrupt":     {func(s *clitest.Process) error { return s.Cmd.Process.Signal(os.Interrupt) }, cmdenv.ExitInterrupted, "interrupted,3"},
		"a plugin dies": {func(s *clitest.Process) error { return syscall.Kill(s.PIDOf("benchctl-plugin-etcd"), syscall.SIGKILL) }, cmdenv.ExitPlugin, "failed,1\ninterrupted,2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "read-write", "--param", "reads=0", "--param", "keys=10", "--param", "size=10",
				"--warmup", "50ms", "--duration", "3s", "--store", "etcd", "--nodes", "1", "--threads", "1,2,4", "--paired")
			s.Measuring()
			testenv.Must(t, c.stop(s))
			s.Ends(name, c.code)
			s.Expect("select state, count(*) from runs group by state order by state", c.states)

			again := clitest.Start(t, s.Archive, "run", "--resume", "last")
			again.Ends("the resume", cmdenv.ExitDone)
			again.Expect(`select count(*), sum(value = ops) from server_phases join summaries using (run_id, phase) join runs on id = run_id
				where metric = 'puts' and state = 'complete'`, "3,3")
			again.Verify()
		})
	}
}

// Thread counts use an existing cluster one after the other, within one budget.
func TestThreadCountsShareTheBudgetOfAnExistingCluster(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 1, 30_000_000)
	address := behindNginx(e.T, e.Members...)
	expectNoRun(e.Run(cmdenv.ExitUsage, address, fillWorkload(e.T, 1, "mix: {create: 1}, ops: 1"), "--threads", "1,2", "--paired"))

	// The runs need 3, 6 and 9 MB, and more in flight, so each alone would fit into the budget of 16 MiB.
	file := tempFile(e.T, "two.yaml", fmt.Sprintf(`{name: two, paired: true, stores: etcd, threads: [1, 2, 3], timeout: 1m, workloads: [%q],
  setups: [{name: existing, endpoints: {etcd: [%q]}}, {name: deployed, nodes: 1}]}`, fillWorkload(e.T, 40_000, "mix: {create: 1}, ops: 30"), address))
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", file)
	s.Ends("the experiment", cmdenv.ExitUsage)
	if written := etcdState(e).Revision - 1; written > 0 || !strings.Contains(s.Stderr.String(), "3 runs need") || !strings.Contains(s.Stderr.String(), "rounds of its own") {
		t.Errorf("%d values were written by a plan that cannot fit:\n%s", written, &s.Stderr)
	}
	expectUnharmed(e)
}
