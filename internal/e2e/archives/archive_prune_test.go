package archives_test

import (
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// recordedSizings is an archive of release 0.7.0. Its experiments 1 and 2 are pooled sizings, with their
// samples and without evidence. Experiment 5 is a plain benchmark.
const recordedSizings = "compat/67b6055a/archive.db"

func TestVerdictsNeedNoSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	questions := [][]string{
		{"experiment:1"},
		{"experiment:2"},
		{"experiment:1", "--require", "p50<2.55ms"},
		{"experiment:2", "--require", "set:service-p50<=40ms"},
		{"experiment:5", "--require", "stddev<1s"},
	}
	answers := func(archive string) (all []string) {
		for _, question := range questions {
			all = append(all, clitest.VerdictOf(t, archive, question...))
		}
		return all
	}
	archive := clitest.UnpackArchive(t, recordedSizings)
	want := answers(archive)
	clitest.ExpectMentions(t, want[0], `"requests"`, `"back_ns"`)

	merged := filepath.Join(t.TempDir(), "merged.db")
	clitest.ArchiveOutput(t, merged, "archive", "merge", archive)
	const withEvidence = "select count(*) from evidence e join runs r on r.id = e.run_id where r.experiment in (1, 2)"
	if got := fmt.Sprint(clitest.QueryRows(t, merged, withEvidence)); got != "[[3]]" {
		t.Errorf("after a merge, %s sizing runs have evidence, want 3", got)
	}

	clitest.ArchiveOutput(t, archive, "archive", "prune", "experiment:1,2,5")
	clitest.ArchiveOutput(t, archive, "archive", "verify")
	if diff := cmp.Diff(want, answers(archive)); diff != "" {
		t.Error("the prune changed a verdict:", diff)
	}

	db, err := sql.Open("sqlite3", archive)
	testenv.Must(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "delete from evidence")
	testenv.Must(t, err)
	for _, question := range questions[2:] {
		if got := clitest.VerdictOf(t, archive, question...); strings.HasPrefix(got, "exit code 0") || !strings.Contains(got, "samples") {
			t.Errorf("%q is judged without evidence:\n%s", question, got)
		}
	}
}

// A limit with many digits is judged from the samples. Afterwards it is unknown if a request is too close.
func TestPruneNeverGuessesAtAFineLimit(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, recordedSizings)
	fastest := clitest.QueryRows(t, archive, "select min(latency_ns) + 1 from samples where run_id = 1 and phase = 'load' and op = 'get'")
	near := []string{"experiment:1", "--require", fmt.Sprintf("service-p50<%vns", fastest[0][0])}
	far := []string{"experiment:1", "--require", "p50<9876543210ns"}
	want := clitest.VerdictOf(t, archive, far...)
	clitest.ArchiveOutput(t, archive, "archive", "upgrade")
	if got := clitest.VerdictOf(t, archive, near...); strings.Contains(got, "significant digits") {
		t.Errorf("the samples were not used:\n%s", got)
	}
	clitest.ArchiveOutput(t, archive, "archive", "prune", "experiment:1")
	clitest.ExpectMentions(t, clitest.VerdictOf(t, archive, near...), "significant digits")
	if diff := cmp.Diff(want, clitest.VerdictOf(t, archive, far...)); diff != "" {
		t.Error("the prune changed a verdict:", diff)
	}
}

func TestSlidesOfASizingNeedNoSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, recordedSizings)
	slides := func() map[string][]byte {
		dir := t.TempDir()
		clitest.ArchiveOutput(t, archive, "report", "experiment:1", "-o", dir)
		files, err := filepath.Glob(filepath.Join(dir, "slides", "*.png"))
		testenv.Must(t, err)
		contents := map[string][]byte{}
		for _, file := range files {
			contents[filepath.Base(file)], err = os.ReadFile(file)
			testenv.Must(t, err)
		}
		return contents
	}
	before := slides()
	clitest.ArchiveOutput(t, archive, "archive", "prune", "experiment:1")
	after := slides()
	if len(before) != 6 || len(after) != 6 {
		t.Fatalf("%d slides before the prune and %d after it, want 6", len(before), len(after))
	}
	for name := range before {
		if !bytes.Equal(before[name], after[name]) {
			t.Errorf("the prune changed %s", name)
		}
	}
}
