package cli

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	_ "github.com/mattn/go-sqlite3"
	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/loadgen/foreign"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/buggystore"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/doozer"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

func TestMain(m *testing.M) {
	network.Main()
	fixCalendar()
	if !testenv.Alone() { // concurrent tests can stall a host for seconds
		hostcheck.StallLimit = agent.Silence
		hostcheck.FaultStallLimit = agent.Silence
	}
	drivertest.Commands(etcd.Driver())
	drivertest.Commands(nats.Driver())
	drivertest.Commands(postgres.Driver())
	serveBuggyRaftembed()
	drivertest.Commands(raftembed.Driver())
	testscript.Main(suite{m}, map[string]func(){
		"benchctl":                  mainTryingAdvice,
		"benchctl-agent":            func() { os.Exit(agent.Main(os.Args[1:], os.Stderr)) },
		"benchctl-engine":           foreign.Serve,
		"benchctl-plugin-consul":    func() { plugin.Serve(consul.Driver()) },
		"benchctl-plugin-doozer":    func() { plugin.Serve(doozer.Driver()) },
		"benchctl-plugin-etcd":      func() { plugin.Serve(noting(onTakenPorts(probelessIfAsked(etcd.Driver())))) },
		"benchctl-plugin-kine":      func() { plugin.Serve(kine.Driver()) },
		"benchctl-plugin-nats":      func() { plugin.Serve(nats.Driver()) },
		"benchctl-plugin-postgres":  func() { plugin.Serve(postgres.Driver()) },
		"benchctl-plugin-redis":     func() { plugin.Serve(redis.Driver()) },
		"benchctl-plugin-zookeeper": func() { plugin.Serve(noting(onTakenPorts(zookeeper.Driver()))) },

		// the example plugin in docs/plugins.md
		"benchctl-plugin-mystore": func() { plugin.Serve(newFaulty("mystore", func(*faultySession) {})) },

		"benchctl-plugin-steering":  func() { plugin.Serve(newSteering()) },
		"benchctl-plugin-lossy":     func() { plugin.Serve(newFaulty("lossy", lossy)) },
		"benchctl-plugin-stale":     func() { plugin.Serve(newFaulty("stale", stale)) },
		"benchctl-plugin-repeating": func() { plugin.Serve(newFaulty("repeating", repeating)) },
		"benchctl-plugin-deaf":      func() { plugin.Serve(newFaulty("deaf", deaf)) },
		"benchctl-plugin-panicking": func() { plugin.Serve(newFaulty("panicking", panicking)) },
		"benchctl-plugin-aging":     func() { plugin.Serve(newAging()) },
		"benchctl-plugin-planted":   func() { plugin.Serve(buggystore.Driver()) },

		"benchctl-plugin-small": func() { plugin.Serve(newLimited("small")) },
		"benchctl-plugin-lone":  func() { plugin.Serve(newLone()) },

		"benchctl-plugin-single": func() { plugin.Serve(newSized("single", 1)) },
		"benchctl-plugin-quorum": func() { plugin.Serve(newSized("quorum", 5)) },

		"benchctl-plugin-defective": func() { plugin.Serve(newDefective()) },
		defectiveNodeCommand:        runDefectiveNode,

		"benchctl-plugin-burning": func() { plugin.Serve(newBurning()) },
		burningNodeCommand:        runBurningNode,

		"benchctl-plugin-misbehaving": serveMisbehaving,
		"benchctl-plugin-indiscreet":  func() { plugin.Serve(newIndiscreet("indiscreet")) },
		"benchctl-plugin-talkative":   func() { plugin.Serve(talkative{newIndiscreet("talkative")}) },

		bareLoopCommand: runBareLoopCommand,
	})
}

func TestScripts(t *testing.T) {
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
			watchAdvice(e)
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

// needCgroups skips a test unless it can limit the CPU and memory of nodes.
func needCgroups(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Root, func() error { return cgroup.Check(hardware.ParseNodeLimits("0.5", "64MiB")) })
}

// needs implements the script command `needs REQUIREMENT`, which must come first in a
// script. It skips the script as testenv.Need does.
func needs(ts *testscript.TestScript, _ bool, args []string) {
	t := ts.Value(testKey{}).(testing.TB)
	switch r := testenv.Requirement(strings.Join(args, " ")); r {
	case testenv.Root:
		testenv.NeedRoot(t)
	case "cgroups":
		needCgroups(t)
	case testenv.Time:
		testenv.Slow(t)
	case testenv.QuietMachine:
		testenv.Quiet(t)
	case testenv.Namespaces:
		needNamespaces(t)
	case testenv.Seccomp:
		needSeccomp(t)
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

func needSeccomp(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Seccomp, func() error {
		actions, err := os.ReadFile("/proc/sys/kernel/seccomp/actions_avail")
		if err == nil && !strings.Contains(string(actions), "user_notif") {
			err = errors.New("the kernel has no seccomp listeners")
		}
		return err
	})
}

func needNamespaces(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Namespaces, func() error { return network.Check(t.Context(), "") })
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

func TestPluginKilledMidRun(t *testing.T) {
	t.Parallel()
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--store", "memory", "--nodes", "1", "--threads", "2", "--duration", "2m", "--warmup", "100ms")
	s.measuring()
	if err := syscall.Kill(s.pidOf("benchctl-plugin-memory"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitPlugin)
	}
	if !strings.Contains(s.stderr.String(), "plugin memory exited during the run (signal: killed)") {
		t.Errorf("standard error:\n%s", s.stderr.String())
	}
	if got := s.ask("select state, error like '%signal: killed%', (select count(*) from samples where run_id = runs.id) > 0, (select sum(ops) from summaries) > 0 from runs"); got != "failed,1,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.verify()
	s.noneLeft()
}

func TestControllerKilledMidRun(t *testing.T) {
	t.Parallel()
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "2", "--duration", "2m", "--warmup", "100ms")
	s.measuring()
	if running := s.processes(); len(running) != 12 { // benchctl, the plugin, three nodes, their reapers and guards, and the janitor of their directory
		t.Errorf("processes: %v", running)
	}
	if err := s.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.wait()
	s.noneLeft()
	archived := "select state, (select count(*) from samples where run_id = runs.id) > 0, (select sum(ops) from summaries) > 0 from runs"
	if got := s.ask(archived); got != "running,1," { // reading does not modify the archive
		t.Errorf("archived: %s", got)
	}
	if out, err := exec.Command(filepath.Join(s.bin, "benchctl"), "archive", "upgrade", "--archive", s.archive).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	if got := s.ask(archived); got != "interrupted,1,1" {
		t.Errorf("archived: %s", got)
	}
	s.verify()
}

func TestNodeKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "8s")
	s.measuring()
	if err := syscall.Kill(s.pidOf("benchctl-plugin-raftembed node"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.stderr.String())
	}
	if got := s.ask("select state, (select count(*) from events where kind = 'node-exited' and detail = 'signal: killed') from runs"); got != "complete,1" {
		t.Errorf("archived: %s", got)
	}
	if got := s.ask("select sum(errors) > 0 from summaries"); got != "1" {
		t.Errorf("no operation failed though a node did: %s", s.ask("select op, ops, errors from summaries"))
	}
	s.verify()
	s.noneLeft()
}

func TestAllNodesKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "20s", "--timeout", "500ms")
	s.measuring()
	for pid, name := range s.processes() {
		if name == "benchctl-plugin-raftembed node" {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}
	if code := s.wait(); code != cmdenv.ExitFailed {
		t.Errorf("exit code %d:\n%s", code, s.stderr.String())
	}
	if got := s.ask("select state, (select sum(ops) from summaries) > 0 from runs"); got != "failed,1" {
		t.Errorf("archived: %s", got)
	}
	s.verify()
	s.noneLeft()
}

func TestInterruptKeepsSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, signal := range map[string]syscall.Signal{"INT": syscall.SIGINT, "TERM": syscall.SIGTERM, "HUP": syscall.SIGHUP} {
		t.Run(name, func(t *testing.T) {
			s := start(t, filepath.Join(t.TempDir(), "the archive.db"), "run", "--nodes", "3", "--threads", "2", "--duration", "2m", "--warmup", "100ms", "--repeat", "3")
			s.measuring()
			if err := s.cmd.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
			if code := s.wait(); code != cmdenv.ExitInterrupted {
				t.Errorf("exit code %d, want %d:\n%s", code, cmdenv.ExitInterrupted, s.stderr.String())
			}
			for _, want := range []string{"interrupted: 0 of 3 runs are complete", "to resume: benchctl run --resume 1 --archive '" + s.archive + "'\n"} {
				if !strings.Contains(s.stderr.String(), want) {
					t.Errorf("standard error lacks %q:\n%s", want, s.stderr.String())
				}
			}
			if got := s.ask("select state, (select sum(ops) from summaries) = (select count(*) from samples) from runs"); got != "interrupted,1" {
				t.Errorf("archived: %s", got)
			}
			s.verify()
			s.noneLeft()
		})
	}
}

// TestAnIgnoredHangUpStaysIgnored runs benchctl as nohup does.
func TestAnIgnoredHangUpStaysIgnored(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := shell{dir, append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir)}
	s.must(t, `trap '' HUP
		benchctl run --store memory --nodes 1 --threads 1 --duration 1s --warmup 100ms & pid=$!
		while kill -HUP $pid 2>/dev/null; do sleep 0.05; done
		wait $pid`)
	if out := s.must(t, `benchctl sql --format csv "select state from runs"`); out != "state\ncomplete\n" {
		t.Errorf("archived: %s", out)
	}
}

func TestTwoControllersOnOneArchive(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	archive := filepath.Join(t.TempDir(), "a.db")
	args := []string{"run", "--store", "memory", "--nodes", "1", "--threads", "2", "--duration", "100ms", "--warmup", "20ms", "--repeat", "3"}
	a, b := start(t, archive, args...), start(t, archive, args...)
	for _, s := range []*started{a, b} {
		if code := s.wait(); code != cmdenv.ExitDone {
			t.Errorf("exit code %d:\n%s", code, s.stderr.String())
		}
	}
	if got := a.ask("select count(*), count(distinct experiment), sum(state = 'complete') from runs"); got != "6,2,6" {
		t.Errorf("archived: %s", got)
	}
	a.expectSums()
	a.verify()
}

func TestEveryOperationIsCountedOnceEverywhere(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--nodes", "1,3", "--threads", "1,4", "--duration", "300ms", "--warmup", "100ms")
	if code := s.wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.stderr.String())
	}
	if got := s.ask("select count(*) from runs where state = 'complete'"); got != "4" {
		t.Errorf("%s complete runs", got)
	}
	s.expectSums()
	if got := s.ask("select count(*) from runs join summaries on run_id = runs.id where not warmup and throughput_per_thread > 0 and p99_ns > 0"); got != "12" {
		t.Errorf("%s rows in the demo's table, want 12", got)
	}
	s.verify()
	s.noneLeft()
}

func TestWarnsAboutDataInMemory(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("/dev/shm", "benchctl-test-*")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--nodes", "1", "--threads", "1", "--duration", "100ms", "--warmup", "100ms", "--data-dir", dir, "--notes")
	if code := s.wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.stderr.String())
	}
	want := "the nodes' data is on a tmpfs (" + dir + "), where fsync costs nothing"
	if !strings.Contains(s.stdout.String(), "! "+want) {
		t.Errorf("standard output:\n%s", s.stdout.String())
	}
	if got := s.ask("select warnings ->> 0, filesystem from runs join environments on environments.id = environment"); got != fmt.Sprintf("\"%s\",tmpfs", want) {
		t.Errorf("archived: %s", got)
	}
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 0 {
		t.Errorf("left in the data directory: %v, %v", left, err)
	}
}
