package cli

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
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
	if err := as(id, exec.Command("unshare", "--user", "true")).Run(); err != nil {
		testenv.Skip(t, testenv.Namespaces, "user nobody cannot create a user namespace: "+err.Error())
	}
	bin := dirOf(t, id)
	program, err := os.ReadFile(filepath.Join(installed(t), "benchctl"))
	store, errStore := os.ReadFile(filepath.Join(installed(t), "benchctl-plugin-raftembed"))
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

// as makes a command run as the given user.
func as(id int, cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(id), Gid: uint32(id)}}
	return cmd
}

// dirOf returns a temporary directory that the given user owns and can access.
func dirOf(t *testing.T, id int) string {
	t.Helper()
	dir := t.TempDir()
	if id == 0 {
		return dir
	}
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(dir, id, id); err != nil {
		t.Fatal(err)
	}
	return dir
}

// become is a shell script that runs a command as a user with access to FUSE, as on most
// machines.
const become = `mount --bind "$0/fuse" /dev/fuse && id=$1 && shift && exec setpriv --reuid "$id" --regid "$id" --clear-groups "$@"`

// runWithFaults starts a run as this user, with concurrent faults of the given duration.
func (who somebody) runWithFaults(t *testing.T, faults []string, lasts string, duration string) *started {
	t.Helper()
	args := []string{"run", "read-write", "--store", "raftembed", "--nodes", "3", "--threads", "3", "--param", "keys=10", "--duration", duration, "--warmup", "50ms",
		"--option", "raftembed.placement=processes", "--fault", "kill:3@100ms+100ms"}
	for _, fault := range faults {
		args = append(args, "--fault", fault+lasts)
	}
	dir := dirOf(t, who.id)
	s := prepared(t, dir, []string{"HOME=" + dir}, filepath.Join(dir, "a.db"), args...)
	if who.id != 0 {
		s.temporary = dirOf(t, who.id)
		s.cmd.Path = "/bin/sh"
		s.cmd.Args = append([]string{"sh", "-c", become, who.bin, strconv.Itoa(who.id), filepath.Join(who.bin, "benchctl")}, s.cmd.Args[1:]...)
		s.cmd.Env = append(s.cmd.Env, "TMPDIR="+s.temporary)
		s.cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	}
	s.begin()
	return s
}

// kindsOfFaults lists sets of faults. Each set uses different resources that could be left
// behind.
var kindsOfFaults = [][]string{{"partition:1@50ms+", "loss=20%:2@50ms+"}, {"hang-disk:1@50ms+", "slow-disk=20ms:2@50ms+"}}

// awaitFault waits until one node has been killed and restarted, and faults are active on
// the others.
func awaitFault(s *started) {
	s.t.Helper()
	defer func() {
		if s.t.Failed() {
			s.t.Logf("%s\n%s", s.ask("select fault, action, injected_ns, undone_ns from faults"), s.stderr.String())
		}
	}()
	// If root opened the archive before benchctl did, SQLite would briefly create side
	// files owned by root.
	eventually(s.t, "nodes run", func() bool { return len(nodes(s, raftembedSubject)) > 0 })
	eventually(s.t, "nodes suffer", func() bool {
		return s.is("count(*) = 3 and sum(undone_ns is null) = 2 and sum(action = 'kill' and undone_ns is not null) = 1 from faults")
	})
}

// ends waits for benchctl to exit with one of the given codes, and checks for leftovers.
func (s *started) ends(how string, codes ...int) {
	s.t.Helper()
	if code := s.wait(); !slices.Contains(codes, code) {
		s.t.Errorf("%s: exit code %d, want %v:\n%s", how, code, codes, s.stderr.String())
	}
	if left := remains(s.temporary); left != "" {
		s.t.Errorf("left behind after %s: %s", how, left)
	}
}

// TestNothingIsLeftOfRunsWithFaults checks for leftovers after runs that end in various
// ways while faults are active. With KILLED_TEST_LONG, it kills benchctl at twenty random
// times instead of three.
func TestNothingIsLeftOfRunsWithFaults(t *testing.T) {
	t.Parallel()
	needNamespaces(t)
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
			s.ends("success", cmdenv.ExitDone)

			s = who.runWithFaults(t, next(), "50s", "60s")
			awaitFault(s)
			for pid, name := range s.processes() {
				if strings.HasSuffix(name, " node") {
					_ = syscall.Kill(pid, syscall.SIGKILL) // the process may have exited
				}
			}
			s.ends("all nodes exited", cmdenv.ExitFailed)

			s = who.runWithFaults(t, next(), "50s", "60s")
			awaitFault(s)
			if err := s.cmd.Process.Signal(syscall.SIGINT); err != nil {
				t.Fatal(err)
			}
			s.ends("an interrupt", cmdenv.ExitInterrupted)

			for range moments {
				s := who.runWithFaults(t, next(), "1s", "2s")
				moment := rand.N(5 * time.Second) // covers startup, the faults and shutdown
				time.Sleep(moment)
				_ = s.cmd.Process.Kill() // the process may have exited
				s.ends("a kill after "+moment.String(), -1, cmdenv.ExitDone, cmdenv.ExitFailed)
			}
		})
	}
}
