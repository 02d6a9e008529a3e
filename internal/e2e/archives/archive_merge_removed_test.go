package archives_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestARoutineMergeDoesNotUndoARemovalSilently(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	directory := t.TempDir()
	lab := filepath.Join(directory, "lab.db")
	other := filepath.Join(directory, "other.db")
	team := filepath.Join(directory, "team.db")
	clitest.ImportNight(t, lab, 1, 4000)
	clitest.ImportNight(t, lab, 2, 40)
	clitest.ImportNight(t, other, 2, 40)
	clitest.ArchiveOutput(t, team, "archive", "merge", lab)
	clitest.ArchiveOutput(t, team, "archive", "remove", "experiment:2", "--yes")
	for _, step := range []struct {
		arguments, runs string
		mentions        []string
	}{
		{lab + " --dry-run", "6", []string{"experiment 2: would restore 6 runs", "--skip-removed"}},
		{lab + " --dry-run --skip-removed", "6", []string{"experiment 2: would skip 6 runs"}},
		{lab + " --dry-run --json", "6", []string{`"restored"`, `"removed_at"`, "would restore"}},
		{lab + " " + other + " --skip-removed", "6", []string{"experiment 2: skipped 6 runs", "experiment 1: skipped 6 runs"}},
		{lab, "12", []string{"experiment 2: restored 6 runs", "experiment 3", "--skip-removed"}},
		{lab, "12", nil},
	} {
		out, code := outcomeOn(t, team, "archive merge "+step.arguments)
		out = strings.Join(strings.Fields(strings.ReplaceAll(out, directory, "")), " ")
		clitest.ExpectMentions(t, out, step.mentions...)
		runs := clitest.PlainRows(t, team, "select count(*) from runs")[0]
		if code != cmdenv.ExitDone || runs != step.runs || step.mentions == nil && strings.Contains(out, "removed") {
			t.Errorf("%s: exit code %d and %s runs, want %s runs:\n%s", step.arguments, code, runs, step.runs, out)
		}
	}
}

func TestLawSkippingEqualsMergingAndRemoving(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, night := range map[string]int{"before the accepted level": 5, "within it": 27, "its newest result": 31} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			directory := t.TempDir()
			lab := filepath.Join(directory, "lab.db")
			skipped := filepath.Join(directory, "skipped.db")
			removed := filepath.Join(directory, "removed.db")
			clitest.ImportNight(t, lab, 2, 8000)
			clitest.ImportNight(t, lab, night, 4000)
			clitest.ArchiveOutput(t, skipped, "archive", "merge", lab)
			clitest.ArchiveOutput(t, skipped, "archive", "remove", "experiment:2", "--yes")
			for night := 4; night <= 30; night += 2 {
				clitest.ImportNight(t, lab, night, 8000-4000*(night/26))
			}
			clitest.ArchiveOutput(t, lab, "history", "accept", "--fail-on", "throughput<-10%", "--reason", "slower disks")
			clitest.ArchiveOutput(t, skipped, "archive", "merge", lab, "--skip-removed")
			clitest.ArchiveOutput(t, removed, "archive", "merge", lab)
			clitest.ArchiveOutput(t, removed, "archive", "remove", "experiment:2", "--yes")
			expectSameAnswers(t, removed, skipped)
		})
	}
}
