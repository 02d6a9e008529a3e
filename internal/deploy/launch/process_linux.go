package launch

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// detach gives the process its own process group, so that Ctrl-C reaches only benchctl,
// and makes the kernel kill it if benchctl dies.
func detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// sweepTimeout limits how long killMarked waits for processes that are blocked in the
// kernel.
const sweepTimeout = 2 * time.Second

// killMarked kills a plugin's descendants that left its process group. It finds them by an
// inherited environment variable. One pass is not enough, because a descendant may fork
// or be in the middle of execve.
func killMarked(variable string) {
	s := sweep{mark: []byte(variable + "\x00"), buffer: make([]byte, 256<<10)}
	for deadline := time.Now().Add(sweepTimeout); s.pass() && time.Now().Before(deadline); {
		time.Sleep(time.Millisecond)
	}
}

// sweep finds the processes whose environment contains a mark.
type sweep struct{ mark, buffer []byte }

// pass kills the marked processes and reports whether any may be left.
func (s sweep) pass() (again bool) {
	entries, _ := os.ReadDir("/proc") // without /proc there is nothing to find
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		dir := filepath.Join("/proc", entry.Name())
		marked, unknown := s.inspect(dir)
		again = again || marked || unknown
		if !marked {
			continue
		}
		process, err := os.FindProcess(pid)
		if err != nil {
			continue
		}
		// Check again after getting a handle, in case the process ID was reused.
		if marked, _ := s.inspect(dir); marked {
			_ = process.Kill() // the process may have exited already
		}
		_ = process.Release() // cannot fail on Linux
	}
	return again
}

// inspect reports whether the process with the given /proc directory is marked, or whether
// that cannot be known yet.
func (s sweep) inspect(dir string) (marked, unknown bool) {
	file, err := os.Open(filepath.Join(dir, "environ"))
	if err != nil {
		return false, false // it has exited, or belongs to another user
	}
	defer file.Close()
	// Read only once, because an execve between two reads would truncate the result.
	if n, _ := file.Read(s.buffer); n > 0 {
		return bytes.Contains(s.buffer[:n], s.mark), false
	}
	return false, inExec(dir)
}

// inExec reports whether a process's environment read as empty because of execve: either
// the new program is still being loaded, or it has an environment by now.
func inExec(dir string) bool {
	stat, _ := os.ReadFile(filepath.Join(dir, "stat")) // the process may have exited
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	// These are the field numbers of proc(5), less the three that precede fields[0].
	const size, endCode, envStart, envEnd = 23 - 3, 27 - 3, 50 - 3, 51 - 3
	if len(fields) <= envEnd || fields[size] == "0" { // a zombie or a kernel thread
		return false
	}
	return fields[endCode] == "0" || fields[envStart] != fields[envEnd]
}
