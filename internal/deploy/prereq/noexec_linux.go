package prereq

import "golang.org/x/sys/unix"

// noexec reports whether the filesystem of a file forbids executing programs.
func noexec(path string) bool {
	var stat unix.Statfs_t
	return unix.Statfs(path, &stat) == nil && stat.Flags&unix.ST_NOEXEC != 0
}
