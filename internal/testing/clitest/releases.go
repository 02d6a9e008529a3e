package clitest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// NightsShell returns a shell with a copy of an archive, and the jobs' files.
func NightsShell(t *testing.T, name string) Shell {
	t.Helper()
	s := HistoryShell(t)
	testenv.Must(t, os.Rename(UnpackArchive(t, "nights/"+name+".db.gz"), filepath.Join(s.Dir, "benchctl.db")))
	for _, file := range []string{"experiment.yaml", "nightly.yaml"} {
		content := FileBytes(t, testenv.Fixture("nights/"+file))
		testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, file), content, 0o600))
	}
	return s
}

// SteadyNights puts the experiments on consecutive days of one idle machine, with a steady throughput. The
// jobs' baseline must be a fixed build, so the bundled etcd keeps the version that the first night had.
func (s Shell) SteadyNights(t *testing.T, jobs int) {
	t.Helper()
	day := func(column, experiment string) string {
		return fmt.Sprintf("%s = strftime('%%Y-%%m-%%dT%%H:%%M:%%fZ', '2020-01-01', ((%[2]s - 1) / %[3]d) || ' days', %[2]s || ' minutes')",
			column, experiment, jobs)
	}
	s.Change(t, `update experiments set `+day("created_at", "id")+`;
		update runs set `+day("started_at", "experiment")+`, `+day("ended_at", "experiment")+`,
			environment = (select environment from runs where id = 1), warnings = '[]', warning_details = null, client_cpu_seconds = 0, client_stalls = 0;
		update runs set store_version = (select store_version from runs where store = 'etcd' order by id limit 1) where store = 'etcd';
		update phases set foreign_cpu_seconds = 0;
		update summaries set throughput = 1000 + run_id % 7, throughput_per_thread = (1000 + run_id % 7) / 2.0,
			seconds = ops / (1000.0 + run_id % 7) where ops > 0`)
}

// ExpectGate checks the status of a history gate, and returns its history.
func (s Shell) ExpectGate(t *testing.T, selection string, want verdict.Status) (h jsondoc.History) {
	t.Helper()
	stdout, stderr, _, err := s.Run("benchctl history --json --fail-on 'throughput<-10%' " + selection)
	testenv.Must(t, err)
	if json.Unmarshal([]byte(stdout), &h) != nil {
		t.Fatalf("history %s: %s", selection, stderr)
	}
	if h.Verdict.Status != want {
		t.Errorf("history %s: %s, want %s: %q %q", selection, h.Verdict.Status, want, h.Verdict.Obstacles, h.Verdict.Notes)
	}
	return h
}

// CompatDir has a directory for each release, with files that the release produced. The
// README.md in CompatDir describes the files.
const CompatDir = "internal/cli/testdata/compat"

// Releases lists the releases, oldest first.
var Releases = []string{
	"9202f77",  // 0.1.0
	"2ea75c2",  // 0.2.0
	"e1024905", // 0.3.0
	"fe603a43", // 0.4.0
	"2021348d", // 0.5.0
	"c8679020", // 0.6.0
	"67b6055a", // 0.7.0
	"ebc548c9", // 0.8.0
	"5cb01816", // 0.9.0
	"edc2a411", // 0.10.0
	"3ae56f03", // 0.11.0
	"cc0754ce", // 0.12.0
	"d5495f57", // 0.13.0
	"787fbf97", // 0.14.0
	"1b3ea99c", // 0.15.0
}

// ReleasesSince returns `first` and all later releases.
func ReleasesSince(first string) []string {
	return Releases[slices.Index(Releases, first):]
}

// ReleaseFile reads a file of a release.
func ReleaseFile(t *testing.T, release, name string) []byte {
	t.Helper()
	return FileBytes(t, filepath.Join(testenv.Path(CompatDir), release, name))
}

// ReleaseArchive copies the archive of a release to benchctl.db in a new directory.
func ReleaseArchive(t *testing.T, release string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "benchctl.db")
	testenv.Must(t, os.WriteFile(file, ReleaseFile(t, release, "archive.db"), 0o600))
	return file
}

// DecodeExact decodes JSON and keeps numbers as text, since a float64 would round
// nanosecond timestamps.
func DecodeExact(t *testing.T, data []byte, into any) {
	t.Helper()
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	if err := decoder.Decode(into); err != nil {
		t.Fatalf("decode JSON: %v\n%s", err, data)
	}
}

// ImportPuts imports ten nights of rows without a phase.
func (s Shell) ImportPuts(t *testing.T, month, throughput int) {
	t.Helper()
	var text strings.Builder
	text.WriteString("store,nodes,threads,workload,op,ops,throughput,started_at\n")
	for day := 10; day < 20; day++ {
		fmt.Fprintf(&text, "alpha,3,16,put-then-get@2,put,100000,%d,2026-%02d-%d\n", throughput+day*7%23, month, day)
	}
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "puts.csv"), []byte(text.String()), 0o600))
	s.Must(t, "benchctl import puts.csv")
}
