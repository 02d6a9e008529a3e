package runs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestPluginKilledMidRun(t *testing.T) {
	t.Parallel()
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--store", "memory", "--nodes", "1", "--threads", "2", "--duration", "2m", "--warmup", "100ms")
	s.Measuring()
	if err := syscall.Kill(s.PIDOf("benchctl-plugin-memory"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitPlugin)
	}
	if !strings.Contains(s.Stderr.String(), "plugin memory exited during the run (signal: killed)") {
		t.Errorf("standard error:\n%s", s.Stderr.String())
	}
	if got := s.Ask("select state, error like '%signal: killed%', (select count(*) from samples where run_id = runs.id) > 0, (select sum(ops) from summaries) > 0 from runs"); got != "failed,1,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.Verify()
	s.NoneLeft()
}

func TestControllerKilledMidRun(t *testing.T) {
	t.Parallel()
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "2", "--duration", "2m", "--warmup", "100ms")
	s.Measuring()
	if running := s.Processes(); len(running) != 12 { // benchctl, the plugin, three nodes, their reapers and guards, and the janitor of their directory
		t.Errorf("processes: %v", running)
	}
	if err := s.Cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.Wait()
	s.NoneLeft()
	archived := "select state, (select count(*) from samples where run_id = runs.id) > 0, (select sum(ops) from summaries) > 0 from runs"
	if got := s.Ask(archived); got != "running,1," { // reading does not modify the archive
		t.Errorf("archived: %s", got)
	}
	if out, err := exec.Command(filepath.Join(s.Bin, "benchctl"), "archive", "upgrade", "--archive", s.Archive).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	if got := s.Ask(archived); got != "interrupted,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.Verify()
}

func TestNodeKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", clitest.Creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "8s")
	s.Measuring()
	if err := syscall.Kill(s.PIDOf("benchctl-plugin-raftembed node"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	if got := s.Ask("select state, (select count(*) from events where kind = 'node-exited' and detail = 'signal: killed') from runs"); got != "complete,1" {
		t.Errorf("archived: %s", got)
	}
	if got := s.Ask("select sum(errors) > 0 from summaries"); got != "1" {
		t.Errorf("no operation failed though a node did: %s", s.Ask("select op, ops, errors from summaries"))
	}
	s.Verify()
	s.NoneLeft()
}

func TestAllNodesKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", clitest.Creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "20s", "--timeout", "500ms")
	s.Measuring()
	for pid, name := range s.Processes() {
		if name == "benchctl-plugin-raftembed node" {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}
	if code := s.Wait(); code != cmdenv.ExitFailed {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	if got := s.Ask("select state, (select sum(ops) from summaries) > 0 from runs"); got != "failed,1" {
		t.Errorf("archived: %s", got)
	}
	s.Verify()
	s.NoneLeft()
}

func TestInterruptKeepsSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, signal := range map[string]syscall.Signal{"INT": syscall.SIGINT, "TERM": syscall.SIGTERM, "HUP": syscall.SIGHUP} {
		t.Run(name, func(t *testing.T) {
			s := clitest.Start(t, filepath.Join(t.TempDir(), "the archive.db"), "run", "--nodes", "3", "--threads", "2", "--duration", "2m", "--warmup", "100ms", "--repeat", "3")
			s.Measuring()
			if err := s.Cmd.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
			if code := s.Wait(); code != cmdenv.ExitInterrupted {
				t.Errorf("exit code %d, want %d:\n%s", code, cmdenv.ExitInterrupted, s.Stderr.String())
			}
			for _, want := range []string{"interrupted: 0 of 3 runs are complete", "to resume: benchctl run --resume 1 --archive '" + s.Archive + "'\n"} {
				if !strings.Contains(s.Stderr.String(), want) {
					t.Errorf("standard error lacks %q:\n%s", want, s.Stderr.String())
				}
			}
			if got := s.Ask("select state, (select sum(ops) from summaries) = (select count(*) from samples) from runs"); got != "interrupted,1" {
				t.Errorf("archived: %s", got)
			}
			s.Verify()
			s.NoneLeft()
		})
	}
}

// TestAnIgnoredHangUpStaysIgnored runs benchctl as nohup does.
func TestAnIgnoredHangUpStaysIgnored(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir)}
	s.Must(t, `trap '' HUP
		benchctl run --store memory --nodes 1 --threads 1 --duration 1s --warmup 100ms & pid=$!
		while kill -HUP $pid 2>/dev/null; do sleep 0.05; done
		wait $pid`)
	if out := s.Must(t, `benchctl sql --format csv "select state from runs"`); out != "state\ncomplete\n" {
		t.Errorf("archived: %s", out)
	}
}
