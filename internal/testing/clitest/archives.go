package clitest

import (
	"bytes"
	"compress/gzip"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// PlainRows returns the rows of a query with one column, as another SQLite client reads them.
func PlainRows(t *testing.T, file, query string) (all []string) {
	t.Helper()
	db, err := sql.Open("sqlite3", file)
	testenv.Must(t, err)
	defer db.Close()
	rows, err := db.QueryContext(t.Context(), query)
	testenv.Must(t, err)
	defer rows.Close()
	for rows.Next() {
		var text string
		testenv.Must(t, rows.Scan(&text))
		all = append(all, text)
	}
	testenv.Must(t, rows.Err())
	return all
}

// VerdictOf returns the verdict of a report as indented JSON.
func VerdictOf(t *testing.T, archive string, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	args = append([]string{"report", "--json", "--archive", archive}, args...)
	code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }})
	var document struct{ Verdict json.RawMessage }
	if json.Unmarshal(stdout.Bytes(), &document) != nil || document.Verdict == nil {
		t.Fatalf("benchctl %q has no verdict; exit code %d\n%s", args, code, &stderr)
	}
	return fmt.Sprintf("exit code %d\n%s", code, document.Verdict)
}

// ImportNight imports one experiment, in which alpha has the given throughput.
func ImportNight(t *testing.T, file string, night, throughput int) {
	t.Helper()
	var text strings.Builder
	text.WriteString("store,nodes,threads,workload,op,ops,throughput,started_at\n")
	for repeat := range 3 {
		started := fmt.Sprintf("2026-01-%02dT10:0%d:00Z", night, repeat)
		fmt.Fprintf(&text, "alpha,3,4,kv,put,100000,%d,%s\n", throughput+night*7%23+repeat, started)
		fmt.Fprintf(&text, "beta,3,4,kv,put,100000,%d,%s\n", 9000+night*5%17+repeat, started)
	}
	csv := filepath.Join(filepath.Dir(file), "night.csv")
	testenv.Must(t, os.WriteFile(csv, []byte(text.String()), 0o600))
	ArchiveOutput(t, file, "import", csv)
}

// ArchiveOutput runs a command on an archive in this process and returns its standard output.
func ArchiveOutput(t *testing.T, file string, args ...string) []byte {
	t.Helper()
	return archiveOutputWith(t, nil, file, args...)
}

// archiveOutputWith is like [ArchiveOutput], with some environment variables.
func archiveOutputWith(t *testing.T, variables map[string]string, file string, args ...string) []byte {
	t.Helper()
	var stdout, stderr bytes.Buffer
	getenv := func(name string) string { return variables[name] }
	env := cmdenv.Environment{Args: append(args, "--archive", file), Stdout: &stdout, Stderr: &stderr, Getenv: getenv}
	if code := cli.Run(t.Context(), env); code != cmdenv.ExitDone {
		t.Fatalf("benchctl %q: exit code %d\n%s%s", args, code, &stdout, &stderr)
	}
	return stdout.Bytes()
}

// QueryRows returns the rows of `sql --json`, with the values in column order.
func QueryRows(t *testing.T, file, query string) [][]any {
	t.Helper()
	var objects []json.RawMessage
	DecodeExact(t, ArchiveOutput(t, file, "sql", query, "--json"), &objects)
	rows := make([][]any, len(objects))
	for i, object := range objects {
		decoder := json.NewDecoder(bytes.NewReader(object))
		decoder.UseNumber()
		// The tokens are an opening brace, followed by alternating names and scalar
		// values.
		for n := 0; decoder.More(); n++ {
			token, err := decoder.Token()
			testenv.Must(t, err)
			if n > 0 && n%2 == 0 {
				rows[i] = append(rows[i], token)
			}
		}
	}
	return rows
}

// UnpackArchive returns the path of a copy of an archive in testdata, which may be compressed.
func UnpackArchive(t testing.TB, name string) string {
	t.Helper()
	original, err := os.Open(testenv.Fixture(name))
	testenv.Must(t, err)
	defer original.Close()
	var unpacked io.Reader = original
	if strings.HasSuffix(name, ".gz") {
		unpacked, err = gzip.NewReader(original)
		testenv.Must(t, err)
	}
	content, err := io.ReadAll(unpacked)
	testenv.Must(t, err)
	file := filepath.Join(t.TempDir(), "archive.db")
	testenv.Must(t, os.WriteFile(file, content, 0o600))
	return file
}

// ExitCodeOn runs a command on an archive in this process, logs its output, and returns its exit code.
func ExitCodeOn(t *testing.T, file string, args ...string) int {
	t.Helper()
	var output bytes.Buffer
	code := cli.Run(t.Context(), cmdenv.Environment{
		Args: append(args, "--archive", file), Stdout: &output, Stderr: &output, Getenv: func(string) string { return "" },
	})
	t.Logf("%q:\n%s", args, &output)
	return code
}

// ExpectExit runs a command on an archive in this process, and returns all its output.
func ExpectExit(t *testing.T, want int, file string, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	env := cmdenv.Environment{Args: append(args, "--archive", file), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }}
	if code := cli.Run(t.Context(), env); code != want {
		t.Fatalf("benchctl %q: exit code %d, want %d\n%s", args, code, want, &out)
	}
	return out.String()
}
