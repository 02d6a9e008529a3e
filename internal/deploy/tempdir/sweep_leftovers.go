package tempdir

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Sweep removes the directories in dir whose owners have exited, and the directories that
// their notes point to. Failures are left for the next sweep.
func Sweep(dir string) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return
	}
	for _, entry := range entries {
		if entry.IsDir() && strings.HasPrefix(entry.Name(), prefix) {
			sweep(filepath.Join(dir, entry.Name()))
		}
	}
}

// sweep removes a directory if its owner has exited.
func sweep(directory string) {
	// Do not follow symbolic links or block, because other users may write to the parent
	// directory.
	fd, err := unix.Open(filepath.Join(directory, mark), unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if errors.Is(err, unix.ENOENT) {
		removeUnfinished(directory)
		return
	}
	if err != nil {
		return // belongs to another user
	}
	defer unix.Close(fd)
	if err := unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return // the owner is alive
	}
	var locked, there unix.Stat_t
	if unix.Fstat(fd, &locked) != nil || unix.Lstat(filepath.Join(directory, mark), &there) != nil ||
		locked.Ino != there.Ino || locked.Dev != there.Dev || locked.Mode&unix.S_IFMT != unix.S_IFREG {
		return // removed in the meantime
	}
	realPath, err := os.ReadFile(filepath.Join(directory, realPathFile))
	if err == nil && strings.HasPrefix(filepath.Base(string(realPath)), prefix) { // the directory is a note
		sweep(string(realPath))
	}
	_ = os.RemoveAll(directory)
}

// removeUnfinished removes a directory whose owner died while creating it. Such a
// directory is old and contains at most the unfinished marker.
func removeUnfinished(directory string) {
	info, err := os.Lstat(directory)
	if err != nil || !info.IsDir() || time.Since(info.ModTime()) < making {
		return
	}
	entries, err := os.ReadDir(directory)
	if err != nil || len(entries) > 1 || len(entries) == 1 && entries[0].Name() != unfinished {
		return
	}
	if len(entries) == 0 && !generatedName.MatchString(directory) { // a user's, such as benchctl-results
		return
	}
	_ = os.Remove(filepath.Join(directory, unfinished)) // may not exist
	_ = os.Remove(directory)
}
