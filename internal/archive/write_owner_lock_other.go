//go:build !linux

package archive

import "io"

// The owner lock is needed only on Linux, where containers can share a directory.

func (o owner) holdLock(string) io.Closer { return nil }

func (o owner) holdsLock(string) bool { return false }
