//go:build unix && !linux

package host

import "syscall"

// attributes gives a process its own process group.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
