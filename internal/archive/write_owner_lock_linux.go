package archive

import (
	"crypto/sha256"
	"encoding/binary"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// A process that writes an archive locks one byte of the archive's directory, at an offset
// derived from its identity. Other containers cannot see the process, but they can see the
// lock. The kernel releases the lock however the process ends, and nothing is written to
// disk.

// holdLock takes the lock with the given key. Closing the result releases the lock.
// holdLock returns nil if the filesystem does not support such locks.
func holdLock(directory, key string) io.Closer {
	f, err := os.Open(directory)
	if err != nil {
		return nil
	}
	lock := place(key, unix.F_RDLCK) // shared, since a key may have several holders
	if err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &lock); err != nil {
		f.Close()
		return nil
	}
	return f
}

// isLocked reports whether any process holds the lock with the given key.
func isLocked(directory, key string) bool {
	f, err := os.Open(directory)
	if err != nil {
		return false
	}
	defer f.Close()
	lock := place(key, unix.F_WRLCK) // only tested, not acquired
	err = unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &lock)
	return err == nil && lock.Type != unix.F_UNLCK
}

// place returns the lock on a key's byte of the archive's directory. The offset is a
// hash of the key, and all releases must compute it in the same way.
func place(key string, kind int16) unix.Flock_t {
	sum := sha256.Sum256([]byte(key))
	return unix.Flock_t{Type: kind, Start: int64(binary.BigEndian.Uint64(sum[:]) >> 2), Len: 1}
}
