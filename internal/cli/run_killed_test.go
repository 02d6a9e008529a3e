package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestPluginKilledMidRun(t *testing.T) {
	t.Parallel()
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--store", "memory", "--nodes", "1", "--threads", "2", "--duration", "2m", "--warmup", "100ms")
	s.measuring()
	if err := syscall.Kill(s.pidOf("benchctl-plugin-memory"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitPlugin)
	}
	if !strings.Contains(s.stderr.String(), "plugin memory exited during the run (signal: killed)") {
		t.Errorf("standard error:\n%s", s.stderr.String())
	}
	if got := s.ask("select state, error like '%signal: killed%', (select count(*) from samples where run_id = runs.id) > 0, (select sum(ops) from summaries) > 0 from runs"); got != "failed,1,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.verify()
	s.noneLeft()
}

func TestControllerKilledMidRun(t *testing.T) {
	t.Parallel()
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "2", "--duration", "2m", "--warmup", "100ms")
	s.measuring()
	if running := s.processes(); len(running) != 12 { // benchctl, the plugin, three nodes, their reapers and guards, and the janitor of their directory
		t.Errorf("processes: %v", running)
	}
	if err := s.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.wait()
	s.noneLeft()
	archived := "select state, (select count(*) from samples where run_id = runs.id) > 0, (select sum(ops) from summaries) > 0 from runs"
	if got := s.ask(archived); got != "running,1," { // reading does not modify the archive
		t.Errorf("archived: %s", got)
	}
	if out, err := exec.Command(filepath.Join(s.bin, "benchctl"), "archive", "upgrade", "--archive", s.archive).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	if got := s.ask(archived); got != "interrupted,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.verify()
}

func TestNodeKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "8s")
	s.measuring()
	if err := syscall.Kill(s.pidOf("benchctl-plugin-raftembed node"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.stderr.String())
	}
	if got := s.ask("select state, (select count(*) from events where kind = 'node-exited' and detail = 'signal: killed') from runs"); got != "complete,1" {
		t.Errorf("archived: %s", got)
	}
	if got := s.ask("select sum(errors) > 0 from summaries"); got != "1" {
		t.Errorf("no operation failed though a node did: %s", s.ask("select op, ops, errors from summaries"))
	}
	s.verify()
	s.noneLeft()
}

func TestAllNodesKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "20s", "--timeout", "500ms")
	s.measuring()
	for pid, name := range s.processes() {
		if name == "benchctl-plugin-raftembed node" {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}
	if code := s.wait(); code != cmdenv.ExitFailed {
		t.Errorf("exit code %d:\n%s", code, s.stderr.String())
	}
	if got := s.ask("select state, (select sum(ops) from summaries) > 0 from runs"); got != "failed,1" {
		t.Errorf("archived: %s", got)
	}
	s.verify()
	s.noneLeft()
}

func TestInterruptKeepsSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, signal := range map[string]syscall.Signal{"INT": syscall.SIGINT, "TERM": syscall.SIGTERM, "HUP": syscall.SIGHUP} {
		t.Run(name, func(t *testing.T) {
			s := start(t, filepath.Join(t.TempDir(), "the archive.db"), "run", "--nodes", "3", "--threads", "2", "--duration", "2m", "--warmup", "100ms", "--repeat", "3")
			s.measuring()
			if err := s.cmd.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
			if code := s.wait(); code != cmdenv.ExitInterrupted {
				t.Errorf("exit code %d, want %d:\n%s", code, cmdenv.ExitInterrupted, s.stderr.String())
			}
			for _, want := range []string{"interrupted: 0 of 3 runs are complete", "to resume: benchctl run --resume 1 --archive '" + s.archive + "'\n"} {
				if !strings.Contains(s.stderr.String(), want) {
					t.Errorf("standard error lacks %q:\n%s", want, s.stderr.String())
				}
			}
			if got := s.ask("select state, (select sum(ops) from summaries) = (select count(*) from samples) from runs"); got != "interrupted,1" {
				t.Errorf("archived: %s", got)
			}
			s.verify()
			s.noneLeft()
		})
	}
}

// TestAnIgnoredHangUpStaysIgnored runs benchctl as nohup does.
func TestAnIgnoredHangUpStaysIgnored(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := shell{dir, append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir)}
	s.must(t, `trap '' HUP
		benchctl run --store memory --nodes 1 --threads 1 --duration 1s --warmup 100ms & pid=$!
		while kill -HUP $pid 2>/dev/null; do sleep 0.05; done
		wait $pid`)
	if out := s.must(t, `benchctl sql --format csv "select state from runs"`); out != "state\ncomplete\n" {
		t.Errorf("archived: %s", out)
	}
}
