package clitest

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Shell runs command lines in a working directory, as a user would.
type Shell struct {
	Dir string
	Env []string
}

// Run runs a line with sh. A non-zero exit code is not an error.
func (s Shell) Run(line string) (stdout, stderr string, code int, err error) {
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir, cmd.Env = s.Dir, s.Env
	var out, log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &log
	err = cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return out.String(), log.String(), exit.ExitCode(), nil
	}
	return out.String(), log.String(), 0, err
}

// Must runs a line and fails the test if the line fails.
func (s Shell) Must(t *testing.T, line string) string {
	t.Helper()
	stdout, stderr, code, err := s.Run(line)
	if err != nil || code != cmdenv.ExitDone {
		t.Errorf("%s\nexits with %d, %v:\n%s", line, code, err, stderr)
	}
	return stdout
}

// Change edits the archive with an SQL statement, and removes the checksums of its runs.
func (s Shell) Change(t *testing.T, statement string) {
	t.Helper()
	db, err := sql.Open("sqlite3", filepath.Join(s.Dir, "benchctl.db"))
	testenv.Must(t, err)
	defer db.Close()
	if _, err := db.Exec(statement + "; update runs set seal = null"); err != nil {
		t.Fatal(err)
	}
}

// ExpectExit runs a command line, checks its exit code, and returns its standard output.
func (s Shell) ExpectExit(t *testing.T, command string, want int) string {
	t.Helper()
	stdout, stderr, code, err := s.Run(command)
	if err != nil || code != want {
		t.Fatalf("%s exits with %d, want %d: %v\n%s%s", command, code, want, err, stdout, stderr)
	}
	return stdout
}

// TableOverTime has the members of a JSON table that the tests read.
type TableOverTime struct {
	Headline      string
	SincePrevious string `json:"since_previous"`
	Experiments   []struct {
		Experiment int64
		Cases      json.RawMessage
	}
}

// HistoryShell returns a shell in a new directory, whose archive is benchctl.db.
func HistoryShell(t *testing.T) Shell {
	t.Helper()
	dir := t.TempDir()
	return Shell{dir, append(os.Environ(), "BENCHCTL_ARCHIVE=benchctl.db", "TMPDIR="+dir)}
}

// ShellAfter returns a shell whose archive has the experiments, numbered from 1.
func ShellAfter(t *testing.T, experiments ...PastWork) Shell {
	t.Helper()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	s := HistoryShell(t)
	into, err := archive.Open(t.Context(), filepath.Join(s.Dir, "benchctl.db"))
	testenv.Must(t, err)
	for _, p := range experiments {
		p.ArchiveInto(t, into)
	}
	testenv.Must(t, into.Close())
	return s
}
