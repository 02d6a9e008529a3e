package archive

import (
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// SQLite's own locks cannot be tested, because that takes a descriptor of the archive, and closing any such
// descriptor releases all locks that this process holds on the file.

// markWriter takes the lock by which hasWriter knows a writer of another user or container. The result may be nil.
func markWriter(file string) io.Closer { return holdLock(filepath.Dir(file), writerKey(file)) }

func writerKey(file string) string { return "writer " + filepath.Base(file) }

// hasWriter reports whether a process is known to have the archive open for writing. Its log is then current.
func hasWriter(file string) bool {
	return isLocked(filepath.Dir(file), writerKey(file)) || hasVisibleWriter(file)
}

// hasVisibleWriter finds other SQLite clients and earlier releases, if they show in /proc.
func hasVisibleWriter(file string) bool {
	info, errFile := os.Stat(file)
	locks, errLocks := os.ReadFile("/proc/locks")
	if errFile != nil || errLocks != nil {
		return false
	}
	inode := ":" + strconv.FormatUint(info.Sys().(*syscall.Stat_t).Ino, 10)
	for line := range strings.Lines(string(locks)) {
		fields := strings.Fields(line) // as in "1: POSIX ADVISORY READ 4321 08:01:7864554 128 128"
		if len(fields) > 5 && fields[1] == "POSIX" && strings.HasSuffix(fields[5], inode) && canWrite(fields[4], info) {
			return true
		}
	}
	return false
}

// canWrite reports whether a process has a writable descriptor of a file.
func canWrite(pid string, file os.FileInfo) bool {
	descriptors, _ := filepath.Glob("/proc/" + pid + "/fd/*") // the pattern is valid
	for _, descriptor := range descriptors {
		link, errLink := os.Lstat(descriptor)
		target, errTarget := os.Stat(descriptor)
		if errLink == nil && errTarget == nil && link.Mode()&0o200 != 0 && os.SameFile(target, file) {
			return true
		}
	}
	return false
}
