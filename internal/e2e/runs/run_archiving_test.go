package runs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestTwoControllersOnOneArchive(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	archive := filepath.Join(t.TempDir(), "a.db")
	args := []string{"run", "--store", "memory", "--nodes", "1", "--threads", "2", "--duration", "100ms", "--warmup", "20ms", "--repeat", "3"}
	a, b := clitest.Start(t, archive, args...), clitest.Start(t, archive, args...)
	for _, s := range []*clitest.Process{a, b} {
		if code := s.Wait(); code != cmdenv.ExitDone {
			t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
		}
	}
	if got := a.Ask("select count(*), count(distinct experiment), sum(state = 'complete') from runs"); got != "6,2,6" {
		t.Errorf("archived: %s", got)
	}
	a.ExpectSums()
	a.Verify()
}

func TestEveryOperationIsCountedOnceEverywhere(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--nodes", "1,3", "--threads", "1,4", "--duration", "300ms", "--warmup", "100ms")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	if got := s.Ask("select count(*) from runs where state = 'complete'"); got != "4" {
		t.Errorf("%s complete runs", got)
	}
	s.ExpectSums()
	if got := s.Ask("select count(*) from runs join summaries on run_id = runs.id where not warmup and throughput_per_thread > 0 and p99_ns > 0"); got != "12" {
		t.Errorf("%s rows in the demo's table, want 12", got)
	}
	s.Verify()
	s.NoneLeft()
}

func TestWarnsAboutDataInMemory(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("/dev/shm", "benchctl-test-*")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--nodes", "1", "--threads", "1", "--duration", "100ms", "--warmup", "100ms", "--data-dir", dir, "--notes")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	want := "tmpfs (" + dir + ")"
	if !regexp.MustCompile("! .*" + regexp.QuoteMeta(want)).MatchString(s.Stdout.String()) {
		t.Errorf("standard output:\n%s", s.Stdout.String())
	}
	if got := s.Ask("select warnings ->> 0, filesystem from runs join environments on environments.id = environment"); !strings.Contains(got, want) || !strings.HasSuffix(got, ",tmpfs") {
		t.Errorf("archived: %s", got)
	}
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 0 {
		t.Errorf("left in the data directory: %v, %v", left, err)
	}
}
