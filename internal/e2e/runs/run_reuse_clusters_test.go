package runs_test

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestReusedClusterIsReplacedAfterNodeLoss(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--reuse-clusters", "--option", "raftembed.placement=processes", "--nodes", "3",
		"--threads", "3", "--duration", "1s", "--warmup", "100ms", "--repeat", "3", "--notes")
	s.Measuring()
	if err := syscall.Kill(s.PIDOf("benchctl-plugin-raftembed node"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.Expect("select group_concat(state) from runs", `"complete,complete,complete"`)
	const warning = "the reused cluster had lost node-"
	const next = "from runs, events exited where exited.kind = 'node-exited' and runs.id = exited.run_id + 1 and "
	s.Expect("select count(*) "+next+"warnings like '%"+warning+"%, so a new one was deployed%'", "1")
	s.Expect("select count(*) from runs where warnings like '%"+warning+"%'", "1")
	s.Expect("select (select group_concat(distinct kind) from events where run_id = runs.id and at_ns < 0) "+next+"true", `"node-log,node-started,node-ready,clients-placed"`)
	if !strings.Contains(s.Stdout.String(), ": "+warning) {
		t.Errorf("standard output:\n%s", s.Stdout.String())
	}
	s.Verify()
	s.NoneLeft()
}
