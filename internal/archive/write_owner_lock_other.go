//go:build !linux

package archive

import "io"

// Only Linux has these locks, and containers that share a directory.

func holdLock(string, string) io.Closer { return nil }

func isLocked(string, string) bool { return false }
