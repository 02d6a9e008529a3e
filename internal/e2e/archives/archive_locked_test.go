package archives_test

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestLockedArchiveLosesNoData locks the archive from a run's warm-up until the load has
// ended and benchctl has reported the lock.
func TestLockedArchiveLosesNoData(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), "run", "--store", "memory", "--nodes", "1", "--threads", "2", "--duration", "500ms", "--warmup", "5s")
	log, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	stderr := func() string {
		text, err := os.ReadFile(log.Name())
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	s.Cmd.Stderr = log
	s.Begin()
	clitest.Eventually(t, "samples in the archive", func() bool { return s.Is("exists (select 1 from chunks)") })
	db, err := sql.Open("sqlite3", "file:"+s.Archive+"?_txlock=immediate&_busy_timeout=30000")
	if err != nil {
		t.Fatal(err)
	}
	tx, err := db.Begin()
	if err != nil {
		t.Fatal(err)
	}
	clitest.Eventually(t, "the plugin has exited and the lock is reported", func() bool {
		return len(s.Processes()) == 1 && strings.Contains(stderr(), "is locked by another program")
	})
	if err := errors.Join(tx.Rollback(), db.Close()); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, stderr())
	}
	said := stderr()
	locked, free, complete := strings.Index(said, "is locked by another program"), strings.LastIndex(said, "is no longer locked"), strings.Index(said, "run 1 of 1")
	if locked < 0 || free < locked || complete < free {
		t.Errorf("standard error:\n%s", said)
	}
	if got := s.Ask("select state, (select sum(ops) from summaries) = (select count(*) from samples) from runs"); got != "complete,1" {
		t.Errorf("archived: %s", got)
	}
	s.Verify()
}
