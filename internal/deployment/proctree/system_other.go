//go:build !linux

package proctree

// AwaitRoot returns false, because this system cannot wait for a process without reaping it.
func (*Tree) AwaitRoot() bool { return false }
