package launch

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// byDescriptor is true if an open file can be executed through its descriptor.
var byDescriptor = true // tests turn it off

// ownDescriptor is the path at which the child process finds cmd.ExtraFiles[0]. A binary
// that is executed through this path still sees its real path in /proc/PID/exe and
// os.Executable.
const ownDescriptor = "/proc/self/fd/3"

// writeSettleTime is how long to wait for a newly written file to be closed for writing. A forked
// child holds the writer's descriptor until the child calls exec.
const writeSettleTime = time.Second

// hold takes a read lease, which blocks writers until letGo is called. This is best
// effort: some filesystems have no leases, and only the file's owner can take a lease. The
// kernel protects running binaries from writes, but does not protect scripts.
func hold(file *os.File) {
	for late := time.Now().Add(writeSettleTime); time.Now().Before(late); time.Sleep(writeSettleTime / 100) {
		if _, err := unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_RDLCK); !errors.Is(err, unix.EAGAIN) {
			return
		}
	}
}

func letGo(file *os.File) { _, _ = unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_UNLCK) }

// content identifies a version of a file. The kernel updates ctime on every change, and
// users cannot set it.
type content struct {
	dev, ino uint64
	changed  unix.Timespec
}

// contentOf returns the version of a file. `known` is false if the file changed so
// recently that another change could get the same ctime, or if binaries are run from
// copies.
func contentOf(file *os.File) (c content, known bool) {
	var stat unix.Stat_t
	if !byDescriptor || unix.Fstat(int(file.Fd()), &stat) != nil {
		return c, false
	}
	return content{stat.Dev, stat.Ino, stat.Ctim}, time.Since(time.Unix(stat.Ctim.Unix())) > writeSettleTime
}
