package host

import "syscall"

// attributes gives a process its own process group and makes the kernel kill it if
// benchctl dies.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
