package proctree

import (
	"errors"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// File returns an empty file that is named after the mark, or nil if the system cannot make one.
func (m Mark) File() *os.File {
	// An unrelated child has this process's descriptors until its execve, so the file must not be at markDescriptor here.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	created, err := unix.MemfdCreate(m.fileName(), unix.MFD_CLOEXEC)
	if err != nil {
		return nil
	}
	defer unix.Close(created)
	moved, err := unix.FcntlInt(uintptr(created), unix.F_DUPFD_CLOEXEC, markDescriptor+1)
	if err != nil {
		return nil
	}
	return os.NewFile(uintptr(moved), m.fileName())
}

// apply sets a process's limit to the mark. If that is not permitted, the other proofs remain.
func (m Mark) apply(id int) {
	number, err := strconv.ParseUint(string(m), 10, 64)
	if err != nil {
		return
	}
	var limit unix.Rlimit
	err = unix.Prlimit(id, unix.RLIMIT_LOCKS, nil, &limit)
	if err != nil {
		return
	}
	limit.Cur = number
	_ = unix.Prlimit(id, unix.RLIMIT_LOCKS, &limit, nil)
}

// AwaitRoot waits until the root has exited, but does not reap it. It returns false if it cannot wait.
func (t *Tree) AwaitRoot() bool {
	for {
		err := unix.Waitid(unix.P_PID, t.root, new(unix.Siginfo), unix.WEXITED|unix.WNOWAIT, nil)
		if !errors.Is(err, unix.EINTR) {
			return err == nil
		}
	}
}
