package clitest

import (
	"database/sql"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/advicetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// noneLeft is the testscript version of Process.NoneLeft.
func noneLeft(ts *testscript.TestScript, _ bool, _ []string) {
	if left := Remains(ts.Getenv("TMPDIR")); left != "" {
		ts.Fatalf("left behind: %s", left)
	}
}

// RunScripts runs the testscript files in the calling package's testdata directory.
func RunScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata",
		UpdateScripts:       os.Getenv("UPDATE") != "",
		RequireUniqueNames:  true,
		ContinueOnError:     true, // report every failed assertion of a script
		RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			// Each script gets its own temporary directory, so that it can check for
			// leftovers.
			e.Setenv("TMPDIR", filepath.Join(e.WorkDir, "tmp"))
			e.Setenv("COLUMNS", unwrappedColumns)
			e.Setenv(testenv.StageVariable, os.Getenv(testenv.StageVariable))
			advicetest.WatchAdvice(e)
			e.Setenv("GOGC", "400") // short commands then need no garbage collection
			bin, _, _ := strings.Cut(e.Getenv("PATH"), string(filepath.ListSeparator))
			e.Setenv("BIN", bin) // benchctl and the plugins
			e.Setenv("COMPAT", testenv.Fixture("compat"))
			e.Setenv("ARCHIVES", testenv.ArchiveFixture(".")) // written by older releases
			e.Setenv("PLUGINS", testenv.Path("plugins"))
			e.Values[testKey{}] = e.T()
			return os.Mkdir(filepath.Join(e.WorkDir, "tmp"), 0o700)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits":     exits,
			"mountfull": mountFull,
			"needs":     needs,
			"noneleft":  noneLeft,
			"readonly":  mountReadOnly,
			"sqlite":    change,
		},
	})
}

// testKey is the key of the script's test in Env.Values.
type testKey struct{}

// needs implements the script command `needs REQUIREMENT`, which must come first in a
// script. It skips the script as testenv.Need does.
func needs(ts *testscript.TestScript, _ bool, args []string) {
	t := ts.Value(testKey{}).(testing.TB)
	switch r := testenv.Requirement(strings.Join(args, " ")); r {
	case testenv.Root:
		testenv.NeedRoot(t)
	case "cgroups":
		NeedCgroups(t)
	case testenv.Time:
		testenv.Slow(t)
	case testenv.QuietMachine:
		testenv.Quiet(t)
	case testenv.Namespaces:
		NeedNamespaces(t)
	case testenv.Seccomp:
		NeedSeccomp(t)
	case testenv.FUSE:
		testenv.NeedFUSE(t)
	case testenv.ZooKeeper:
		drivertest.Needs(t, zookeeper.Driver())
	case testenv.Redis:
		drivertest.Needs(t, redis.Driver())
	case testenv.Python:
		testenv.NeedProgram(t, r, "python3")
	case testenv.SSH:
		testenv.NeedProgram(t, r, "ssh")
	default:
		ts.Fatalf("unknown requirement %q", r)
	}
}

// exits implements the script command `exits CODE COMMAND…`, which runs a command and
// checks its exit code.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND…")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(args[1], args[2:]...)
	got := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		got = exit.ExitCode()
	} else {
		ts.Check(err)
	}
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

// mountFull implements a script command with the arguments DIR KIB. It mounts a tmpfs of
// the given size on the directory.
func mountFull(ts *testscript.TestScript, _ bool, args []string) {
	dir := ts.MkAbs(args[0])
	ts.Check(os.MkdirAll(dir, 0o700))
	ts.Check(unix.Mount("tmpfs", dir, "tmpfs", 0, "size="+args[1]+"k"))
	ts.Defer(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
}

// mountReadOnly implements the script command `readonly DIR`, which makes a directory
// read-only, even for root.
func mountReadOnly(ts *testscript.TestScript, _ bool, args []string) {
	dir := ts.MkAbs(args[0])
	ts.Check(unix.Mount(dir, dir, "", unix.MS_BIND, ""))
	ts.Defer(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
	ts.Check(unix.Mount("", dir, "", unix.MS_BIND|unix.MS_REMOUNT|unix.MS_RDONLY, ""))
}

// change implements the script command `sqlite FILE STATEMENT`, which modifies a database
// without going through benchctl.
func change(ts *testscript.TestScript, _ bool, args []string) {
	db, err := sql.Open("sqlite3", ts.MkAbs(args[0]))
	ts.Check(err)
	defer db.Close()
	_, err = db.Exec(args[1])
	ts.Check(err)
}
