package process

import (
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/prometheus/procfs"
)

// entry is a row of the process table.
type entry struct {
	id, parent, group int
	name              string
	started           uint64 // in clock ticks since boot

	// handle identifies a process that /proc hides, whose parent and start time are zero. It is nil for the others.
	handle *os.Process
}

// listProcesses returns the IDs of all visible processes.
func listProcesses() (ids []int) {
	all, _ := procfs.AllProcs() // an unreadable table has no entries
	for _, entry := range all {
		ids = append(ids, entry.PID)
	}
	return ids
}

// readFile returns a file of a process, or nil if the process has exited or hides the file.
func readFile(id int, name string) []byte {
	content, _ := os.ReadFile("/proc/" + strconv.Itoa(id) + "/" + name)
	return content
}

// readProcess reads a process's entry from /proc. An entry that cannot be read in full counts as not found,
// because a zero would pass for a parent, a group or a start time.
func readProcess(id int) (e entry, found bool) {
	proc, err := procfs.NewProc(id)
	if err != nil {
		return entry{}, false
	}
	stat, err := proc.Stat()
	if err != nil {
		return entry{}, false
	}
	return entry{id: id, parent: stat.PPID, group: stat.PGRP, name: stat.Comm, started: stat.Starttime}, true
}

func (e entry) is(other entry) bool { return e.id == other.id && e.started == other.started }

// exists reports whether the process still has its ID.
func (e entry) exists() bool {
	if e.hidden() {
		return e.holdsID()
	}
	now, found := readProcess(e.id)
	return found && now.is(e)
}

// signal sends a signal to the process. It never reaches a later process with the same ID: the handle is a pidfd, and the
// start time is checked after it was opened.
func (e entry) signal(s syscall.Signal) error {
	handle := e.handle
	if handle == nil {
		handle, _ = os.FindProcess(e.id) // neither call can fail on Unix
		defer func() { _ = handle.Release() }()
	}
	if !e.exists() {
		return os.ErrProcessDone
	}
	return handle.Signal(s)
}

// threads returns the IDs of the threads, or nil if the process has exited or is hidden.
func (e entry) threads() (ids []string) {
	entries, _ := os.ReadDir("/proc/" + strconv.Itoa(e.id) + "/task")
	for _, entry := range entries {
		ids = append(ids, entry.Name())
	}
	return ids
}

// threadStates returns the state letter of each thread, as in proc(5).
func (e entry) threadStates() string {
	var states strings.Builder
	threads, _ := procfs.AllThreads(e.id) // a process that has exited has none
	for _, thread := range threads {
		stat, err := thread.Stat()
		if err == nil {
			states.WriteString(stat.State)
		}
	}
	return states.String()
}

// exited reports whether the process has released its ports and files.
func (e entry) exited() bool {
	if e.hidden() {
		return !e.exists() || e.isZombie()
	}
	return strings.Trim(e.threadStates(), "ZX") == ""
}

// stopped reports whether the process cannot run after SIGSTOP. The kernel delivers the signal
// to one thread, and the others keep running until that one is scheduled. A blocked thread (D)
// cannot return to its code if another thread has stopped, or if it is the only one.
// The state of a hidden process is unknown, but no process can refuse a SIGSTOP that the kernel has accepted.
func (e entry) stopped() bool {
	if e.hidden() {
		return e.exited() || e.signal(syscall.SIGSTOP) == nil
	}
	states := e.threadStates()
	if states == "D" {
		return e.signal(syscall.SIGSTOP) == nil // it may not have been signalled yet
	}
	allExited := strings.Trim(states, "ZX") == ""
	someStopped := strings.ContainsAny(states, "Tt")
	noneRunnable := strings.Trim(states, "TtDZX") == ""
	return allExited || (someStopped && noneRunnable)
}
