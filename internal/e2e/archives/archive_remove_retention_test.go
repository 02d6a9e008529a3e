package archives_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/archivecmd"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// importCSV imports a text as one experiment, and returns the output.
func importCSV(t *testing.T, file, text string, flags ...string) string {
	t.Helper()
	csv := filepath.Join(filepath.Dir(file), "rows.csv")
	testenv.Must(t, os.WriteFile(csv, []byte(text), 0o600))
	return string(clitest.ArchiveOutput(t, file, append([]string{"import", csv}, flags...)...))
}

func expectOutcome(t *testing.T, file, line string, want int, mentions ...string) string {
	t.Helper()
	out, code := outcomeOn(t, file, line)
	if code != want {
		t.Errorf("%s: exit code %d, want %d:\n%s", line, code, want, out)
	}
	clitest.ExpectMentions(t, out, mentions...)
	return out
}

func expectExperiments(t *testing.T, file string, want ...string) {
	t.Helper()
	got := clitest.PlainRows(t, file, "select id from experiments order by id")
	if !slices.Equal(got, want) {
		t.Errorf("experiments %v remain, want %v", got, want)
	}
}

func TestARemovalListsLabelsAndRejectsAMistypedPattern(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	for _, build := range []string{"release-1", "nightly-7"} {
		importCSV(t, file, "store,label.build,op,ops,throughput\nalpha,"+build+",put,1000,4000\n")
	}
	expectOutcome(t, file, "archive remove NOT label.build:/^relaese/ --yes", cmdenv.ExitUsage, "label.build:/^relaese/ matches no run")
	expectOutcome(t, file, "archive remove NOT label.build:/^release/", cmdenv.ExitUsage, "build=nightly-7", "--yes")
	expectExperiments(t, file, "1", "2")
	expectOutcome(t, file, "archive remove NOT label.build:/^release/ --yes", cmdenv.ExitDone, "build=nightly-7")
	expectExperiments(t, file, "1")
}

func TestARetentionJob(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	file := filepath.Join(t.TempDir(), "a.db")
	for night := 1; night <= 3; night++ {
		clitest.ImportNight(t, file, night, 1000)
	}
	before, err := os.ReadFile(file)
	testenv.Must(t, err)
	const (
		remove    = "archive remove --yes "
		splitting = "2026-01-02T10:01:30Z"
		kept      = "experiment 2 is kept"
	)
	for _, c := range []struct {
		line    string
		code    int
		mention string
	}{
		{remove + "until:9000d", cmdenv.ExitDone, "removed 0 experiments"},
		{"archive remove until:9000d", cmdenv.ExitDone, "removed 0 experiments"},
		{remove + "--dry-run until:2025", cmdenv.ExitDone, "would remove 0 experiments"},
		{remove + "--json until:2025", cmdenv.ExitDone, `"experiments": []`},
		{remove + "since:2027", cmdenv.ExitDone, "removed 0"},
		{remove + "NOT NOT until:2025", cmdenv.ExitDone, "removed 0"},
		{remove + "until:2025 nodes:3 store:/a/ NOT experiment:1", cmdenv.ExitDone, "removed 0"},
		{remove + "until:" + splitting + " NOT experiment:1", cmdenv.ExitDone, kept},
		{remove + "--dry-run since:" + splitting, cmdenv.ExitDone, kept},
		{remove + "until:2025 store:alpah", cmdenv.ExitFailed, "alpah"},
		{remove + "until:2025 store:alpha,btea", cmdenv.ExitFailed, "btea"},
		{remove + "until:2025 store:/x/", cmdenv.ExitFailed, "store:/x/"},
		{remove + "until:2025 OR store:/x/", cmdenv.ExitFailed, "store:/x/"},
		{remove + "until:2025 NOT store:alpah", cmdenv.ExitFailed, "alpah"},
		{remove + "until:2025 NOT store:/x/", cmdenv.ExitFailed, "no run matches"},
		{remove + "until:2025 run:1 run:2", cmdenv.ExitFailed, "no run matches"},
		{remove + "until:2027 NOT store:/x/", cmdenv.ExitUsage, "store:/x/ matches no run"},
		{remove + "until:" + splitting + " store:alpha,btea", cmdenv.ExitUsage, "btea"},
		{remove + "NOT since:2025", cmdenv.ExitFailed, "no run matches"},
		{remove + "NOT (since:2025 nodes:3)", cmdenv.ExitFailed, "no run matches"},
		{remove + "NOT since:" + splitting, cmdenv.ExitUsage, "4 of the 6"},
		{remove + "until:2027 NOT since:" + splitting, cmdenv.ExitUsage, "4 of the 6"},
		{remove + "until:" + splitting + " store:alpha", cmdenv.ExitUsage, "3 of the 6"},
		{remove + "until:2025 OR store:alpha", cmdenv.ExitUsage, "3 of the 6"},
		{remove + "until:2027 last:1", cmdenv.ExitUsage, "1 of the 6"},
		{"archive backup " + file + ".part until:2025", cmdenv.ExitFailed, "no run matches"},
		{"archive backup " + file + ".part until:" + splitting, cmdenv.ExitUsage, "4 of the 6"},
	} {
		expectOutcome(t, file, c.line, c.code, c.mention)
	}
	after, err := os.ReadFile(file)
	if err != nil || !bytes.Equal(before, after) {
		t.Fatalf("the archive has changed (error: %v)", err)
	}

	var removed struct{ Runs, Split []int64 }
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, file, "archive", "remove", "until:"+splitting, "--yes", "--json"), &removed))
	if len(removed.Runs) != 6 || !slices.Equal(removed.Split, []int64{2}) {
		t.Errorf("got %+v, want 6 runs, and experiment 2 split", removed)
	}
	expectExperiments(t, file, "2", "3")
	for range 2 { // the second job finds an empty archive
		expectOutcome(t, file, remove+"until:2026", cmdenv.ExitDone)
		expectExperiments(t, file)
	}
	expectOutcome(t, file, remove+"last:1", cmdenv.ExitFailed, "no runs")
}

func TestRemovingAnImportWarnsOfTheRowsThatLaterImportsSkipped(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	file := filepath.Join(t.TempDir(), "a.db")
	good := "store,op,ops,throughput,started_at\n"
	for day := 10; day < 30; day++ {
		good += fmt.Sprintf("alpha,put,1000,40%d,2026-03-%[1]d\n", day)
	}
	out := importCSV(t, file, strings.Replace(good, "4015", "415", 1))
	if strings.Contains(out, "skipped") {
		t.Errorf("the first import skipped nothing, but says:\n%s", out)
	}
	clitest.ExpectMentions(t, importCSV(t, file, good), "19 runs already", "stay in experiment 1,")
	var again archivecmd.Imported
	testenv.Must(t, json.Unmarshal([]byte(importCSV(t, file, good, "--json")), &again))
	if !slices.Equal(again.KnownIn, []int64{1, 2}) {
		t.Errorf("the skipped runs are in experiments %v, want 1 and 2", again.KnownIn)
	}
	for _, flags := range []string{"--dry-run", "--dry-run --json", "--yes"} {
		expectOutcome(t, file, "archive remove experiment:1 "+flags, cmdenv.ExitDone, "! later imports (experiment 2) may need repeating")
	}
	clitest.ExpectMentions(t, importCSV(t, file, good), "imported 19 runs", "stay in experiment 2,")

	const bundled = "import --published zookeeper-vs-etcd"
	expectOutcome(t, file, bundled, cmdenv.ExitDone)
	clitest.PlainRows(t, file, "update runs set uid = 'earlier release ' || id where experiment = 4 returning id")
	expectOutcome(t, file, bundled, cmdenv.ExitDone, "stay in experiment 4,")
}
