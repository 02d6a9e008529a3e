package machine

import (
	"os"

	"golang.org/x/sys/unix"
)

// DefaultDataDir returns the directory for the nodes' data if the user names none. That is the
// temporary directory, or /var/tmp if $TMPDIR is not set and /tmp is in memory.
func DefaultDataDir() string {
	if os.Getenv("TMPDIR") != "" {
		return os.TempDir()
	}
	return preferDisk(os.TempDir(), "/var/tmp", filesystem)
}

// preferDisk returns `usual`, unless it is in memory and `other` is a writable directory on a disk.
func preferDisk(usual, other string, filesystemOf func(string) (string, error)) string {
	kind, err := filesystemOf(usual)
	if err != nil || !KeptInMemory(kind) {
		return usual
	}
	kind, err = filesystemOf(other)
	if err != nil || KeptInMemory(kind) || unix.Access(other, unix.W_OK|unix.X_OK) != nil {
		return usual
	}
	return other
}

// MemoryDataDir returns a writable directory in memory with space for `need` bytes, or "" if there is
// none. The data may take a quarter of the memory, because the servers need the rest.
func MemoryDataDir(need float64) string {
	const dir = "/dev/shm"
	kind, err := filesystem(dir)
	if err != nil || !KeptInMemory(kind) || unix.Access(dir, unix.W_OK|unix.X_OK) != nil {
		return ""
	}
	free, known := FreeDisk(dir)
	if !known || need > min(float64(free), float64(Memory())/4) {
		return ""
	}
	return dir
}
