package archives_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestCompatDriverSource(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := expectWorkingPlugin(t, string(clitest.ReleaseFile(t, newestRelease, "driver/main.go")))
	expectWorkingRange(t, s)
	s.Must(t, "benchctl run lock --store minimal --nodes 1 --threads 2 --duration 50ms --warmup 20ms")
	s.Must(t, "benchctl run lock-takeover --store minimal --nodes 1 --param holders=2 --param session-timeout=1s")
}

func TestCompatLibraryProgram(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := buildOutsideModule(t, "program", string(clitest.ReleaseFile(t, newestRelease, "library/main.go")))
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "TMPDIR="+dir)}
	got := s.Must(t, "./program")
	want := "Regression: gate\ntrue\nRegression: gate\nRegression: gate\n"
	if got != want {
		t.Errorf("the program printed:\n%swant:\n%s", got, want)
	}
}

// buildOutsideModule builds a program in a new directory, which it returns. The source cannot import internal packages from there.
func buildOutsideModule(t *testing.T, name, source string) string {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "main.go")
	testenv.Must(t, os.WriteFile(file, []byte(source), 0o600))
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", filepath.Join(dir, name), file)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	return dir
}

// expectWorkingPlugin builds the plugin "minimal" from source and completes a verified run with it.
// It returns a shell that finds the plugin.
func expectWorkingPlugin(t *testing.T, source string) clitest.Shell {
	t.Helper()
	dir := buildOutsideModule(t, "benchctl-plugin-minimal", source)
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=benchctl.db", "BENCHCTL_PLUGIN_PATH="+dir, "TMPDIR="+dir)}
	s.Must(t, "benchctl plugin check minimal --case guarantees,create,set,get,delete,list")
	s.Must(t, "benchctl run create-set-delete --store minimal --nodes 1 --threads 2 --duration 50ms --warmup 20ms")
	got := s.Must(t, `benchctl sql --format csv "select store, state, guarantees ->> 'held_by' as held_by,
		(select sum(ops) > 0 and sum(errors) = 0 from summaries) as measured,
		(select group_concat(distinct result) from verdicts) as verdicts from runs"`)
	if want := "store,state,held_by,measured,verdicts\nminimal,complete,majority,1,held\n"; got != want {
		t.Errorf("archived run:\n%swant:\n%s", got, want)
	}
	return s
}

// expectWorkingRange checks that the plugin "minimal" is still recognized as a RangeReader, and
// that a run measures its range reads.
func expectWorkingRange(t *testing.T, s clitest.Shell) {
	t.Helper()
	s.Must(t, "benchctl plugin check minimal --case range")
	s.Must(t, "benchctl run range-list@1 --store minimal --nodes 1 --threads 1 --param keys=20 --duration 50ms --warmup 20ms")
	got := s.Must(t, `benchctl sql --format csv "select sum(ops) > 0 and sum(errors) = 0 as measured from summaries where op = 'range'"`)
	if want := "measured\n1\n"; got != want {
		t.Errorf("archived range reads:\n%swant:\n%s", got, want)
	}
}
