package proctree

import (
	"errors"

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
