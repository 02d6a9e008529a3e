package proctree

import (
	"bytes"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// process is an entry of the process table.
type process struct {
	id, parent, group int
	name              string
	started           uint64 // in clock ticks since boot

	// handle identifies a process that /proc hides, whose parent and start time are zero. It is nil for the others.
	handle *os.Process
}

// listProcesses returns the IDs of all visible processes.
func listProcesses() []int {
	dir, err := os.Open("/proc")
	if err != nil {
		return nil
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(-1) // use whatever could be read
	var ids []int
	for _, name := range names {
		id, err := strconv.Atoi(name)
		if err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// readFile returns a file of a process, or nil if the process has exited or hides the file.
func readFile(id int, name string) []byte {
	content, _ := os.ReadFile("/proc/" + strconv.Itoa(id) + "/" + name)
	return content
}

// splitStat returns the name in a stat file, and the fields that follow it, which begin with the state.
func splitStat(stat []byte) (name string, fields []string) {
	begin, end := bytes.IndexByte(stat, '('), bytes.LastIndexByte(stat, ')')
	if begin < 0 || end < begin {
		return "", nil
	}
	return string(stat[begin+1 : end]), strings.Fields(string(stat[end+1:]))
}

func readProcess(id int) (p process, found bool) { return parseProcess(id, readFile(id, "stat")) }

// parseProcess rejects an entry that it cannot read in full. A zero would pass for a parent, a group or a start time.
func parseProcess(id int, stat []byte) (p process, found bool) {
	// These are the field numbers of proc(5), less the three that precede fields[0].
	const parentField, groupField, startedField = 4 - 3, 5 - 3, 22 - 3
	name, fields := splitStat(stat)
	if len(fields) <= startedField {
		return process{}, false
	}
	parent, parentErr := strconv.Atoi(fields[parentField])
	group, groupErr := strconv.Atoi(fields[groupField])
	started, startedErr := strconv.ParseUint(fields[startedField], 10, 64)
	if parentErr != nil || groupErr != nil || startedErr != nil {
		return process{}, false
	}
	return process{id: id, parent: parent, group: group, name: name, started: started}, true
}

func (p process) is(other process) bool { return p.id == other.id && p.started == other.started }

// exists reports whether the process still has its ID.
func (p process) exists() bool {
	if p.hidden() {
		return p.holdsID()
	}
	now, found := readProcess(p.id)
	return found && now.is(p)
}

// signal never reaches a later process with the same ID: the handle is a pidfd, and the
// start time is checked after it was opened.
func (p process) signal(s syscall.Signal) error {
	handle := p.handle
	if handle == nil {
		handle, _ = os.FindProcess(p.id) // neither call can fail on Unix
		defer func() { _ = handle.Release() }()
	}
	if !p.exists() {
		return os.ErrProcessDone
	}
	return handle.Signal(s)
}

// threads returns the IDs of the threads, or nil if the process has exited or is hidden.
func (p process) threads() (ids []string) {
	entries, _ := os.ReadDir("/proc/" + strconv.Itoa(p.id) + "/task")
	for _, entry := range entries {
		ids = append(ids, entry.Name())
	}
	return ids
}

// threadStates returns the state letter of each thread, as in proc(5).
func (p process) threadStates() string {
	var states strings.Builder
	for _, thread := range p.threads() {
		_, fields := splitStat(readFile(p.id, "task/"+thread+"/stat"))
		if len(fields) > 0 {
			states.WriteString(fields[0])
		}
	}
	return states.String()
}

// exited reports whether the process has released its ports and files.
func (p process) exited() bool {
	if p.hidden() {
		return !p.exists() || p.isZombie()
	}
	return strings.Trim(p.threadStates(), "ZX") == ""
}

// stopped reports whether the process cannot run after SIGSTOP. The kernel delivers the signal
// to one thread, and the others keep running until that one is scheduled. A blocked thread (D)
// cannot return to its code if another thread has stopped, or if it is the only one.
// The state of a hidden process is unknown, but no process can refuse a SIGSTOP that the kernel has accepted.
func (p process) stopped() bool {
	if p.hidden() {
		return p.exited() || p.signal(syscall.SIGSTOP) == nil
	}
	states := p.threadStates()
	if states == "D" {
		return p.signal(syscall.SIGSTOP) == nil // it may not have been signalled yet
	}
	return strings.Trim(states, "ZX") == "" || strings.ContainsAny(states, "Tt") && strings.Trim(states, "TtDZX") == ""
}
