//go:build !linux

package process

// AwaitRoot returns false, because this system cannot wait for a process without reaping it.
func (*Tree) AwaitRoot() bool { return false }

// isProcess returns false, because only Linux's /proc hides processes.
func isProcess(int) bool { return false }

func parentOf(entry) (parent int, known bool) { return 0, false }
