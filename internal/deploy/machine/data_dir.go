package machine

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/text/usererr"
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

// ErrDataFolder matches errors about an unusable data directory.
var ErrDataFolder = errors.New("data directory")

// CheckName rejects a directory name that cannot be written to a document or a server's
// command line.
func CheckName(dir string) error {
	switch {
	case !utf8.ValidString(dir):
		return fmt.Errorf("directory name %q is not UTF-8", dir)
	case strings.ContainsFunc(dir, unicode.IsControl):
		return fmt.Errorf("directory name %q contains a line break or another control character", dir)
	}
	return nil
}

func checkDir(dir string) error {
	info, err := os.Stat(dir)
	if err == nil && !info.IsDir() {
		return unix.ENOTDIR
	}
	return err
}

// KeptInMemory reports whether a filesystem keeps files in memory, where fsync
// costs nothing.
func KeptInMemory(filesystem string) bool {
	return slices.Contains(inMemory, strings.TrimPrefix(filesystem, "overlay on "))
}

var inMemory = []string{"tmpfs", "ramfs", "devtmpfs", "rootfs", "hugetlbfs"}

// Unwritable returns the error for a data directory that is not writable.
func Unwritable(dir string, err error) error {
	return usererr.With(usererr.OtherDataDir, usererr.Errorf(ErrDataFolder, "write to data directory %s: %w", filepath.Clean(dir), err))
}
