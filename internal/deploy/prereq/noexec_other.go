//go:build !linux

package prereq

func noexec(string) bool { return false }
