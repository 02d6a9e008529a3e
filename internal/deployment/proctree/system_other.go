//go:build !linux

package proctree

import "os"

// File returns nil, because this system has no /proc in which to find a mark.
func (Mark) File() *os.File { return nil }

func (Mark) apply(int) {}

// AwaitRoot returns false, because this system cannot wait for a process without reaping it.
func (*Tree) AwaitRoot() bool { return false }
