package cli

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// installed returns the directory with benchctl and the plugins. They are links to the test
// binary, except those of [buildRealPrograms].
func installed(t testing.TB) string {
	t.Helper()
	found, err := exec.LookPath("benchctl")
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(found)
}

// bin is the directory that [built] has created.
var bin string

// built builds the real binaries once, for benchmarks, and returns their directory.
var built = sync.OnceValues(func() (_ string, err error) {
	if bin, err = os.MkdirTemp("", "benchctl-bin-*"); err != nil {
		return "", err
	}
	out, err := exec.Command("go", "build", "-o", bin+"/", testenv.Path("cmd/..."), testenv.Path("plugins/...")).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	return bin, nil
})

// suite runs all tests and then removes the binaries that they built.
type suite struct{ *testing.M }

func (s suite) Run() int {
	defer func() { os.RemoveAll(bin) }()
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGHUP} {
		if signal.Ignored(s) { // as under nohup or &; child processes would inherit the ignored signal
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
	flag.Parse() // for testing.Short
	if err := buildRealPrograms(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	_ = os.Setenv("COLUMNS", unwrappedColumns) // the name and the value are valid
	return s.M.Run()
}

// unwrappedColumns is a width at which assertions need not allow for wrapped lines.
const unwrappedColumns = "10000"

// buildRealPrograms installs real binaries, which are several times smaller than the test binary.
// That saves time, because benchctl hashes a plugin at each launch, and uploads it and the agent
// to each host. The short tier launches too few of the other programs to repay linking them, and
// coverage is recorded only in the test binary.
func buildRealPrograms() error {
	self, err := exec.LookPath("benchctl")
	if err != nil {
		return err
	}
	packages := []string{testenv.Path("plugins/memory/cmd/..."), testenv.Path("plugins/raftembed/cmd/...")}
	if !testing.Short() && testing.CoverMode() == "" {
		packages = []string{testenv.Path("plugins/.../cmd/..."), testenv.Path("cmd/benchctl-agent")}
	}
	args := append([]string{"build", "-ldflags=-s -w", "-o", filepath.Dir(self) + "/"}, packages...)
	out, err := exec.Command("go", args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("build plugins: %w\n%s", err, out)
	}
	return nil
}

// testPlugin returns a directory for BENCHCTL_PLUGIN_PATH in which the test binary is a store's
// plugin. A test needs that for the wrappers that TestMain puts around a driver.
func testPlugin(t testing.TB, store string) string {
	t.Helper()
	dir := t.TempDir()
	testenv.Must(t, os.Link(filepath.Join(installed(t), "benchctl"), filepath.Join(dir, "benchctl-plugin-"+store)))
	return dir
}

// started is a running benchctl process.
type started struct {
	t         *testing.T
	cmd       *exec.Cmd
	bin       string
	temporary string // its $TMPDIR
	archive   string
	stderr    bytes.Buffer
	stdout    bytes.Buffer
}

// start runs benchctl on an archive, in the background.
func start(t *testing.T, archive string, args ...string) *started {
	t.Helper()
	return startIn(t, "", nil, archive, args...)
}

// startIn is like start, with a working directory and extra environment variables.
func startIn(t *testing.T, dir string, env []string, archive string, args ...string) *started {
	t.Helper()
	s := prepared(t, dir, env, archive, args...)
	s.begin()
	return s
}

// prepared is like startIn, but does not start the process.
func prepared(t *testing.T, dir string, env []string, archive string, args ...string) *started {
	t.Helper()
	s := &started{t: t, bin: installed(t), temporary: t.TempDir(), archive: archive}
	s.cmd = exec.Command(filepath.Join(s.bin, "benchctl"), append(args, "--archive", archive)...)
	s.cmd.Dir = dir
	s.cmd.Env = append(append(os.Environ(), "TMPDIR="+s.temporary), env...)
	s.cmd.Stdout, s.cmd.Stderr = &s.stdout, &s.stderr
	return s
}

func (s *started) begin() {
	s.t.Helper()
	if err := s.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		_ = s.cmd.Process.Kill()
		if s.t.Failed() && s.cmd.ProcessState == nil { // the output may explain why the test timed out
			s.t.Logf("benchctl ended with %d, and said:\n%s", s.waitWithin(time.Minute), &s.stderr)
		}
	})
}

// wait returns the exit code.
func (s *started) wait() int {
	s.t.Helper()
	return s.waitWithin(5 * time.Minute)
}

func (s *started) waitWithin(timeLimit time.Duration) int {
	s.t.Helper()
	done := make(chan error, 1)
	go func() { done <- s.cmd.Wait() }()
	select {
	case err := <-done:
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			s.t.Fatal(err)
		}
		return s.cmd.ProcessState.ExitCode()
	case <-time.After(timeLimit):
		s.t.Fatalf("benchctl does not end:\n%s", s.stderr.String())
		return 0
	}
}

// ask runs a query on the archive and returns the result as CSV without a header.
func (s *started) ask(query string) string {
	s.t.Helper()
	out, err := exec.Command(filepath.Join(s.bin, "benchctl"), "sql", "--format", "csv", "--archive", s.archive, query).CombinedOutput()
	if err != nil {
		return string(out)
	}
	_, rows, _ := strings.Cut(string(out), "\n")
	if rows = strings.TrimSpace(rows); rows == `""` { // CSV for a row of one null
		return ""
	}
	return rows
}

// expect runs a query on the archive and checks the result.
func (s *started) expect(query, want string) {
	s.t.Helper()
	if got := s.ask(query); got != want {
		s.t.Errorf("%s\ngot  %s\nwant %s", query, got, want)
	}
}

// eventually waits until ok returns true.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(10 * time.Minute)
	for !ok() {
		if time.Now().After(deadline) {
			t.Fatalf("not in time: %s", what)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// is reports whether an SQL condition holds in the archive. Unlike [started.ask], it
// starts no process, because polling with new processes would cost more than the run
// itself.
func (s *started) is(condition string) bool {
	s.t.Helper()
	db, err := sql.Open("sqlite3", "file:"+url.PathEscape(s.archive)+"?mode=ro")
	if err != nil {
		s.t.Fatal(err)
	}
	defer db.Close()
	var holds bool
	err = db.QueryRow("select " + condition).Scan(&holds)
	return err == nil && holds // there may be no archive yet
}

// measuring waits until samples of a measured phase are in the archive.
func (s *started) measuring() {
	s.t.Helper()
	eventually(s.t, "samples in the archive", func() bool {
		return s.is("exists (select 1 from chunks join phases using (run_id, phase) where not warmup)")
	})
}

// processes returns the processes that this benchctl and its children started, as a map
// from PID to program name and first argument.
func (s *started) processes() map[int]string { return processes(s.temporary) }

// processes returns the processes whose environment or arguments mention a temporary
// directory.
func processes(temporary string) map[int]string {
	found := map[int]string{}
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		program, err := os.Readlink(filepath.Join("/proc", entry.Name(), "exe"))
		if err != nil {
			continue // a kernel thread, or a process that has exited
		}
		environment, _ := os.ReadFile(filepath.Join("/proc", entry.Name(), "environ"))
		words := arguments(pid)
		if !slices.Contains(strings.Split(string(environment), "\x00"), "TMPDIR="+temporary) && !strings.Contains(strings.Join(words, " "), temporary) {
			continue
		}
		program = strings.TrimSuffix(program, " (deleted)") // another host's upload may have replaced it in a shared cache
		found[pid] = strings.Join(append([]string{filepath.Base(program)}, words[1:min(2, len(words))]...), " ")
	}
	return found
}

// arguments returns the command line of a process.
func arguments(pid int) []string {
	line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	return strings.Split(strings.TrimRight(string(line), "\x00"), "\x00")
}

// pidOf returns the PID of the process that has the given name in [started.processes].
func (s *started) pidOf(name string) int {
	s.t.Helper()
	for pid, called := range s.processes() {
		if called == name {
			return pid
		}
	}
	s.t.Fatalf("no process %q among %v", name, s.processes())
	return 0
}

// noneLeft expects all processes to exit soon and the temporary directory to become empty.
func (s *started) noneLeft() {
	s.t.Helper()
	if left := remains(s.temporary); left != "" {
		s.t.Errorf("left behind: %s", left)
	}
}

// remains waits for the processes, mounts and temporary files of one benchctl to
// disappear, and describes any that are left. This covers namespaces too, since only a
// process or a mount keeps a namespace alive.
func remains(temporary string) string {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		files, err := os.ReadDir(temporary)
		switch {
		case err != nil:
			return err.Error()
		case len(files) == 0 && len(processes(temporary)) == 0: // reading /proc costs far more
			return mounted(temporary)
		case time.Now().After(deadline):
			return fmt.Sprintf("processes %v, files %v", processes(temporary), files)
		}
	}
}

// mounted describes the mounts under a directory, in the mount namespace of any process.
func mounted(directory string) string {
	all, _ := filepath.Glob("/proc/[0-9]*")
	read := map[string]bool{} // by namespace and root directory, which determine a table
	for _, process := range all {
		namespace, _ := os.Readlink(process + "/ns/mnt") // unreadable for another user's process
		root, _ := os.Readlink(process + "/root")
		view := namespace + root
		if read[view] {
			continue
		}
		table := process + "/mountinfo"
		mounts, _ := os.ReadFile(table) // the process may have exited
		read[view] = namespace != "" && len(mounts) > 0
		for mount := range strings.Lines(string(mounts)) {
			if strings.Contains(mount, directory) {
				return table + " has " + mount
			}
		}
	}
	return ""
}

func (s *started) verify() {
	s.t.Helper()
	out, err := exec.CommandContext(context.Background(), filepath.Join(s.bin, "benchctl"), "archive", "verify", "--archive", s.archive).CombinedOutput()
	if err != nil {
		s.t.Errorf("archive verify: %v\n%s", err, out)
	}
}

// expectSums checks that the three places in which the archive counts operations agree.
func (s *started) expectSums() {
	s.t.Helper()
	wrong := s.ask(`
		with a as (select run_id, sum(ops + errors) n from summaries group by run_id),
		     b as (select run_id, sum(ops + errors) n from thread_seconds group by run_id),
		     c as (select run_id, count(*) n from samples group by run_id)
		select a.run_id, a.n, b.n, c.n from a left join b using (run_id) left join c using (run_id)
		where a.n is not b.n or b.n is not c.n`)
	if wrong != "" {
		s.t.Errorf("run, summaries, thread_seconds, samples: %s", wrong)
	}
}

// accepts reports whether a server accepts TCP connections at an address.
func accepts(address string) bool {
	connection, err := net.DialTimeout("tcp", address, 2*time.Second)
	return err == nil && connection.Close() == nil
}
