//go:build unix && !linux

package launch

import (
	"os/exec"
	"syscall"
)

// detach gives the process its own process group, so that Ctrl-C reaches only benchctl.
func detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
}

// killMarked does nothing. On this system only a plugin's process group can be identified.
func killMarked(string) {}
