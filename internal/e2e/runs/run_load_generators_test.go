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

// divided starts a run whose threads are divided among three load generators.
func divided(t *testing.T) *clitest.Process {
	return clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--option", "raftembed.placement=processes", "--nodes", "1", "--threads", "3",
		"--hosts", "local,local,local", "--duration", "20s", "--warmup", "100ms")
}

func TestOneLoadGeneratorIsKilled(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := divided(t)
	s.Measuring()
	if err := syscall.Kill(s.PIDOf("benchctl-plugin-raftembed"), syscall.SIGKILL); err != nil { // any one of the load generators
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitPlugin)
	}
	if got := s.Stderr.String(); !strings.Contains(got, "load generator client") || !strings.Contains(got, "plugin raftembed exited during the run (signal: killed)") {
		t.Errorf("standard error:\n%s", got)
	}
	if got := s.Ask("select state, (select sum(ops + errors) from summaries) = (select count(*) from samples), (select count(*) from samples) > 0 from runs"); got != "failed,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.Verify()
	s.NoneLeft()
}

func TestSeveralLoadGeneratorsAreInterrupted(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := divided(t)
	s.Measuring()
	if err := s.Cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitInterrupted {
		t.Errorf("exit code %d, want %d:\n%s", code, cmdenv.ExitInterrupted, s.Stderr.String())
	}
	if got := s.Ask("select state, (select sum(ops + errors) from summaries) = (select count(*) from samples), (select count(distinct thread) from samples) from runs"); got != "interrupted,1,3" {
		t.Errorf("archived: %s", got)
	}
	s.Verify()
	s.NoneLeft()
}
