package main

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/testenv"
)

func TestInterruptedSuitePrintsOnlyHowToResume(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	archive := filepath.Join(t.TempDir(), "a.db")
	s := start(t, archive, "suite", "run", "choose-a-store", "--store", "memory", "--nodes", "1", "--warmup", "1ms", "--duration", "1m")
	s.measuring()
	if err := s.cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if code := s.wait(); code != exitInterrupted || s.stdout.String() != "" || !strings.Contains(s.stderr.String(), "to resume: benchctl run --resume 1") {
		t.Errorf("exit code %d, output:\n%s\n%s", code, s.stdout.String(), s.stderr.String())
	}
}
