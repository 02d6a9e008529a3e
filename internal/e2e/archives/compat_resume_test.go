package archives_test

import (
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestCompatInterruptedPlansResume(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	interrupted := map[string]struct{ experiment, planned string }{
		"9202f77": {"6", "3"}, "2ea75c2": {"7", "3"}, "e1024905": {"9", "4"}, "fe603a43": {"15", "6"}, "2021348d": {"21", "4"},
		"c8679020": {"8", "4"}, "67b6055a": {"10", "8"}, "ebc548c9": {"10", "6"}, "5cb01816": {"7", "9"},
		"edc2a411": {"5", "6"}, "3ae56f03": {"6", "6"}, "cc0754ce": {"13", "6"}, "d5495f57": {"11", "6"}, "787fbf97": {"14", "6"},
		"1b3ea99c": {"12", "6"},
	}
	for _, release := range clitest.Releases {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			want, ok := interrupted[release]
			if !ok {
				t.Fatal("list the release's interrupted experiment in this test")
			}
			if release == "c8679020" {
				testenv.NeedProgram(t, testenv.Redis, "redis-server")
				testenv.Quiet(t) // this experiment is a sizing, which must meet its target
			}
			if release == "787fbf97" {
				clitest.NeedCgroups(t) // this experiment limits the nodes' CPU and memory
			}
			// The plan names the directories of the machine that made the archive.
			file, dir := clitest.ReleaseArchive(t, release), t.TempDir()
			db, err := sql.Open("sqlite3", file)
			if err != nil {
				t.Fatal(err)
			}
			const moveDirectories = `update experiments set plan = json_set(replace(plan, '"/tmp/d/log"', json_quote(?)), '$.data_dir', ?) where id = ?`
			_, err = db.ExecContext(t.Context(), moveDirectories, t.TempDir(), dir, want.experiment)
			if err := errors.Join(err, db.Close()); err != nil {
				t.Fatal(err)
			}
			s := clitest.Prepared(t, dir, nil, file, "run", "--resume", want.experiment, "--trust-plan", "--allow-changed-plugin")
			s.Begin()
			if code := s.Wait(); code != 0 {
				t.Fatalf("exit code %d\n%s", code, &s.Stderr)
			}
			query := "select count(distinct position) from runs where state = 'complete' and experiment = " + want.experiment
			if release == "1b3ea99c" {
				query += " and position < 6" // this experiment repeats until it is decided, which takes at least three rounds
			}
			s.Expect(query, want.planned)
		})
	}
}

// In this archive, the command of experiment 9 names compare-stores@2.
func TestAdviceOnResultsOfARemovedSuiteNamesTheNewestVersion(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	answer := expectOutcome(t, clitest.ReleaseArchive(t, "787fbf97"), "report --notes experiment:9", cmdenv.ExitDone, "suite run compare-stores@5")
	if strings.Contains(answer, "run compare-stores@2") {
		t.Errorf("the advice names a removed suite:\n%s", answer)
	}
}
