package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// A round that ends early leaves nothing behind, and a resume runs all its thread counts again.
func TestARoundOnASharedClusterIsResumed(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, c := range map[string]struct {
		stop   func(*started) error
		code   int
		states string
	}{
		"interrupt":     {func(s *started) error { return s.cmd.Process.Signal(os.Interrupt) }, cmdenv.ExitInterrupted, "interrupted,3"},
		"a plugin dies": {func(s *started) error { return syscall.Kill(s.pidOf("benchctl-plugin-etcd"), syscall.SIGKILL) }, cmdenv.ExitPlugin, "failed,1\ninterrupted,2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "read-write", "--param", "reads=0", "--param", "keys=10", "--param", "size=10",
				"--warmup", "50ms", "--duration", "3s", "--store", "etcd", "--nodes", "1", "--threads", "1,2,4", "--paired")
			s.measuring()
			testenv.Must(t, c.stop(s))
			s.ends(name, c.code)
			s.expect("select state, count(*) from runs group by state order by state", c.states)

			again := start(t, s.archive, "run", "--resume", "last")
			again.ends("the resume", cmdenv.ExitDone)
			again.expect(`select count(*), sum(value = ops) from server_phases join summaries using (run_id, phase) join runs on id = run_id
				where metric = 'puts' and state = 'complete'`, "3,3")
			again.verify()
		})
	}
}

// Thread counts use an existing cluster one after the other, within one budget.
func TestThreadCountsShareTheBudgetOfAnExistingCluster(t *testing.T) {
	t.Parallel()
	e := startUsersEtcd(t, 1, 30_000_000)
	address := e.behindNginx()
	expectNoRun(e.run(cmdenv.ExitUsage, address, e.workload(1, "mix: {create: 1}, ops: 1"), "--threads", "1,2", "--paired"))

	// The runs need 3, 6 and 9 MB, and more in flight, so each alone would fit into the budget of 16 MiB.
	file := e.file("two.yaml", fmt.Sprintf(`{name: two, paired: true, stores: etcd, threads: [1, 2, 3], timeout: 1m, workloads: [%q],
  setups: [{name: existing, endpoints: {etcd: [%q]}}, {name: deployed, nodes: 1}]}`, e.workload(40_000, "mix: {create: 1}, ops: 30"), address))
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", file)
	s.ends("the experiment", cmdenv.ExitUsage)
	if written := e.state().revision - 1; written > 0 || !strings.Contains(s.stderr.String(), "3 runs need") || !strings.Contains(s.stderr.String(), "rounds of its own") {
		t.Errorf("%d values were written by a plan that cannot fit:\n%s", written, &s.stderr)
	}
	e.expectUnharmed()
}
