package launch

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// detach gives the process its own process group, so that Ctrl-C reaches only benchctl,
// and makes the kernel kill it if benchctl dies.
func detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// killMarked kills a plugin's descendants that left its process group. It finds them by an
// inherited environment variable.
func killMarked(variable string) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return
	}
	for _, entry := range entries {
		marked := func() bool {
			environment, err := os.ReadFile(filepath.Join("/proc", entry.Name(), "environ"))
			return err == nil && bytes.Contains(environment, []byte(variable+"\x00"))
		}
		pid, err := strconv.Atoi(entry.Name())
		if err != nil || !marked() {
			continue
		}
		// Check again after getting a handle, in case the process ID was reused.
		if process, err := os.FindProcess(pid); err == nil && marked() {
			_ = process.Kill() // the process may have exited already
		}
	}
}
