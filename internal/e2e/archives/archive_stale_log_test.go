package archives_test

import (
	"bytes"
	"database/sql"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestCommandsRefuseAStaleLogUntilTheirAdviceIsFollowed(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "a.db")
	table := filepath.Join(dir, "a.csv")
	add := func(store string) {
		testenv.Must(t, os.WriteFile(table, []byte("store,threads,op,ops,throughput\n"+store+",10,set,1000,4000\n"), 0o600))
		clitest.ArchiveOutput(t, path, "import", table)
	}
	add("first")
	db, err := sql.Open("sqlite3", path)
	testenv.Must(t, err)
	_, err = db.ExecContext(t.Context(), "create table mine (x); vacuum") // puts every page into the log
	testenv.Must(t, err)
	log := clitest.FileBytes(t, path+"-wal")
	testenv.Must(t, db.Close())
	add("second")
	clitest.ArchiveOutput(t, path, "archive", "backup", filepath.Join(dir, "b.db"))
	testenv.Must(t, os.WriteFile(path+"-wal", log, 0o600))
	file := clitest.FileBytes(t, path)

	try := func(command string) (int, string) {
		args := strings.Fields(command)
		for i := range args {
			args[i] = strings.Replace(args[i], "DIR", dir, 1)
		}
		var stderr bytes.Buffer
		getenv := func(name string) string { return map[string]string{"BENCHCTL_ARCHIVE": path}[name] }
		code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: io.Discard, Stderr: &stderr, Getenv: getenv})
		return code, stderr.String()
	}
	var advice []string
	for _, command := range []string{
		"runs",
		"import DIR/a.csv",
		"archive upgrade",
		"archive verify",
		"archive backup DIR/c.db",
		"archive merge DIR/b.db",
		"archive merge --dry-run DIR/b.db",
		"compare --baseline DIR/a.db --archive DIR/b.db",
		"archive merge DIR/a.db --archive DIR/b.db",
	} {
		code, stderr := try(command)
		advice = regexp.MustCompile("`benchctl ([^`]+)`").FindStringSubmatch(stderr)
		if code != cmdenv.ExitArchive || advice == nil {
			t.Fatalf("%s: exit code %d\n%s", command, code, stderr)
		}
		if !bytes.Equal(file, clitest.FileBytes(t, path)) || !bytes.Equal(log, clitest.FileBytes(t, path+"-wal")) {
			t.Fatalf("%s changed the archive or its log", command)
		}
	}
	if code, stderr := try(advice[1]); code != 0 {
		t.Fatalf("%s: exit code %d\n%s", advice[1], code, stderr)
	}
	counts := clitest.ArchiveOutput(t, path, "sql", "--format", "csv", "select count(*) as runs, (select count(*) from mine) as mine from runs")
	if !bytes.Contains(counts, []byte("2,0")) {
		t.Errorf("the repaired archive has %s", counts)
	}
}
