package archive

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// A process that writes an archive locks one byte of the archive's directory, at an offset
// derived from its identity. Other containers cannot see the process, but they can see the
// lock. The kernel releases the lock however the process ends, and nothing is written to
// disk.

// holdLock takes a lock that shows that o is alive. Closing the result releases the lock.
// holdLock returns nil if the filesystem does not support such locks.
func (o owner) holdLock(directory string) io.Closer {
	f, err := os.Open(directory)
	if err != nil {
		return nil
	}
	lock := o.place(unix.F_RDLCK) // shared, since a process may open several archives in one directory
	if err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &lock); err != nil {
		f.Close()
		return nil
	}
	return f
}

// holdsLock reports whether o still holds its lock.
func (o owner) holdsLock(directory string) bool {
	f, err := os.Open(directory)
	if err != nil {
		return false
	}
	defer f.Close()
	lock := o.place(unix.F_WRLCK) // only tested, not acquired
	err = unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &lock)
	return err == nil && lock.Type != unix.F_UNLCK
}

// place returns the lock on the owner's byte of the archive's directory. The offset is a
// hash of the owner, and all releases must compute it in the same way.
func (o owner) place(kind int16) unix.Flock_t {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d", o.Boot, o.PID, o.Started))
	return unix.Flock_t{Type: kind, Start: int64(binary.BigEndian.Uint64(sum[:]) >> 2), Len: 1}
}
