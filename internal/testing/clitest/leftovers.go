package clitest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Processes returns the processes that this benchctl and its children started, as a map
// from PID to program name and first argument.
func (s *Process) Processes() map[int]string { return Processes(s.Temporary) }

// Processes returns the processes whose environment or arguments mention a temporary
// directory.
func Processes(temporary string) map[int]string {
	found := map[int]string{}
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		program, err := os.Readlink(filepath.Join("/proc", entry.Name(), "exe"))
		if err != nil {
			continue // a kernel thread, or a process that has exited
		}
		environment, _ := os.ReadFile(filepath.Join("/proc", entry.Name(), "environ"))
		words := Arguments(pid)
		if !slices.Contains(strings.Split(string(environment), "\x00"), "TMPDIR="+temporary) && !strings.Contains(strings.Join(words, " "), temporary) {
			continue
		}
		program = strings.TrimSuffix(program, " (deleted)") // another host's upload may have replaced it in a shared cache
		found[pid] = strings.Join(append([]string{filepath.Base(program)}, words[1:min(2, len(words))]...), " ")
	}
	return found
}

// Arguments returns the command line of a process.
func Arguments(pid int) []string {
	line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	return strings.Split(strings.TrimRight(string(line), "\x00"), "\x00")
}

// PIDOf returns the PID of the process that has the given name in [Process.Processes].
func (s *Process) PIDOf(name string) int {
	s.T.Helper()
	for pid, called := range s.Processes() {
		if called == name {
			return pid
		}
	}
	s.T.Fatalf("no process %q among %v", name, s.Processes())
	return 0
}

// NoneLeft expects all processes to exit soon and the temporary directory to become empty.
func (s *Process) NoneLeft() {
	s.T.Helper()
	if left := Remains(s.Temporary); left != "" {
		s.T.Errorf("left behind: %s", left)
	}
}

// Remains waits for the processes, mounts and temporary files of one benchctl to
// disappear, and describes any that are left. This covers namespaces too, since only a
// process or a mount keeps a namespace alive.
func Remains(temporary string) string {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		files, err := os.ReadDir(temporary)
		switch {
		case err != nil:
			return err.Error()
		case len(files) == 0 && len(Processes(temporary)) == 0: // reading /proc costs far more
			return mounted(temporary)
		case time.Now().After(deadline):
			return fmt.Sprintf("processes %v, files %v", Processes(temporary), files)
		}
	}
}

// mounted describes the mounts under a directory, in the mount namespace of any process.
func mounted(directory string) string {
	all, _ := filepath.Glob("/proc/[0-9]*")
	read := map[string]bool{} // by namespace and root directory, which determine a table
	for _, process := range all {
		namespace, _ := os.Readlink(process + "/ns/mnt") // unreadable for another user's process
		root, _ := os.Readlink(process + "/root")
		view := namespace + root
		if read[view] {
			continue
		}
		table := process + "/mountinfo"
		mounts, _ := os.ReadFile(table) // the process may have exited
		read[view] = namespace != "" && len(mounts) > 0
		for mount := range strings.Lines(string(mounts)) {
			if strings.Contains(mount, directory) {
				return table + " has " + mount
			}
		}
	}
	return ""
}
