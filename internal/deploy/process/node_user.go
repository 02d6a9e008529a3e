package process

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"strings"
	"syscall"
)

// This file runs the processes of a node as an ordinary user when this program runs as root.
//
// The wrappers of a node's command, which enter its disk or pin it to cores, need root. A copy of this
// program therefore runs between them and the command, switches the user, and replaces itself with the command.

const (
	fallback = "nobody"
	// switchRole is the first argument of the copy that switches the user.
	switchRole = "benchctl-switch-user"
)

// Account is an ordinary user.
type Account struct {
	name     string
	uid, gid int
}

// FindAccount returns the account with a name, or else that of nobody. It returns nil if this process is not root.
func FindAccount(name string) (*Account, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	found, err := user.Lookup(name)
	if err != nil {
		found, err = user.Lookup(fallback)
	}
	if err != nil {
		return nil, fmt.Errorf("the server does not run as root, and there is no user %s: create it, or run as an ordinary user (%w)", name, err)
	}
	uid, invalidUID := strconv.Atoi(found.Uid)
	gid, invalidGID := strconv.Atoi(found.Gid)
	return &Account{name: found.Username, uid: uid, gid: gid}, errors.Join(invalidUID, invalidGID)
}

// Prefix returns the arguments that precede a command to run it as the account. `self` is a path of this program.
func (a *Account) Prefix(self string) []string {
	return []string{self, switchRole, strconv.Itoa(a.uid), strconv.Itoa(a.gid)}
}

// Admit makes the account the owner of the directories in `owned` and of their contents, and lets it pass through
// their `parents`. It changes no other directory, and fails if one keeps the account out of a directory in `reached`.
func (a *Account) Admit(parents, owned, reached []string) error {
	if !a.mapped() { // the account is only another name for the present owner
		return nil
	}
	for _, dir := range parents {
		err := os.Chmod(dir, 0o711) //nolint:gosec // each directory in it is private
		if err != nil {
			return err
		}
	}
	for _, dir := range owned {
		err := a.own(dir)
		if err != nil {
			return fmt.Errorf("give %s to the user %s, because the server does not run as root: %w", dir, a.name, err)
		}
	}
	for _, dir := range reached {
		err := a.checkReaches(dir)
		if err != nil {
			return err
		}
	}
	return nil
}

// own changes the owner of a tree. It skips links, both symbolic and hard, because they may lead to a user's program.
func (a *Account) own(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return fs.WalkDir(root.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if err == nil {
			stat := info.Sys().(*syscall.Stat_t)
			if int(stat.Uid) != a.uid && (info.IsDir() || info.Mode().IsRegular() && stat.Nlink == 1) {
				err = root.Lchown(path, a.uid, a.gid)
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // a running helper has removed it
			return nil
		}
		return err
	})
}

// checkReaches fails if the account cannot enter dir. It asks the kernel, because access control lists also decide who may enter a directory.
func (a *Account) checkReaches(dir string) error {
	enter := exec.Command("/bin/sh", "-c", ":")
	enter.Dir = dir
	enter.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(a.uid), Gid: uint32(a.gid)}} //nolint:gosec // IDs have 32 bits
	err := enter.Run()
	if errors.Is(err, syscall.EACCES) {
		return fmt.Errorf("the server runs as the user %s instead of root, and that user cannot reach %s: "+
			"choose a directory whose parents every user may enter, such as /var/tmp", a.name, dir)
	}
	if err != nil {
		return fmt.Errorf("switch to the user %s, because the server does not run as root: %w", a.name, err)
	}
	return nil
}

// mapped reports whether the account exists in this user namespace. The namespace of an emulated
// network that an ordinary user has started knows only that user, as root.
func (a *Account) mapped() bool {
	ranges, err := os.ReadFile("/proc/self/uid_map")
	if err != nil { // the system has no user namespaces
		return true
	}
	for line := range strings.Lines(string(ranges)) {
		var first, outside, count int
		_, err := fmt.Sscan(line, &first, &outside, &count)
		if err == nil && first <= a.uid && a.uid-first < count {
			return true
		}
	}
	return false
}
