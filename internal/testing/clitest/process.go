package clitest

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Process is a benchctl process, with its archive and its output.
type Process struct {
	T         *testing.T
	Cmd       *exec.Cmd
	Bin       string
	Temporary string // its $TMPDIR
	Archive   string
	Stderr    bytes.Buffer
	Stdout    bytes.Buffer
}

// Start runs benchctl on an archive, in the background.
func Start(t *testing.T, archive string, args ...string) *Process {
	t.Helper()
	return StartIn(t, "", nil, archive, args...)
}

// StartIn is like [Start], with a working directory and extra environment variables.
func StartIn(t *testing.T, dir string, env []string, archive string, args ...string) *Process {
	t.Helper()
	s := Prepared(t, dir, env, archive, args...)
	s.Begin()
	return s
}

// Prepared is like [StartIn], but does not start the process.
func Prepared(t *testing.T, dir string, env []string, archive string, args ...string) *Process {
	t.Helper()
	s := &Process{T: t, Bin: Installed(t), Temporary: t.TempDir(), Archive: archive}
	s.Cmd = exec.Command(filepath.Join(s.Bin, "benchctl"), append(args, "--archive", archive)...)
	s.Cmd.Dir = dir
	s.Cmd.Env = append(append(os.Environ(), "TMPDIR="+s.Temporary), env...)
	s.Cmd.Stdout, s.Cmd.Stderr = &s.Stdout, &s.Stderr
	return s
}

// Begin starts a prepared process, which is killed when the test ends.
func (s *Process) Begin() {
	s.T.Helper()
	testenv.Must(s.T, s.Cmd.Start())
	s.T.Cleanup(func() {
		_ = s.Cmd.Process.Kill()
		if s.T.Failed() && s.Cmd.ProcessState == nil { // the output may explain why the test timed out
			s.T.Logf("benchctl ended with %d, and said:\n%s", s.WaitWithin(time.Minute), &s.Stderr)
		}
	})
}

// Wait returns the exit code.
func (s *Process) Wait() int {
	s.T.Helper()
	return s.WaitWithin(5 * time.Minute)
}

// WaitWithin returns the exit code. It ends the test if the process outlasts the time limit.
func (s *Process) WaitWithin(timeLimit time.Duration) int {
	s.T.Helper()
	done := make(chan error, 1)
	go func() { done <- s.Cmd.Wait() }()
	select {
	case err := <-done:
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			s.T.Fatal(err)
		}
		return s.Cmd.ProcessState.ExitCode()
	case <-time.After(timeLimit):
		s.T.Fatalf("benchctl does not end:\n%s", s.Stderr.String())
		return 0
	}
}

// Ask runs a query on the archive and returns the result as CSV without a header.
func (s *Process) Ask(query string) string {
	s.T.Helper()
	out, err := exec.Command(filepath.Join(s.Bin, "benchctl"), "sql", "--format", "csv", "--archive", s.Archive, query).CombinedOutput()
	if err != nil {
		return string(out)
	}
	_, rows, _ := strings.Cut(string(out), "\n")
	rows = strings.TrimSpace(rows)
	if rows == `""` { // CSV for a row of one null
		return ""
	}
	return rows
}

// Expect runs a query on the archive and checks the result.
func (s *Process) Expect(query, want string) {
	s.T.Helper()
	if got := s.Ask(query); got != want {
		s.T.Errorf("%s\ngot  %s\nwant %s", query, got, want)
	}
}

// Eventually waits until ok returns true.
func Eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(10 * time.Minute)
	for !ok() {
		if time.Now().After(deadline) {
			t.Fatalf("not in time: %s", what)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// Is reports whether an SQL condition holds in the archive. Unlike [Process.Ask], it
// starts no process, because polling with new processes would cost more than the run
// itself.
func (s *Process) Is(condition string) bool {
	s.T.Helper()
	db, err := sql.Open("sqlite3", "file:"+url.PathEscape(s.Archive)+"?mode=ro")
	testenv.Must(s.T, err)
	defer db.Close()
	var holds bool
	err = db.QueryRow("select " + condition).Scan(&holds)
	return err == nil && holds // there may be no archive yet
}

// Measuring waits until samples of a measured phase are in the archive.
func (s *Process) Measuring() {
	s.T.Helper()
	Eventually(s.T, "samples in the archive", func() bool {
		return s.Is("exists (select 1 from chunks join phases using (run_id, phase) where not warmup)")
	})
}

// Verify checks that `archive verify` accepts the archive.
func (s *Process) Verify() {
	s.T.Helper()
	out, err := exec.CommandContext(context.Background(), filepath.Join(s.Bin, "benchctl"), "archive", "verify", "--archive", s.Archive).CombinedOutput()
	if err != nil {
		s.T.Errorf("archive verify: %v\n%s", err, out)
	}
}

// ExpectSums checks that the three places in which the archive counts operations agree.
func (s *Process) ExpectSums() {
	s.T.Helper()
	wrong := s.Ask(`
		with a as (select run_id, sum(ops + errors) n from summaries group by run_id),
		     b as (select run_id, sum(ops + errors) n from thread_seconds group by run_id),
		     c as (select run_id, count(*) n from samples group by run_id)
		select a.run_id, a.n, b.n, c.n from a left join b using (run_id) left join c using (run_id)
		where a.n is not b.n or b.n is not c.n`)
	if wrong != "" {
		s.T.Errorf("run, summaries, thread_seconds, samples: %s", wrong)
	}
}

// Accepts reports whether a server accepts TCP connections at an address.
func Accepts(address string) bool {
	connection, err := net.DialTimeout("tcp", address, 2*time.Second)
	return err == nil && connection.Close() == nil
}

// Integer parses a decimal integer, which may have spaces around it.
func Integer(t *testing.T, text string) int64 {
	t.Helper()
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	testenv.Must(t, err)
	return n
}

// Rows runs a query on the archive. Every column of the result must be an integer.
func (s *Process) Rows(query string) (rows [][]int64) {
	s.T.Helper()
	for line := range strings.Lines(s.Ask(query)) {
		var row []int64
		for value := range strings.SplitSeq(line, ",") {
			row = append(row, Integer(s.T, value))
		}
		rows = append(rows, row)
	}
	return rows
}

// Ends waits for benchctl to exit with one of the given codes, and checks for leftovers.
func (s *Process) Ends(how string, codes ...int) {
	s.T.Helper()
	if code := s.Wait(); !slices.Contains(codes, code) {
		s.T.Errorf("%s: exit code %d, want %v:\n%s", how, code, codes, s.Stderr.String())
	}
	if left := Remains(s.Temporary); left != "" {
		s.T.Errorf("left behind after %s: %s", how, left)
	}
}

// Says runs benchctl on the archive. It checks the exit code, and checks that the output
// matches the pattern.
func (s *Process) Says(pattern string, code int, args ...string) {
	s.T.Helper()
	cmd := exec.Command(filepath.Join(s.Bin, "benchctl"), append(args, "--archive", s.Archive)...)
	out, _ := cmd.CombinedOutput() // the exit code is checked below
	if got := cmd.ProcessState.ExitCode(); got != code || !regexp.MustCompile(pattern).Match(out) {
		s.T.Errorf("%v: exit code %d, want %d and %s:\n%s", args, got, code, pattern, out)
	}
}

// As makes a command run as the given user.
func As(id int, cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(id), Gid: uint32(id)}}
	return cmd
}

// ExpectWarning checks whether any run has a warning with the code.
func (s *Process) ExpectWarning(code string, want bool) {
	s.T.Helper()
	if s.Is("exists (select 1 from runs, json_each(warning_details) where value ->> 'code' = '"+code+"')") != want {
		s.T.Errorf("want the warning %s: %v; got\n%s", code, want, s.Ask("select warnings from runs"))
	}
}
