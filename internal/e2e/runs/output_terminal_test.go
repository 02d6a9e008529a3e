package runs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAPipeGetsEveryRowUnwrapped(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "2021348d"), filepath.Join(s.Dir, cmdenv.DefaultArchive)))
	for command, whole := range map[string]string{
		"runs":               "runs --all",
		"history":            "history --all",
		"report":             "report",
		"compare --by store": "compare --by store",
	} {
		piped := s.Must(t, "COLUMNS= LINES=24 benchctl "+command)
		if want := s.MustOnTerminal(t, "COLUMNS=100000 LINES=100000 benchctl "+whole); piped != want {
			t.Errorf("%s prints %d lines into a pipe, and %d on a huge terminal", command, strings.Count(piped, "\n"), strings.Count(want, "\n"))
		}
	}
	if s.Must(t, "COLUMNS= LINES=24 benchctl experiments") != s.MustOnTerminal(t, "COLUMNS=80 benchctl experiments --all") {
		t.Error("a pipe does not get all experiments in 80 columns")
	}
	const runs = 118
	if got := strings.Count(s.Must(t, "benchctl runs"), "@"); got != runs {
		t.Errorf("a pipe gets %d of %d runs", got, runs)
	}
}

func TestAnswersStayShortInTheArchivesOfReleases(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, release := range clitest.ReleasesSince("fe603a43") {
		t.Run(release, func(t *testing.T) {
			s := clitest.HistoryShell(t)
			testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, release), filepath.Join(s.Dir, cmdenv.DefaultArchive)))
			clitest.ExpectShortAnswers(t, s)
		})
	}
}

func TestOneFlagOrAFormatForProgramsGivesEverything(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "fe603a43"), filepath.Join(s.Dir, cmdenv.DefaultArchive)))
	for _, command := range []string{"report --notes", "runs --all", "runs --json", "compare --by store --notes", "compare --by store --format markdown",
		"history --all", "history --format markdown", "experiments --all", "experiments --json"} {
		if s.MustOnTerminal(t, "benchctl "+command) != s.MustOnTerminal(t, "LINES=10000 benchctl "+command) {
			t.Errorf("%s depends on the height of the screen", command)
		}
	}
}
