package process

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// hidesProcesses reports whether /proc is mounted with hidepid. It then hides those of other users,
// and the user's own if they are setuid, have file capabilities or are not dumpable.
var hidesProcesses = sync.OnceValue(func() bool {
	return bytes.Contains(readFile(os.Getpid(), "mounts"), []byte("hidepid="))
})

// openHidden returns the process with an ID if it exists although /proc does not show it.
func openHidden(id int) (e entry, found bool) {
	if !isProcess(id) {
		return entry{}, false
	}
	_, visible := readProcess(id)
	if visible {
		return entry{}, false
	}
	handle, _ := os.FindProcess(id) // cannot fail on Unix
	group, err := unix.Getpgid(id)
	if err != nil || group == 0 { // a kernel thread has no group
		_ = handle.Release()
		return entry{}, false
	}
	return entry{id: id, group: group, name: "a program that /proc hides", handle: handle}, true
}

// findProcess returns a process, whether /proc shows it or not.
func findProcess(id int) (e entry, found bool) {
	e, found = readProcess(id)
	if found {
		return e, true
	}
	return openHidden(id)
}

func (e entry) hidden() bool { return e.handle != nil }

// refreshed returns a hidden process with its current group, or as a visible one after it has executed an ordinary program.
func (e entry) refreshed() entry {
	now, visible := readProcess(e.id)
	if visible && e.exists() {
		return now
	}
	group, err := unix.Getpgid(e.id)
	if err == nil && e.exists() {
		e.group = group
	}
	return e
}

// leadsOwnGroup reports whether a process leads a group in this process's session, as a root does.
func (e entry) leadsOwnGroup() bool {
	session, err := unix.Getsid(e.id)
	return err == nil && session == ownSession() && e.group == e.id
}

// children returns the IDs of a visible process's children, including the hidden ones.
func (e entry) children() (ids []int) {
	for _, thread := range e.threads() {
		for field := range strings.FieldsSeq(string(readFile(e.id, "task/"+thread+"/children"))) {
			id, err := strconv.Atoi(field)
			if err == nil {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// addHidden adds the hidden processes that provably belong to the tree, and reports whether there was one.
// As in [Tree.proves], a proof holds only if both processes still have their IDs afterwards.
func (t *Tree) addHidden() (grew bool) {
	known := len(t.members)
	for _, parent := range append(t.oldestFirst(), t.reaper) {
		for _, id := range parent.children() {
			t.addHiddenIf(id, func(entry) bool { return slices.Contains(parent.children(), id) && parent.exists() })
		}
	}
	// The children of a hidden process are listed nowhere, so every ID that one could have is tried.
	var newer idRange
	newer, t.doubt = idsSince(cmp.Or(t.root, t.reaper.id))
	for id := range newer.all {
		t.addHiddenIf(id, func(e entry) bool { return t.provesHidden(e, newer) })
	}
	return len(t.members) > known
}

func (t *Tree) addHiddenIf(id int, belongs func(entry) bool) {
	_, isMember := t.members[id]
	if isMember {
		return
	}
	e, found := openHidden(id)
	if !found {
		return
	}
	if belongs(e) && e.exists() {
		t.members[id] = e
		return
	}
	_ = e.handle.Release() // cannot fail on Unix
}

// provesHidden reports whether a hidden process provably belongs to the tree. It asks the kernel for the
// process's parent. If the kernel does not provide that, only the process group is a proof.
// It sets t.doubt if the process could be a member although there is no proof.
func (t *Tree) provesHidden(e entry, newer idRange) bool {
	if t.reaper.id == 0 {
		return t.proves(e, t.members)
	}
	parent, known := parentOf(e)
	if known {
		childOfReaper := parent == t.reaper.id && t.reaper.exists()
		return childOfReaper || t.members[parent].exists()
	}
	if t.members[e.group].exists() {
		return true
	}
	session, err := unix.Getsid(e.id)
	if err == nil && !isOpenGroup(e.group) && (session == ownSession() || newer.contains(session)) {
		t.doubt = fmt.Errorf("the parent of process %d is unknown", e.id)
	}
	return false
}

// checkComplete fails if a process of the tree may not have been found.
func (t *Tree) checkComplete() error {
	if t.visible && len(t.members) == 0 {
		return fmt.Errorf("%w, or may be: /proc shows no process of the node", ErrSurvived)
	}
	if t.doubt != nil && slices.ContainsFunc(append(t.oldestFirst(), t.reaper), entry.hidden) {
		return fmt.Errorf("%w, or may be: /proc hides processes of the node (hidepid), and %w", ErrSurvived, t.doubt)
	}
	return nil
}

// isOpenGroup reports whether a process group is that of a reaper, of its guard or of its root.
func isOpenGroup(group int) bool {
	for reaper, tree := range openTrees.Range {
		t := tree.(*Tree)
		if group == t.root || group == t.reaper.id || group == reaper.(*Reaper).guard.Process.Pid {
			return true
		}
	}
	return false
}

func ownSession() int {
	session, _ := unix.Getsid(0) // cannot fail for the caller
	return session
}

// idRange is a range of process IDs, which start again at 1 when they reach the limit.
type idRange struct{ first, last, limit int }

// idsSince returns the IDs from a given one to the newest.
func idsSince(first int) (idRange, error) {
	last, lastErr := readLastNumber("/proc/loadavg")
	limit, limitErr := readLastNumber("/proc/sys/kernel/pid_max")
	if lastErr != nil || limitErr != nil {
		return idRange{}, errors.New("the newest process ID is unknown")
	}
	return idRange{first: first, last: last, limit: limit}, nil
}

func readLastNumber(path string) (int, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(string(bytes.TrimSpace(content[bytes.LastIndexByte(content, ' ')+1:])))
}

func (r idRange) contains(id int) bool {
	if r.first <= r.last {
		return r.first <= id && id <= r.last
	}
	return r.first <= id || id <= r.last
}

// all yields the IDs in the order in which the kernel assigns them.
func (r idRange) all(yield func(int) bool) {
	for i := range r.limit {
		id := (r.first + i) % r.limit
		if id != 0 && !yield(id) || id == r.last {
			return
		}
	}
}

// holdsID is [entry.exists] for a hidden process.
func (e entry) holdsID() bool {
	err := e.handle.Signal(syscall.Signal(0))
	if err != nil && !errors.Is(err, syscall.EPERM) {
		return false
	}
	if e.handle.WithHandle(func(uintptr) {}) == nil {
		return true
	}
	group, err := unix.Getpgid(e.id) // without a pidfd, only the group tells it from a later process
	return err == nil && group == e.group
}

// isZombie reports whether a hidden process has exited, which makes its pidfd readable.
func (e entry) isZombie() (is bool) {
	_ = e.handle.WithHandle(func(pidfd uintptr) { // without one, the process counts until it is reaped
		ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(pidfd), Events: unix.POLLIN}}, 0)
		is = ready > 0
	})
	return is
}
