//go:build !linux

package machine

// CountsWrites reports whether the kernel accurately counts the bytes that a process
// writes to storage in a directory.
func CountsWrites(string) bool { return true }
