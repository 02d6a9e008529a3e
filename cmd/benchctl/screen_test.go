package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/testenv"
)

// expectShortAnswers checks the default answers of the queries on the archive of a shell.
func expectShortAnswers(t *testing.T, s shell) {
	t.Helper()
	for _, command := range []string{"report", "runs", "compare --by store", "history", "experiments"} {
		expectFits(t, command, s.must(t, "COLUMNS= LINES= benchctl "+command), usualHeight)
	}
}

func TestAnswersStayShortInTheArchivesOfReleases(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, release := range releasesSince("fe603a43") {
		t.Run(release, func(t *testing.T) {
			s := historyShell(t)
			orFatal(t, os.Rename(releaseArchive(t, release), filepath.Join(s.dir, defaultArchive)))
			expectShortAnswers(t, s)
		})
	}
}

func TestOneFlagOrAFormatForProgramsGivesEverything(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := historyShell(t)
	orFatal(t, os.Rename(releaseArchive(t, "fe603a43"), filepath.Join(s.dir, defaultArchive)))
	for _, command := range []string{"report --notes", "runs --all", "runs --json", "compare --by store --notes", "compare --by store --format markdown",
		"history --all", "history --format markdown", "experiments --all", "experiments --json"} {
		if s.must(t, "COLUMNS= LINES= benchctl "+command) != s.must(t, "COLUMNS= benchctl "+command) {
			t.Errorf("%s depends on the height of the screen", command)
		}
	}
}

func TestANarrowRunListShowsFailures(t *testing.T) {
	lines := []record.Line{
		{ID: 1, Store: "zookeeper", Nodes: 1, Threads: 1, Workload: "create-set-delete", State: record.Complete, Errors: 77},
		{ID: 2, Store: "raftembed", Nodes: 3, Threads: 9, Workload: "partition-minority", State: record.Interrupted, Verified: record.Violated},
	}
	var out strings.Builder
	orFatal(t, narrowRunTable(report.Runs(lines), usualWidth).Write(screenOutput{output: newText(&out)}))
	expectFits(t, "runs", out.String(), 4)
	for _, want := range []string{"77", string(record.Interrupted), string(record.Violated)} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the list lacks %q:\n%s", want, &out)
		}
	}
}
