package runs_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestStallsAreReported suspends the plugin or the only node for a few seconds.
func TestStallsAreReported(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	const stopped = 4 * time.Second
	for name, c := range map[string]struct{ placement, process, want string }{
		"the load generator": {"embedded", "benchctl-plugin-raftembed", "the load generator stalled for"},
		"the store":          {"processes", "benchctl-plugin-raftembed node", "no operation finished for"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			load := filepath.Join(t.TempDir(), "load.yaml")
			err := os.WriteFile(load, []byte("{name: load, version: 1, summary: Creates, source: this test, keys: {space: thread}, values: {size: 10}, phases: [{name: create, mix: {create: 1}, for: 8s}]}"), 0o600)
			if err != nil {
				t.Fatal(err)
			}
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", load, "--option", "raftembed.placement="+c.placement,
				"--nodes", "1", "--threads", "2", "--timeout", "20s", "--notes")
			s.Measuring()
			pid := s.PIDOf(c.process)
			testenv.Suspend(t, pid)
			time.Sleep(stopped)
			if err := syscall.Kill(pid, syscall.SIGCONT); err != nil {
				t.Fatal(err)
			}
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
			}
			warnings := s.Ask("select warnings from runs")
			if !strings.Contains(warnings, c.want) {
				t.Errorf("warnings %s, want %q", warnings, c.want)
			}
			if !strings.Contains(s.Stdout.String(), c.want) {
				t.Errorf("standard output:\n%s", s.Stdout.String())
			}
			s.Verify()
			s.NoneLeft()
		})
	}
}

// TestHostUsageIsArchived needs a kernel that reports these statistics.
func TestHostUsageIsArchived(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--nodes", "1", "--threads", "1", "--duration", "1200ms", "--warmup", "100ms")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.Expect("select count(*) > 0, count(*) = count(foreign_cpu_seconds), count(*) = count(stolen_cpu_seconds), count(*) = count(throttled_ns), min(foreign_cpu_seconds) >= 0 from phases", "1,1,1,1,1")
	s.Expect("select count(*) > 0, count(*) = count(handed_bytes), sum(handed_bytes) > 0 from node_seconds", "1,1,1")
	s.Expect("select max(second) < 60, min(second) from node_seconds", "1,0")
}
