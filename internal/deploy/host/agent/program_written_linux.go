package agent

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// awaitWritten waits until no process has the file open for writing, because executing the
// file would fail with ETXTBSY until then. A child that was forked while the file was
// being written holds the descriptor until the child calls exec.
func awaitWritten(path string) {
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close() // also releases the lease
	for late := time.Now().Add(time.Second); time.Now().Before(late); time.Sleep(10 * time.Millisecond) {
		if _, err := unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_RDLCK); !errors.Is(err, unix.EAGAIN) {
			return
		}
	}
}
