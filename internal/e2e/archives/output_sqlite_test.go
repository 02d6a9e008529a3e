package archives_test

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/archive/sqlitefile"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// openDatabase creates an SQLite database, and keeps it open so that its side files exist.
func openDatabase(t *testing.T, path, journalMode string) {
	t.Helper()
	db, err := sql.Open("sqlite3", path)
	testenv.Must(t, err)
	t.Cleanup(func() { testenv.Must(t, db.Close()) })
	_, err = db.ExecContext(t.Context(), "pragma journal_mode = "+journalMode+"; create table mine (x); insert into mine values (1)")
	testenv.Must(t, err)
}

func TestNoWriterReplacesAnSQLiteFile(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return dir + "/" + name }
	openDatabase(t, at("open.db"), "wal")
	openDatabase(t, at("idle.db"), "delete")
	testenv.Must(t, os.MkdirAll(at("a/b"), 0o700))
	for link, target := range map[string]string{
		"link":         "idle.db",
		"link-to-link": "link",
		"dangling":     "idle.db-journal",
		"a/b/up":       "../../idle.db",
		"b":            "a/b",
	} {
		testenv.Must(t, os.Symlink(target, at(link)))
	}
	for link, target := range map[string]string{"hard": "idle.db", "hard-log": "open.db-wal", "hard-index": "open.db-shm"} {
		testenv.Must(t, os.Link(at(target), at(link)))
	}
	descriptor, err := os.Open(at("idle.db"))
	testenv.Must(t, err)
	defer descriptor.Close()
	refused := []string{fmt.Sprint("/dev/fd/", descriptor.Fd())}
	for name := range strings.FieldsSeq("open.db open.db-wal open.db-shm idle.db idle.db-wal idle.db-shm idle.db-journal new.db-wal " +
		"link link-to-link dangling b/up hard hard-log hard-index") {
		refused = append(refused, at(name))
	}
	if os.Geteuid() != 0 { // root reads every file
		testenv.Must(t, os.WriteFile(at("unreadable"), []byte("unknown"), 0o200))
		refused = append(refused, at("unreadable"))
	}
	writers := map[string]func(string) error{
		"create":        func(path string) error { return cmdenv.Create(path, writeNew) },
		"stream":        func(path string) error { return cmdenv.Stream(path, writeNew) },
		"checkWritable": func(path string) error { return cmdenv.CheckWritable("--plot", path) },
	}
	for name, write := range writers {
		for _, path := range refused {
			before, _ := os.ReadFile(path) // some do not exist
			err := write(path)
			after, _ := os.ReadFile(path)
			if !errors.Is(err, sqlitefile.ErrSQLite) || !bytes.Equal(before, after) {
				t.Errorf("%s %s: %v; it had %d bytes, and has %d", name, path, err, len(before), len(after))
			}
		}
		for file, old := range map[string]string{"text.db": "SQLite", "empty.db": "", "raft-wal": "old", "raft": "old"} {
			testenv.Must(t, os.WriteFile(at(file), []byte(old), 0o600))
			if err := write(at(file)); err != nil {
				t.Errorf("%s %s: %v", name, file, err)
			}
		}
	}
}

func TestNoCommandReplacesAnArchive(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	source := at("benchctl.db")
	testenv.Must(t, os.WriteFile(at("a.csv"), []byte("store,threads,op,ops,throughput\ns,10,set,1000,4000\n"), 0o600))
	clitest.ArchiveOutput(t, source, "import", at("a.csv"))
	clitest.ArchiveOutput(t, source, "plot", "throughput", "-o", at("chart.svg"))
	testenv.Must(t, os.Mkdir(at("review"), 0o700))
	for _, name := range []string{"copy.db", "copy.svg", "review/index.html"} {
		clitest.ArchiveOutput(t, source, "archive", "backup", at(name))
	}
	for _, c := range []struct {
		command, file string
		code          int
	}{
		{"export --format csv -o DIR/benchctl.db", "benchctl.db", cmdenv.ExitUsage},
		{"export --format csv -o DIR/benchctl.db-wal", "benchctl.db", cmdenv.ExitUsage},
		{"export --format csv -o DIR/copy.db", "copy.db", cmdenv.ExitUsage},
		{"export --format benchfmt -o DIR/copy.db", "copy.db", cmdenv.ExitUsage},
		{"plot throughput -o DIR/copy.svg", "copy.svg", cmdenv.ExitUsage},
		{"plot --from DIR/chart.svg -o DIR/copy.svg", "copy.svg", cmdenv.ExitUsage},
		{"run --store memory --plot DIR/copy.svg", "copy.svg", cmdenv.ExitUsage},
		{"suite run choose-a-store --report DIR/copy.db", "copy.db", cmdenv.ExitUsage},
		{"plot all -o DIR/copy.db-journal/", "copy.db", cmdenv.ExitUsage},
		{"report -o DIR/copy.db-journal", "copy.db", cmdenv.ExitUsage},
		{"archive backup DIR/copy.db-wal", "copy.db", cmdenv.ExitFailed},
		{"archive backup --replace DIR/benchctl.db-shm", "benchctl.db", cmdenv.ExitFailed},
		{"archive backup DIR/copy.svg-journal experiment:1", "copy.svg", cmdenv.ExitFailed},
		{"man -o DIR/copy.db-wal", "copy.db", cmdenv.ExitUsage},
		{"man -o DIR/copy.db-wal/man1", "copy.db", cmdenv.ExitUsage},
		{"profile -o DIR/copy.db-shm", "copy.db", cmdenv.ExitUsage},
		{"report -o DIR/review", "review/index.html", cmdenv.ExitFailed},
	} {
		args := append(strings.Fields(c.command), "--archive", source)
		for i := range args {
			args[i] = strings.Replace(args[i], "DIR", dir, 1)
		}
		before := clitest.FileBytes(t, at(c.file))
		var stderr bytes.Buffer
		code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: io.Discard, Stderr: &stderr, Getenv: func(string) string { return "" }})
		if code != c.code || !strings.Contains(stderr.String(), at(c.file)) {
			t.Errorf("%s: exit code %d, want %d and the file's name\n%s", c.command, code, c.code, &stderr)
		}
		if !bytes.Equal(before, clitest.FileBytes(t, at(c.file))) {
			t.Errorf("%s changed %s", c.command, c.file)
		}
	}
	clitest.ArchiveOutput(t, source, "archive", "backup", "--replace", at("copy.db"))
	clitest.ArchiveOutput(t, source, "plot", "--from", at("chart.svg"))
}

func writeNew(w io.Writer) error {
	_, err := io.WriteString(w, "new")
	return err
}
