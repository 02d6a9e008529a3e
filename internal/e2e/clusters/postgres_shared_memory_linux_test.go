package clusters_test

import (
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/postgres"
)

// isolateSharedMemory gives the calling goroutine and its child processes their own System V segments and /dev/shm.
func isolateSharedMemory(t *testing.T) {
	t.Helper()
	testenv.NeedRoot(t)
	runtime.LockOSThread() // never unlocked, so the thread ends with the test
	testenv.Must(t, unix.Unshare(unix.CLONE_NEWIPC|unix.CLONE_NEWNS))
	testenv.Must(t, unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""))
	testenv.Must(t, unix.Mount("shm", "/dev/shm", "tmpfs", 0, ""))
}

func countSharedMemory(t *testing.T) (segments, files int) {
	t.Helper()
	table, err := os.ReadFile("/proc/sysvipc/shm")
	testenv.Must(t, err)
	entries, err := os.ReadDir("/dev/shm")
	testenv.Must(t, err)
	return strings.Count(string(table), "\n") - 1, len(entries)
}

// startForPostgres starts benchctl with a temporary directory that the user postgres can enter.
func startForPostgres(t *testing.T, command string) *clitest.Process {
	t.Helper()
	s := clitest.Prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), strings.Fields(command)...)
	testenv.Must(t, os.Chmod(filepath.Dir(s.Temporary), 0o711))
	testenv.Must(t, os.Chmod(s.Temporary, 0o711))
	s.Begin()
	return s
}

// endDuringInitdb sends a signal to a run while initdb runs a server, or later if a busy machine misses that.
func endDuringInitdb(signal os.Signal) func(t *testing.T, run string) {
	return func(t *testing.T, run string) {
		s := startForPostgres(t, run+" --duration 1h")
		clitest.Eventually(t, "initdb runs a server", func() bool {
			return slices.Contains(slices.Collect(maps.Values(s.Processes())), "postgres --single") ||
				s.Is("exists (select 1 from runs where zero_unix_ns is not null)")
		})
		testenv.Must(t, s.Cmd.Process.Signal(signal))
		s.Wait()
		clitest.Eventually(t, "the janitors have ended", func() bool { return len(s.Processes()) == 0 })
	}
}

func endAtMemoryLimit(t *testing.T, run string) {
	testenv.Need(t, testenv.Root, func() error { return cgroup.Check(hardware.ParseNodeLimits("0.5", "64MiB")) })
	s := startForPostgres(t, run+" --duration 100ms --node-memory 20Mi,24Mi,28Mi")
	s.Wait()
	if !strings.Contains(s.Stderr.String(), "memory limit") {
		t.Errorf("no node reached its limit:\n%s", &s.Stderr)
	}
}

func TestPostgresLeavesNoSharedMemory(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, postgres.Driver())
	ends := map[string]func(t *testing.T, run string){
		"memory limit": endAtMemoryLimit,
		"interrupt":    endDuringInitdb(os.Interrupt),
		"kill":         endDuringInitdb(os.Kill),
	}
	for d, options := range map[driver.Driver]string{postgres.Driver(): "", kine.Driver(): " --option kine.backend=postgres"} {
		for name, end := range ends {
			t.Run(d.Info().Name+"/"+name, func(t *testing.T) {
				drivertest.Needs(t, d)
				isolateSharedMemory(t)
				foreign, err := unix.SysvShmGet(unix.IPC_PRIVATE, 56, unix.IPC_CREAT|0o666)
				testenv.Must(t, err)
				end(t, "run put-get-mix --nodes 1 --threads 2 --warmup 0s --repeat 1 --store "+d.Info().Name+options)
				_, err = unix.SysvShmCtl(foreign, unix.IPC_RMID, nil)
				segments, files := countSharedMemory(t)
				if segments > 0 || files > 0 || err != nil {
					t.Errorf("%d segments and %d files are left; another program's segment: %v", segments, files, err)
				}
			})
		}
	}
}
