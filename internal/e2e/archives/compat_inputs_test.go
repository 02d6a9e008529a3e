package archives_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/archivecmd"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// releaseInput copies a file from the inputs of a release to a new directory.
func releaseInput(t *testing.T, release, name string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	testenv.Must(t, os.WriteFile(file, clitest.ReleaseFile(t, release, filepath.Join("inputs", name)), 0o600))
	return file
}

func TestCompatRepeatedImportAddsNoRun(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		release    string
		table      string
		flags      string // as in experiments.command
		experiment int64
		runs       int
	}{
		{release: "cc0754ce", table: "redis.csv", flags: "--set store=redis --set threads=10", experiment: 6, runs: 1},
		{release: "cc0754ce", table: "sizes.csv", experiment: 14, runs: 2},
		{
			release: "cc0754ce",
			table:   "tails.csv",
			flags: "--set nodes=3 --set failures=included --column tail=p99:us --column Date=started_at:dmy " +
				"--column ratio=param.ratio --column param.release=text --column host=ignore",
			experiment: 7,
			runs:       3,
		},
		{release: "d5495f57", table: "nights.csv", flags: "--set workload=nightly --set nodes=3", experiment: 8, runs: 11},
		{release: "d5495f57", table: "next.csv", flags: "--set workload=nightly --set nodes=3", experiment: 9, runs: 1},
		{release: "d5495f57", table: "builds.csv", experiment: 10, runs: 8},
		{release: "787fbf97", table: "nights.csv", flags: "--set workload=nightly", experiment: 11, runs: 7},
		{release: "1b3ea99c", table: "unknown.csv", flags: "--set workload=nightly", experiment: 10, runs: 3},
		{release: "1b3ea99c", table: "stated.csv", flags: "--set workload=nightly --set failures=excluded", experiment: 11, runs: 3},
	} {
		t.Run(c.release+"/"+c.table, func(t *testing.T) {
			t.Parallel()
			args := append([]string{"import", releaseInput(t, c.release, c.table), "--json"}, strings.Fields(c.flags)...)
			var got archivecmd.Imported
			clitest.DecodeExact(t, clitest.ArchiveOutput(t, clitest.ReleaseArchive(t, c.release), args...), &got)
			if len(got.Runs) != 0 || got.Known != c.runs || !slices.Equal(got.KnownIn, []int64{c.experiment}) {
				t.Errorf("got %#v, want only %d known runs in experiment %d", got, c.runs, c.experiment)
			}
		})
	}
}

func TestCompatMergeRecognizesARemovedExperiment(t *testing.T) {
	t.Parallel()
	file := clitest.ReleaseArchive(t, "cc0754ce")
	backup := releaseInput(t, "cc0754ce", "removed.db")
	merge := func(flags ...string) archive.Merged {
		var merged []archive.Merged
		args := append([]string{"archive", "merge", backup, "--json"}, flags...)
		clitest.DecodeExact(t, clitest.ArchiveOutput(t, file, args...), &merged)
		if len(merged) != 1 {
			t.Fatalf("got %+v, want one source", merged)
		}
		return merged[0]
	}
	got := merge("--skip-removed")
	if got.Runs != 0 || got.Experiments != 0 || len(got.Skipped) != 1 || len(got.Restored) != 0 {
		t.Errorf("with --skip-removed: got %+v, want one skipped experiment and nothing new", got)
	}
	got = merge()
	if got.Runs != 1 || got.Experiments != 1 || len(got.Skipped) != 0 || len(got.Restored) != 1 {
		t.Errorf("got %+v, want one restored experiment with one run", got)
	}
	// Experiment 15 and its run 83 were the newest, and their numbers stay reserved after their removal.
	if rows := clitest.QueryRows(t, file, "select id from runs where id = 84 and experiment = 16"); len(rows) != 1 {
		t.Error("the restored run is not run 84 of experiment 16")
	}
}
