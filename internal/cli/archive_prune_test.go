package cli

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// recordedSizings is an archive of release 0.7.0. Its experiments 1 and 2 are pooled sizings, with their
// samples and without evidence. Experiment 5 is a plain benchmark.
const recordedSizings = "compat/67b6055a/archive.db"

// verdictOf returns the verdict of a report as indented JSON.
func verdictOf(t *testing.T, archive string, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	args = append([]string{"report", "--json", "--archive", archive}, args...)
	code := run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }})
	var document struct{ Verdict json.RawMessage }
	if json.Unmarshal(stdout.Bytes(), &document) != nil || document.Verdict == nil {
		t.Fatalf("benchctl %q has no verdict; exit code %d\n%s", args, code, &stderr)
	}
	return fmt.Sprintf("exit code %d\n%s", code, document.Verdict)
}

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
			all = append(all, verdictOf(t, archive, question...))
		}
		return all
	}
	archive := unpackArchive(t, recordedSizings)
	want := answers(archive)
	expectMentions(t, want[0], `"requests"`, `"back_ns"`)

	merged := filepath.Join(t.TempDir(), "merged.db")
	archiveOutput(t, merged, "archive", "merge", archive)
	const withEvidence = "select count(*) from evidence e join runs r on r.id = e.run_id where r.experiment in (1, 2)"
	if got := fmt.Sprint(queryRows(t, merged, withEvidence)); got != "[[3]]" {
		t.Errorf("after a merge, %s sizing runs have evidence, want 3", got)
	}

	archiveOutput(t, archive, "archive", "prune", "experiment:1,2,5")
	archiveOutput(t, archive, "archive", "verify")
	if diff := cmp.Diff(want, answers(archive)); diff != "" {
		t.Error("the prune changed a verdict:", diff)
	}

	db, err := sql.Open("sqlite3", archive)
	testenv.Must(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "delete from evidence")
	testenv.Must(t, err)
	for _, question := range questions[2:] {
		if got := verdictOf(t, archive, question...); strings.HasPrefix(got, "exit code 0") || !strings.Contains(got, "samples") {
			t.Errorf("%q is judged without evidence:\n%s", question, got)
		}
	}
}

// A limit with many digits is judged from the samples. Afterwards it is unknown if a request is too close.
func TestPruneNeverGuessesAtAFineLimit(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := unpackArchive(t, recordedSizings)
	fastest := queryRows(t, archive, "select min(latency_ns) + 1 from samples where run_id = 1 and phase = 'load' and op = 'get'")
	near := []string{"experiment:1", "--require", fmt.Sprintf("service-p50<%vns", fastest[0][0])}
	far := []string{"experiment:1", "--require", "p50<9876543210ns"}
	want := verdictOf(t, archive, far...)
	archiveOutput(t, archive, "archive", "upgrade")
	if got := verdictOf(t, archive, near...); strings.Contains(got, "significant digits") {
		t.Errorf("the samples were not used:\n%s", got)
	}
	archiveOutput(t, archive, "archive", "prune", "experiment:1")
	expectMentions(t, verdictOf(t, archive, near...), "significant digits")
	if diff := cmp.Diff(want, verdictOf(t, archive, far...)); diff != "" {
		t.Error("the prune changed a verdict:", diff)
	}
}

func TestSlidesOfASizingNeedNoSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := unpackArchive(t, recordedSizings)
	slides := func() map[string][]byte {
		dir := t.TempDir()
		archiveOutput(t, archive, "report", "experiment:1", "-o", dir)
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
	archiveOutput(t, archive, "archive", "prune", "experiment:1")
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
