package usage_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/advicetest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// demoLink is the symbolic link that `make demo` leaves.
const demoLink = "benchctl-demo.db"

// newcomerShell returns a shell in a directory that has the Makefile, and a script as bin/benchctl.
// The script can call the real program as $REAL.
func newcomerShell(t *testing.T, script string) clitest.Shell {
	t.Helper()
	dir := t.TempDir()
	makefile := testenv.Path("Makefile")
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(),
		"PATH="+filepath.Join(dir, "bin")+":"+os.Getenv("PATH"),
		"REAL="+filepath.Join(clitest.Installed(t), "benchctl"),
		"SCRIPT=#!/bin/sh\n"+script,
		"TMPDIR="+t.TempDir(),
		"BENCHCTL_ARCHIVE=", "COLUMNS=", "LINES=", "MAKEFLAGS=",
		advicetest.AdviceLogVariable+"="+advicetest.NewAdviceLog(t),
	)}
	testenv.Must(t, os.Symlink(makefile, filepath.Join(dir, "Makefile")))
	s.Must(t, `mkdir bin && printf '%s\n' "$SCRIPT" > bin/benchctl && chmod +x bin/benchctl`)
	return s
}

const (
	// makeDemo uses the programs in bin/ instead of building them.
	makeDemo = "make --old-file=build MAKE=true demo"
	// shortRun and shortSuite hold the flags with which a comparison and a suite take seconds.
	shortRun   = " --repeat 1 --warmup 100ms --duration 500ms"
	shortSuite = shortRun + " --param keys=20"
	// withShortRuns is a script for [newcomerShell].
	withShortRuns = `[ "$1" != suite ] || set -- "$@"` + shortSuite + `
[ "$1" != run ] || set -- "$@"` + shortRun + `
exec "$REAL" "$@"`
)

var queryCommand = regexp.MustCompile(`^benchctl (compare|experiments|history|plot|report|runs|sql)\b`)

// TestREADMEFromTopToBottom types the queries directly after the demo, and then every command in order.
func TestREADMEFromTopToBottom(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // the sizing has real failovers
	drivertest.Needs(t, zookeeper.Driver())
	clitest.NeedNamespaces(t)
	clitest.NeedSeccomp(t)
	text := clitest.DocPage(t, "../README.md")
	// Fewer setups and shorter timeouts save time, and the tests have a plugin named mystore already.
	const quickZooKeeper = " --option zookeeper.tick-time=500ms --option zookeeper.jvm-flags=" + clitest.QuickCompiler
	adapt := strings.NewReplacer(
		"--nodes 3,5", "--nodes 3 --param session-timeout=5s",
		"etcd,zookeeper", "etcd,zookeeper"+quickZooKeeper,
		"etcd zookeeper", "etcd zookeeper"+quickZooKeeper,
		"mystore", "another",
	)
	var lines []string
	for _, d := range commandLines("README.md", text) {
		lines = append(lines, adapt.Replace(d.line))
	}
	queries := moreslices.Filter(lines, func(line string) bool { return queryCommand.MatchString(line) })
	if len(queries) < 5 || !strings.Contains(text, "\n    make demo ") {
		t.Fatalf("the README lacks the demo or its queries: %q", lines)
	}
	s := newcomerShell(t, withShortRuns)
	// No assertion depends on a measured value, so a short stall need not void a run (see Main).
	s.Env = append(s.Env, testenv.StageVariable+"=")
	s.Must(t, makeDemo)
	typeLines(t, s, queries...)
	s.Must(t, "test ! -e benchctl.db && rm -r review *.png")
	typeLines(t, s, lines...)
	typeLines(t, s, "benchctl report", "benchctl runs", "benchctl compare etcd zookeeper")
}

// typeLines expects each line to succeed, and each query to give a short answer.
func typeLines(t *testing.T, s clitest.Shell, lines ...string) {
	t.Helper()
	for _, line := range lines {
		began := time.Now()
		stdout, stderr, code, err := s.RunOnTerminal(t, line)
		missed := code == cmdenv.ExitThreshold && strings.Contains(line, "--require") // that depends on the machine
		if err != nil || code != cmdenv.ExitDone && !missed {
			t.Errorf("%s\nexits with %d, %v:\n%s%s", line, code, err, stdout, stderr)
		}
		height := strings.Count(stdout+stderr, "\n")
		t.Logf("exit code %d, %d lines, %.0f s: %.60s", code, height, time.Since(began).Seconds(), line)
		if !queryCommand.MatchString(line) {
			continue
		}
		if height == 0 || height > cmdenv.UsualHeight {
			t.Errorf("%s prints %d lines:\n%s%s", line, height, stdout, stderr)
		}
		if !strings.HasPrefix(line, "benchctl sql") { // a query chooses its own columns
			clitest.ExpectFits(t, line, stdout, cmdenv.UsualHeight)
		}
	}
}

func TestTheDemoLeavesOtherFilesAlone(t *testing.T) {
	t.Parallel()
	s := newcomerShell(t, `while [ "$1" != --archive ]; do shift; done; echo demo > "$2"; mkdir "$4"`)
	const own = "benchctl.db demo/benchctl.db demo/report/index.html"
	s.Must(t, "mkdir -p demo/report && echo mine | tee "+own)
	s.Must(t, makeDemo+" && "+makeDemo)
	if got := s.Must(t, "readlink "+demoLink); got != "demo-3/benchctl.db\n" {
		t.Errorf("the link leads to %s", got)
	}
	s.Must(t, "rm "+demoLink+" && echo mine > "+demoLink+" && "+makeDemo+" && make clean")
	if got := s.Must(t, "cat "+own+" "+demoLink); got != strings.Repeat("mine\n", 4) {
		t.Errorf("the user's files hold:\n%s", got)
	}
}

func TestTheDemoAnswersBeforeItBuildsTheOtherPlugins(t *testing.T) {
	t.Parallel()
	s := newcomerShell(t, "")
	before, after, _ := strings.Cut(s.Must(t, "make --dry-run demo"), "suite run compare-stores")
	if !strings.Contains(before, "./plugins/etcd/") || strings.Contains(before, "./plugins/...") || !strings.Contains(after, "./plugins/...") {
		t.Errorf("before its run, the demo executes:\n%s\nand afterwards:\n%s", before, after)
	}
}

func TestOnlyQueriesReadTheDemo(t *testing.T) {
	t.Parallel()
	s := newcomerShell(t, `exec "$REAL" "$@"`)
	testenv.Must(t, os.Symlink(clitest.UnpackArchive(t, "archives/invented-nights.db.gz"), filepath.Join(s.Dir, demoLink)))
	for line, want := range map[string]int{
		"benchctl history":                           cmdenv.ExitDone,
		"benchctl history --fail-on 'p99>+90%'":      cmdenv.ExitArchive,
		"benchctl runs --archive benchctl.db":        cmdenv.ExitArchive,
		"BENCHCTL_ARCHIVE=benchctl.db benchctl runs": cmdenv.ExitArchive,
		"benchctl archive upgrade":                   cmdenv.ExitArchive,
	} {
		_, stderr, code, err := s.Run(line)
		if err != nil || code != want {
			t.Errorf("%s: exit code %d, want %d; %v\n%s", line, code, want, err, stderr)
		}
	}
	testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "2ea75c2"), filepath.Join(s.Dir, cmdenv.DefaultArchive)))
	if out := s.Must(t, "benchctl runs"); strings.Contains(out, "mystore") {
		t.Errorf("the demo hides the user's archive:\n%s", out)
	}
}
