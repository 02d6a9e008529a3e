package clusters_test

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// somebody is a user account that runs benchctl.
type somebody struct {
	name string
	id   int    // 0 means the user that runs the test
	bin  string // directory with executables for this user, and a FUSE device
}

// nobody returns an unprivileged user. It gets a copy of the programs, because it cannot
// read their original directory.
func nobody(t *testing.T) somebody {
	t.Helper()
	const id = 65534
	if err := clitest.As(id, exec.Command("unshare", "--user", "true")).Run(); err != nil {
		testenv.Skip(t, testenv.Namespaces, "user nobody cannot create a user namespace: "+err.Error())
	}
	bin := clitest.DirOf(t, id)
	program, err := os.ReadFile(filepath.Join(clitest.Installed(t), "benchctl"))
	store, errStore := os.ReadFile(filepath.Join(clitest.Installed(t), "benchctl-plugin-raftembed"))
	first := filepath.Join(bin, "benchctl")
	device := filepath.Join(bin, "fuse")
	for _, err := range []error{
		err,
		os.WriteFile(first, program, 0o700),
		os.Chown(first, id, id),
		os.Link(first, filepath.Join(bin, "benchctl-agent")),
		errStore,
		os.WriteFile(filepath.Join(bin, "benchctl-plugin-raftembed"), store, 0o755),
		unix.Mknod(device, unix.S_IFCHR|0o600, int(unix.Mkdev(10, 229))),
		os.Chown(device, id, id),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return somebody{"nobody", id, bin}
}

// become is a shell script that runs a command as a user with access to FUSE, as on most
// machines.
const become = `mount --bind "$0/fuse" /dev/fuse && id=$1 && shift && exec setpriv --reuid "$id" --regid "$id" --clear-groups "$@"`

// runWithFaults starts a run as this user, with concurrent faults of the given duration.
func (who somebody) runWithFaults(t *testing.T, faults []string, lasts string, duration string) *clitest.Process {
	t.Helper()
	args := []string{"run", "read-write", "--store", "raftembed", "--nodes", "3", "--threads", "3", "--param", "keys=10", "--duration", duration, "--warmup", "50ms",
		"--option", "raftembed.placement=processes", "--fault", "kill:3@100ms+100ms"}
	for _, fault := range faults {
		args = append(args, "--fault", fault+lasts)
	}
	dir := clitest.DirOf(t, who.id)
	s := clitest.Prepared(t, dir, []string{"HOME=" + dir}, filepath.Join(dir, "a.db"), args...)
	if who.id != 0 {
		s.Temporary = clitest.DirOf(t, who.id)
		s.Cmd.Path = "/bin/sh"
		s.Cmd.Args = append([]string{"sh", "-c", become, who.bin, strconv.Itoa(who.id), filepath.Join(who.bin, "benchctl")}, s.Cmd.Args[1:]...)
		s.Cmd.Env = append(s.Cmd.Env, "TMPDIR="+s.Temporary)
		s.Cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	}
	s.Begin()
	return s
}

// kindsOfFaults lists sets of faults. Each set uses different resources that could be left
// behind.
var kindsOfFaults = [][]string{{"partition:1@50ms+", "loss=20%:2@50ms+"}, {"hang-disk:1@50ms+", "slow-disk=20ms:2@50ms+"}}

// awaitFault waits until one node has been killed and restarted, and faults are active on
// the others.
func awaitFault(s *clitest.Process) {
	s.T.Helper()
	defer func() {
		if s.T.Failed() {
			s.T.Logf("%s\n%s", s.Ask("select fault, action, injected_ns, undone_ns from faults"), s.Stderr.String())
		}
	}()
	// If root opened the archive before benchctl did, SQLite would briefly create side
	// files owned by root.
	clitest.Eventually(s.T, "nodes run", func() bool { return len(nodes(s, raftembedSubject)) > 0 })
	clitest.Eventually(s.T, "the fault reaches the nodes", func() bool {
		return s.Is("count(*) = 3 and sum(undone_ns is null) = 2 and sum(action = 'kill' and undone_ns is not null) = 1 from faults")
	})
}

// TestNothingIsLeftOfRunsWithFaults checks for leftovers after runs that end in various
// ways while faults are active. With KILLED_TEST_LONG, it kills benchctl at twenty random
// times instead of three.
func TestNothingIsLeftOfRunsWithFaults(t *testing.T) {
	t.Parallel()
	clitest.NeedNamespaces(t)
	testenv.NeedFUSE(t)
	users := []somebody{{name: "oneself"}}
	if os.Geteuid() == 0 {
		users = append(users, nobody(t))
	}
	moments := 3
	if os.Getenv("KILLED_TEST_LONG") != "" {
		moments = 20
	}
	for _, who := range users {
		t.Run(who.name, func(t *testing.T) {
			t.Parallel()
			turn := 0
			next := func() []string { turn++; return kindsOfFaults[turn%len(kindsOfFaults)] }

			s := who.runWithFaults(t, next(), "1s", "4s")
			s.Ends("success", cmdenv.ExitDone)

			s = who.runWithFaults(t, next(), "50s", "60s")
			awaitFault(s)
			for pid, name := range s.Processes() {
				if strings.HasSuffix(name, " node") {
					_ = syscall.Kill(pid, syscall.SIGKILL) // the process may have exited
				}
			}
			s.Ends("all nodes exited", cmdenv.ExitFailed)

			s = who.runWithFaults(t, next(), "50s", "60s")
			awaitFault(s)
			if err := s.Cmd.Process.Signal(syscall.SIGINT); err != nil {
				t.Fatal(err)
			}
			s.Ends("an interrupt", cmdenv.ExitInterrupted)

			for range moments {
				s := who.runWithFaults(t, next(), "1s", "2s")
				moment := rand.N(5 * time.Second) // covers startup, the faults and shutdown
				time.Sleep(moment)
				_ = s.Cmd.Process.Kill() // the process may have exited
				s.Ends("a kill after "+moment.String(), -1, cmdenv.ExitDone, cmdenv.ExitFailed)
			}
		})
	}
}
