package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// expectShortAnswers checks the default answers of the queries on the archive of a shell.
func expectShortAnswers(t *testing.T, s shell) {
	t.Helper()
	for _, command := range []string{"report", "runs", "compare --by store", "history", "experiments"} {
		expectFits(t, command, s.mustOnTerminal(t, "benchctl "+command), cmdenv.UsualHeight)
	}
}

// mustOnTerminal is like [shell.must], with a small terminal as standard output.
func (s shell) mustOnTerminal(t *testing.T, line string) string {
	t.Helper()
	stdout, stderr, code, err := s.runOnTerminal(t, line)
	if err != nil || code != cmdenv.ExitDone {
		t.Errorf("%s\nexits with %d, %v:\n%s", line, code, err, stderr)
	}
	return stdout
}

func TestAPipeGetsEveryRowUnwrapped(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := historyShell(t)
	testenv.Must(t, os.Rename(releaseArchive(t, "2021348d"), filepath.Join(s.dir, cmdenv.DefaultArchive)))
	for command, whole := range map[string]string{
		"runs":               "runs --all",
		"history":            "history --all",
		"report":             "report",
		"compare --by store": "compare --by store",
	} {
		piped := s.must(t, "COLUMNS= LINES=24 benchctl "+command)
		if want := s.mustOnTerminal(t, "COLUMNS=100000 LINES=100000 benchctl "+whole); piped != want {
			t.Errorf("%s prints %d lines into a pipe, and %d on a huge terminal", command, strings.Count(piped, "\n"), strings.Count(want, "\n"))
		}
	}
	if s.must(t, "COLUMNS= LINES=24 benchctl experiments") != s.mustOnTerminal(t, "COLUMNS=80 benchctl experiments --all") {
		t.Error("a pipe does not get all experiments in 80 columns")
	}
	const runs = 118
	if got := strings.Count(s.must(t, "benchctl runs"), "@"); got != runs {
		t.Errorf("a pipe gets %d of %d runs", got, runs)
	}
}

func TestAnswersStayShortInTheArchivesOfReleases(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, release := range releasesSince("fe603a43") {
		t.Run(release, func(t *testing.T) {
			s := historyShell(t)
			testenv.Must(t, os.Rename(releaseArchive(t, release), filepath.Join(s.dir, cmdenv.DefaultArchive)))
			expectShortAnswers(t, s)
		})
	}
}

func TestOneFlagOrAFormatForProgramsGivesEverything(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := historyShell(t)
	testenv.Must(t, os.Rename(releaseArchive(t, "fe603a43"), filepath.Join(s.dir, cmdenv.DefaultArchive)))
	for _, command := range []string{"report --notes", "runs --all", "runs --json", "compare --by store --notes", "compare --by store --format markdown",
		"history --all", "history --format markdown", "experiments --all", "experiments --json"} {
		if s.mustOnTerminal(t, "benchctl "+command) != s.mustOnTerminal(t, "LINES=10000 benchctl "+command) {
			t.Errorf("%s depends on the height of the screen", command)
		}
	}
}
