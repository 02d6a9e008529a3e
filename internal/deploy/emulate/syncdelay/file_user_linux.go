package syncdelay

import (
	"errors"
	"os"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// fileUser holds the IDs with which a thread accesses files. Under root, a server may run as another user.
type fileUser struct {
	uid, gid int
	groups   []int
}

var errOtherUser = errors.New("the supervisor cannot act as the server's user")

// user returns the IDs of the calling thread.
func (c *call) user() (u fileUser, known bool) {
	status, err := os.ReadFile(c.proc("status"))
	numbers := func(field string) (ids []int) {
		_, rest, _ := strings.Cut(string(status), "\n"+field+":")
		line, _, _ := strings.Cut(rest, "\n")
		for word := range strings.FieldsSeq(line) {
			id, _ := strconv.Atoi(word) // the kernel writes only numbers
			ids = append(ids, id)
		}
		return ids
	}
	const filesystem = 3 // follows the real, the effective and the saved ID
	uids, gids := numbers("Uid"), numbers("Gid")
	if err != nil || len(uids) <= filesystem || len(gids) <= filesystem {
		return u, false
	}
	return fileUser{uid: uids[filesystem], gid: gids[filesystem], groups: numbers("Groups")}, true
}

// open opens a file with the user's permissions, so that the server gains none, and owns a file that it creates.
func (u fileUser) open(path string, flags int, mode uint32) (fd int, err error) {
	if u.uid == os.Geteuid() {
		return unix.Open(path, flags, mode)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // for good, so that the thread and its IDs end with this goroutine
		err = errOtherUser
		if u.become() {
			fd, err = unix.Open(path, flags, mode)
		}
	}()
	<-done
	return fd, err
}

// become gives only the current thread the user's IDs, and reports whether it has them.
func (u fileUser) become() bool {
	err := errors.Join(unix.Setgroups(u.groups), unix.Setfsgid(u.gid), unix.Setfsuid(u.uid))
	// The kernel reports no failure of the last two calls, but returns the current ID for an invalid one.
	gid, _ := unix.SetfsgidRetGid(-1)
	uid, _ := unix.SetfsuidRetUid(-1)
	return err == nil && uid == u.uid && gid == u.gid
}
