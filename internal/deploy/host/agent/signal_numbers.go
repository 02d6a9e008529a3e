package agent

import (
	"runtime"
	"syscall"
)

// Signals and system errors cross the wire with their numbers on Linux, which agents of every
// release use. Other platforms number them differently: SIGSTOP on macOS is SIGCHLD on Linux.

// numbering translates between the numbers on the wire and the values of this platform.
type numbering[T syscall.Signal | syscall.Errno] struct {
	local map[int]T // by the number on the wire
	same  bool      // unlisted values need no translation
}

// toWire returns 0, which is neither a signal nor an error, for a value that has no number.
func (n numbering[T]) toWire(value T) int {
	for number, local := range n.local {
		if local == value {
			return number
		}
	}
	if n.same {
		return int(value)
	}
	return 0
}

// fromWire returns 0 for an unknown number.
func (n numbering[T]) fromWire(number int) T {
	value, listed := n.local[number]
	if !listed && n.same {
		return T(number)
	}
	return value
}

var signals = numbering[syscall.Signal]{same: runtime.GOOS == "linux", local: map[int]syscall.Signal{
	1: syscall.SIGHUP, 2: syscall.SIGINT, 3: syscall.SIGQUIT, 6: syscall.SIGABRT, 9: syscall.SIGKILL, 10: syscall.SIGUSR1,
	12: syscall.SIGUSR2, 13: syscall.SIGPIPE, 14: syscall.SIGALRM, 15: syscall.SIGTERM, 17: syscall.SIGCHLD,
	18: syscall.SIGCONT, 19: syscall.SIGSTOP, 20: syscall.SIGTSTP, 28: syscall.SIGWINCH,
}}

var errnos = numbering[syscall.Errno]{same: runtime.GOOS == "linux", local: map[int]syscall.Errno{
	1: syscall.EPERM, 2: syscall.ENOENT, 3: syscall.ESRCH, 4: syscall.EINTR, 5: syscall.EIO, 7: syscall.E2BIG, 8: syscall.ENOEXEC,
	9: syscall.EBADF, 11: syscall.EAGAIN, 12: syscall.ENOMEM, 13: syscall.EACCES, 16: syscall.EBUSY, 17: syscall.EEXIST,
	18: syscall.EXDEV, 20: syscall.ENOTDIR, 21: syscall.EISDIR, 22: syscall.EINVAL, 23: syscall.ENFILE, 24: syscall.EMFILE,
	26: syscall.ETXTBSY, 27: syscall.EFBIG, 28: syscall.ENOSPC, 30: syscall.EROFS, 32: syscall.EPIPE, 36: syscall.ENAMETOOLONG,
	38: syscall.ENOSYS, 39: syscall.ENOTEMPTY, 40: syscall.ELOOP, 95: syscall.ENOTSUP, 98: syscall.EADDRINUSE,
	99: syscall.EADDRNOTAVAIL, 101: syscall.ENETUNREACH, 103: syscall.ECONNABORTED, 104: syscall.ECONNRESET,
	110: syscall.ETIMEDOUT, 111: syscall.ECONNREFUSED, 113: syscall.EHOSTUNREACH, 122: syscall.EDQUOT,
}}
