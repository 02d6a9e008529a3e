package process

import (
	"errors"
	"unsafe"

	"golang.org/x/sys/unix"
)

// AwaitRoot waits until the root has exited, but does not reap it. It returns false if it cannot wait.
func (t *Tree) AwaitRoot() bool {
	for {
		err := unix.Waitid(unix.P_PID, t.root, new(unix.Siginfo), unix.WEXITED|unix.WNOWAIT, nil)
		if !errors.Is(err, unix.EINTR) {
			return err == nil
		}
	}
}

// isProcess reports whether an ID is that of a process, and not free or that of a further thread.
func isProcess(id int) bool {
	err := unix.Tgkill(id, id, 0)
	return err == nil || errors.Is(err, unix.EPERM)
}

// parentOf returns the parent of a hidden process, which Linux tells since 6.13. It is a variable so that tests can act as an earlier kernel.
var parentOf = func(e entry) (parent int, known bool) {
	const getInfo = 0xC040FF0B // PIDFD_GET_INFO
	var info struct {          // struct pidfd_info
		_      [3]uint64
		parent uint32
		_      [9]uint32
	}
	_ = e.handle.WithHandle(func(pidfd uintptr) { // without a pidfd, the parent is unknown
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, pidfd, getInfo, uintptr(unsafe.Pointer(&info)))
		known = errno == 0
	})
	return int(info.parent), known
}
