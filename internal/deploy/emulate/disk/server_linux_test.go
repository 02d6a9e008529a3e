package disk

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// nobody is the ID of an unprivileged user.
const nobody = "65534"

// asNobody reruns the test as an unprivileged user with access to FUSE.
func asNobody(t *testing.T) {
	t.Helper()
	directory, err := os.MkdirTemp("", "disk")
	check(t, err, os.Chmod(directory, 0o777))
	defer os.RemoveAll(directory)
	device := filepath.Join(directory, "fuse")
	check(t, unix.Mknod(device, unix.S_IFCHR|0o666, int(unix.Mkdev(10, 229))), os.Chmod(device, 0o666))
	self, err := os.Open("/proc/self/exe")
	check(t, err)
	defer self.Close()
	const become = `mount --bind "$0" /dev/fuse && exec setpriv --reuid "$1" --regid "$1" --clear-groups /proc/self/fd/3 -test.v -test.run "$2"`
	cmd := exec.Command("/bin/sh", "-c", become, device, nobody, "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), "TMPDIR="+directory)
	cmd.Dir = directory
	cmd.ExtraFiles = []*os.File{self}
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	said, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(said), "--- PASS") {
		t.Errorf("as nobody: %v\n%s", err, said)
	}
}

// self returns a command that runs the test binary, even for a user who cannot access its
// path.
func self(variable string) *exec.Cmd {
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(os.Environ(), variable+"=1")
	cmd.Stderr = os.Stderr
	return cmd
}

func TestProcessesInMountNamespace(t *testing.T) {
	testenv.NeedFUSE(t)
	directory := t.TempDir()
	s, err := Start("", Options{Folder: directory})
	check(t, err)
	command := s.Inside(directory, "/bin/sh", "-c", "echo one >a && sync a && echo two >b && cat a b && pwd && id -u")
	said, err := exec.Command(command[0], command[1:]...).CombinedOutput()
	if want := fmt.Sprintf("one\ntwo\n%s\n%d\n", directory, os.Geteuid()); err != nil || string(said) != want {
		t.Errorf("%q, %v; want %q", said, err, want)
	}
	// Nodes that run the plugin's binary are started through a link like this one.
	link := filepath.Join(directory, "link")
	check(t, os.Symlink(fmt.Sprintf("/proc/%d/exe", os.Getpid()), link))
	command = s.Inside(directory, link, "-test.run", "^$")
	if said, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, said)
	}
	check(t, os.Remove(link))
	_, err = s.Disk(directory).PowerLoss(Loss{})
	check(t, err, s.Close(), os.RemoveAll(filepath.Join(directory, removedDir)))
	if got := tree(t, directory); got != "a=one\n" {
		t.Errorf("%q is left", got)
	}
	if os.Geteuid() == 0 {
		asNobody(t)
	}
}

// TestDisksAreCleanedUpAfterKill kills a server's parent, and checks that the server and a
// node-like process in its namespace exit.
func TestDisksAreCleanedUpAfterKill(t *testing.T) {
	testenv.NeedFUSE(t)
	directory := t.TempDir()
	owner := self("DISK_TEST_OWNER")
	owner.Args = append(owner.Args, directory)
	out, err := owner.StdoutPipe()
	check(t, err)
	_, err = owner.StdinPipe()
	check(t, err, owner.Start())
	line, err := bufio.NewReader(out).ReadString('\n')
	check(t, err)
	mounts, err := os.ReadFile("/proc/self/mounts")
	check(t, err, owner.Process.Kill())
	if strings.Contains(string(mounts), directory) {
		t.Errorf("the disk is to be seen by all:\n%s", mounts)
	}
	_ = owner.Wait() // it was killed
	for pid := range strings.FieldsSeq(line) {
		n, err := strconv.Atoi(pid)
		check(t, err)
		for began := time.Now(); !errors.Is(unix.Kill(n, 0), unix.ESRCH) && !zombie(pid); time.Sleep(time.Millisecond) {
			if time.Since(began) > time.Minute {
				t.Fatalf("process %d is left", n)
			}
		}
	}
	if os.Geteuid() == 0 {
		asNobody(t)
	}
}

// zombie reports whether a process has exited but has not been reaped.
func zombie(pid string) bool {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	return err == nil && strings.Contains(string(stat), ") Z ")
}

// own starts a disk server and a process in its namespace, prints their IDs and waits to
// be killed.
func own(directory string) error {
	s, err := Start("", Options{Folder: directory})
	if err != nil {
		return err
	}
	command := s.Inside(directory, "sleep", "60")
	node := exec.Command(command[0], command[1:]...)
	node.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := node.Start(); err != nil {
		return err
	}
	for { // wait until the wrapper has exec'd sleep
		if name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", node.Process.Pid)); err != nil || string(name) == "sleep\n" {
			break
		}
	}
	fmt.Println(s.cmd.Process.Pid, node.Process.Pid)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

func TestRejectsInvalidDisk(t *testing.T) {
	testenv.NeedFUSE(t)
	for _, directory := range []string{"/nowhere", "/proc"} {
		s, err := Start("", Options{Folder: directory})
		if err == nil {
			t.Errorf("%s is a disk: %v", directory, s.Close())
			continue
		}
		t.Log(err)
	}
	if _, err := Start("/nowhere"); err == nil {
		t.Error("a program that is not there was started")
	}
}
