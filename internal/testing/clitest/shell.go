package clitest

import (
	"bytes"
	"database/sql"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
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
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(statement + "; update runs set seal = null"); err != nil {
		t.Fatal(err)
	}
}

// Synopsis checks that the command and flags in a usage synopsis exist.
func (s Shell) Synopsis(t *testing.T, line string) {
	words := regexp.MustCompile(`^(bin/)?benchctl( suite run|( [a-z]+)+)`).FindString(line)
	help := s.Must(t, words+" --help")
	if !strings.Contains(help, "Usage:\n  "+strings.TrimPrefix(words, "bin/")) {
		t.Errorf("%s is no command:\n%s", words, help)
	}
	for _, flag := range regexp.MustCompile(`[ \[]--?[a-z][a-z-]*`).FindAllString(strings.TrimPrefix(line, words), -1) {
		if !strings.Contains(help, " "+flag[1:]) {
			t.Errorf("%s has no flag %s", words, flag)
		}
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

// ImportNights imports 20 nights of two series. From the 13th night, p99 is 60 % higher and the
// columns have the values that `changed` returns.
func (s Shell) ImportNights(t *testing.T, flags string, columns []string, changed func(night int) []string) {
	t.Helper()
	var text strings.Builder
	rows := [][]string{append([]string{"store", "nodes", "threads", "op", "ops", "throughput", "p99_ns", "started_at"}, columns...)}
	for night := range 20 {
		p99 := 17_000_000 + night*7%5*100_001
		if night >= 12 {
			p99 += p99 * 6 / 10
		}
		for _, threads := range []string{"1", "10"} {
			row := []string{"etcd", "3", threads, "set", "10000", strconv.Itoa(4000 + night*3%7), strconv.Itoa(p99), fmt.Sprintf("2026-11-%02d", night+1)}
			rows = append(rows, append(row, changed(night)...))
		}
	}
	if err := csv.NewWriter(&text).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(s.Dir, "nights.csv"), []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Must(t, "benchctl import nights.csv "+flags)
}

// OnlyChange returns the single change of a history, after checking that the text and Markdown
// outputs print its command.
func (s Shell) OnlyChange(t *testing.T, arguments string) *jsondoc.Change {
	t.Helper()
	var h jsondoc.History
	if out := s.Must(t, "benchctl history --json "+arguments); json.Unmarshal([]byte(out), &h) != nil || len(h.Changes) != 1 {
		t.Fatalf("want one change:\n%s", out)
	}
	c := h.Changes[0]
	ExpectMentions(t, s.Must(t, "benchctl history --notes "+arguments), c.Sentence)
	if text := s.Must(t, "benchctl history "+arguments); !strings.Contains(text, "\n  "+c.Command+"\n") {
		t.Errorf("the text lacks %s:\n%s", c.Command, text)
	}
	markdown := s.Must(t, "benchctl history --format markdown "+arguments)
	if prose, _, found := strings.Cut(markdown, "```sh\n"+c.Command+"\n"); !found || regexp.MustCompile(`[^\\](<b>|\*a)`).MatchString(prose) {
		t.Errorf("the Markdown lacks the command, or is not escaped:\n%s", markdown)
	}
	return c
}

// Unwrapped runs a benchctl command, and returns its output on one line, with single spaces.
func (s Shell) Unwrapped(t *testing.T, command string) string {
	t.Helper()
	return strings.Join(strings.Fields(s.Must(t, "benchctl "+command)), " ")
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

// PastReport is the part of a JSON report that says which runs were used.
type PastReport struct {
	Verdict   *jsondoc.Verdict
	Workloads []struct {
		Series  []struct{ Runs int }
		Summary struct {
			Headline, Basis string
			Sentences       []string
			Ranking         []struct{ Entries []struct{ Side string } }
			Changes         []summary.Contradiction
			Experiments     []summary.ExperimentFinding
		}
	}
}

// PastReport returns the JSON report on a selection.
func (s Shell) PastReport(t *testing.T, selection string) (r PastReport) {
	t.Helper()
	testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl report --json "+selection)), &r))
	return r
}

// Ranked returns the sides of the first workload's first ranking, in order.
func (r PastReport) Ranked() (sides []string) {
	for _, e := range r.Workloads[0].Summary.Ranking[0].Entries {
		sides = append(sides, e.Side)
	}
	return sides
}

// ExpectDrawn plots chart.svg, checks the number of its runs, and returns the terminal's output.
func (s Shell) ExpectDrawn(t *testing.T, arguments string, runs int) string {
	t.Helper()
	said := s.Must(t, "benchctl plot "+arguments+" -o chart.svg 2>&1")
	p, err := present.ReadChart(filepath.Join(s.Dir, "chart.svg"))
	testenv.Must(t, err)
	if len(p.Runs) != runs || !strings.Contains(s.Must(t, "cat chart.svg"), fmt.Sprintf("%d runs", runs)) {
		t.Errorf("plot %s has %d runs, want %d", arguments, len(p.Runs), runs)
	}
	return said
}
