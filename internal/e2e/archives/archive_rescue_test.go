package archives_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestArchiveRemovedDuringRun(t *testing.T) {
	t.Parallel()
	dir, archives := t.TempDir(), t.TempDir()
	s := clitest.StartIn(t, dir, nil, filepath.Join(archives, "a.db"), "run", "latency-at-rate", "--store", "memory", "--nodes", "1", "--threads", "1",
		"--param", "rate=200", "--warmup", "10ms", "--duration", "300ms", "--repeat", "500")
	s.Measuring()
	if err := os.RemoveAll(archives); err != nil {
		t.Fatal(err)
	}
	code := s.Wait()
	saved, _ := filepath.Glob(filepath.Join(dir, "a-rescued-*.db"))
	if code != cmdenv.ExitArchive || len(saved) != 1 {
		t.Fatalf("exit code %d, saved %v\n%s", code, saved, &s.Stderr)
	}
	name := filepath.Base(saved[0])
	clitest.ExpectMentions(t, s.Stderr.String(), "a.db was removed", "saved in "+name, "--resume 1 --archive "+name)
	s.Archive = saved[0]
	s.Expect("select distinct state from runs", "complete")
}
