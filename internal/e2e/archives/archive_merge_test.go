package archives_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAMergeRestoresPrunedSamples(t *testing.T) {
	t.Parallel()
	const count = "select count(*) from chunks"
	full := clitest.ReleaseArchive(t, "9202f77")
	all := filepath.Join(t.TempDir(), "all.db")
	clitest.ArchiveOutput(t, all, "archive", "merge", full)
	clitest.ArchiveOutput(t, all, "archive", "prune", "experiment:1", "--yes")
	pruned := clitest.PlainRows(t, all, count)
	for _, step := range []struct {
		flags, mention string
		restores       bool
	}{
		{" --skip-removed", "skipped", false},
		{" --dry-run", "would restore", false},
		{"", "--skip-removed", true},
	} {
		expectOutcome(t, all, "archive merge "+full+step.flags, cmdenv.ExitDone, step.mention)
		got := clitest.PlainRows(t, all, count)
		if slices.Equal(got, clitest.PlainRows(t, full, count)) != step.restores || slices.Equal(got, pruned) == step.restores {
			t.Errorf("merge%s: %s chunks", step.flags, got)
		}
	}
	expectOutcome(t, all, "archive verify", cmdenv.ExitDone)
}

func TestAMergeFailsDuringARunAndCopiesItAfterAKill(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	source := filepath.Join(t.TempDir(), "killed.db")
	into := filepath.Join(t.TempDir(), "new.db")
	s := clitest.Start(t, source, "run", "put-get-mix", "raftembed", "--nodes", "1", "--threads", "1", "--param", "keys=10", "--warmup", "0s", "--duration", "10m")
	s.Measuring()
	expectOutcome(t, into, "archive merge "+source+" --dry-run", cmdenv.ExitLeftBehind, "run 1")
	expectOutcome(t, into, "archive merge "+source, cmdenv.ExitLeftBehind, "run 1")
	testenv.Must(t, s.Cmd.Process.Kill())
	s.Wait()
	s.NoneLeft()
	expectOutcome(t, into, "archive merge "+source, cmdenv.ExitDone)
	expectOutcome(t, into, "archive verify", cmdenv.ExitDone)
	want := clitest.PlainRows(t, source, "select 'interrupted ' || sum(count) from chunks")
	got := clitest.PlainRows(t, into, "select state || ' ' || (select sum(ops + errors) from summaries) from runs")
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
