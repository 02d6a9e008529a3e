package process

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// init lets every program that can start a node switch its user, without a call in its main function.
// Initialization runs on the main thread, whose parent-death signal survives the exec.
func init() {
	if len(os.Args) < 5 || os.Args[1] != switchRole {
		return
	}
	uid, invalidUID := strconv.Atoi(os.Args[2])
	gid, invalidGID := strconv.Atoi(os.Args[3])
	err := errors.Join(invalidUID, invalidGID)
	if err == nil {
		err = (&Account{uid: uid, gid: gid}).exec(os.Args[4:])
	}
	fmt.Fprintf(os.Stderr, "run %s as user %d: %v\n", os.Args[4], uid, err)
	syscall.Exit(1)
}

// exec replaces this process with a command that runs as the account.
func (a *Account) exec(command []string) error {
	path, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	if !a.mapped() {
		return a.execInNamespace(path, command[1:])
	}
	program, err := os.Open(path) // while root, because a plugin is often installed in root's home
	if err != nil {
		return err
	}
	err = a.become()
	if err != nil {
		return err
	}
	if unix.Access(path, unix.R_OK|unix.X_OK) != nil {
		path, err = inheritedPath(program)
		if err != nil {
			return err
		}
	}
	return syscall.Exec(path, command, os.Environ()) //nolint:gosec // the plugin's command
}

func (a *Account) become() error {
	// Admit has changed the owner beneath a fault injection disk, whose cache does not notice that.
	err := os.Chown(".", a.uid, a.gid)
	if err != nil {
		return err
	}
	err = errors.Join(syscall.Setgroups(nil), syscall.Setgid(a.gid), syscall.Setuid(a.uid))
	if err != nil {
		return err
	}
	return unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0, 0, 0) // a change of user clears it
}

// inheritedPath returns a path at which every user can execute an open program, also after an exec.
func inheritedPath(program *os.File) (string, error) {
	fd, err := unix.Dup(int(program.Fd()))
	if err != nil {
		return "", err
	}
	if unix.Access(descriptorPath(fd), unix.R_OK|unix.X_OK) == nil {
		return descriptorPath(fd), nil
	}
	// The file itself is private, like the programs that an agent has received.
	_ = unix.Close(fd) // nothing was written to it
	fd, err = unix.MemfdCreate("program", 0)
	if err != nil {
		return "", err
	}
	copied, err := os.OpenFile(descriptorPath(fd), os.O_WRONLY, 0)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(copied, program)
	return descriptorPath(fd), errors.Join(err, copied.Close())
}

func descriptorPath(fd int) string { return "/proc/self/fd/" + strconv.Itoa(fd) }

// execInNamespace runs a program in a user namespace in which the present user has the account's IDs.
// A Go program cannot enter one itself, because it has several threads.
func (a *Account) execInNamespace(path string, args []string) error {
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return fmt.Errorf("%w: install util-linux", err)
	}
	if isProcLink(path) {
		fd, err := unix.Open(path, unix.O_RDONLY, 0)
		if err != nil {
			return err
		}
		path = descriptorPath(fd)
	}
	enter := []string{unshare, "--map-user=" + strconv.Itoa(a.uid), "--map-group=" + strconv.Itoa(a.gid), "--", path}
	return syscall.Exec(unshare, append(enter, args...), os.Environ()) //nolint:gosec // the plugin's command
}

// isProcLink reports whether a path links to the program of another process, which a new namespace could not follow.
func isProcLink(path string) bool {
	target, _ := os.Readlink(path)
	return strings.HasPrefix(target, "/proc/")
}
