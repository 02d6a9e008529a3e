// Package proctree finds and signals all processes that descend from a started command,
// including orphans and those that left its process group. It needs no privileges.
//
// A process belongs to a tree if one of these proofs holds:
//   - It is in the root's process group, and the root is not yet reaped, so the group's ID is reserved.
//   - Its parent belongs to the tree.
//   - It has inherited the tree's [Mark].
//
// It then stays a member for life. Members are identified by process ID and start time,
// because IDs are reused. Without Linux's /proc, a tree is only the root's process group.
package proctree

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"sync"
	"time"
)

// unrelatedFor is how long after a search its list of unrelated process IDs may be used.
const unrelatedFor = 2 * time.Second

// Tree is a child of this process that leads a process group, and its descendants.
// It is safe for concurrent use.
type Tree struct {
	root    int
	started uint64 // the root's start time
	mark    Mark
	visible bool // /proc exists, and shows this process's PID namespace

	mu        sync.Mutex
	reaped    bool // the root's ID may belong to another process
	members   map[int]process
	unrelated map[int]bool
	searched  time.Time
}

// open holds the marked trees whose root is not yet reaped.
var open sync.Map

// New returns the tree of a child that was just started with [Mark.File] as its first extra file.
// With the empty mark, the tree is only the child's process group.
func New(root int, mark Mark) *Tree {
	mark.apply(root) // first, because the child is already running
	self, found := readProcess(root)
	t := &Tree{root: root, started: self.started, mark: mark, visible: found && self.parent == os.Getpid()}
	if t.visible && mark != "" {
		t.members = map[int]process{root: self}
		t.Find() // marks the children that the root has forked in the meantime
		open.Store(t, nil)
	}
	return t
}

// Release must be called before the root is reaped.
func (t *Tree) Release() {
	open.Delete(t)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reaped = true
}

// Find searches all processes, and returns the IDs of the members that have not exited.
func (t *Tree) Find() []int {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unrelated = nil
	t.search()
	var ids []int
	for _, p := range t.oldestFirst() {
		if !p.exited() {
			ids = append(ids, p.id)
		}
	}
	return ids
}

// Roots maps the members of this process's marked trees to their roots, which are omitted themselves.
func Roots() map[int]int {
	roots := map[int]int{}
	for key := range open.Range {
		t := key.(*Tree)
		t.mu.Lock()
		t.search()
		for id := range t.members {
			roots[id] = t.root
		}
		t.mu.Unlock()
		delete(roots, t.root)
	}
	return roots
}

// search updates the members, and reports whether it found a new one.
func (t *Tree) search() (grew bool) {
	if !t.visible {
		return false
	}
	if time.Since(t.searched) > unrelatedFor {
		t.unrelated = nil
	}
	members := map[int]process{}
	unrelated := map[int]bool{}
	var candidates []process
	for _, id := range listProcesses() {
		if t.unrelated[id] {
			unrelated[id] = true
			continue
		}
		p, found := readProcess(id)
		switch {
		case !found:
		case p.is(t.members[id]):
			members[id] = p
		case p.started < t.started:
			unrelated[id] = true
		default:
			candidates = append(candidates, p)
		}
	}
	known := len(members)
	// A child may be listed before its parent, so repeat until nothing changes.
	for before := -1; before != len(members); {
		before = len(members)
		candidates = slices.DeleteFunc(candidates, func(p process) bool {
			belongs := t.proves(p, members)
			if belongs {
				members[p.id] = p
				t.mark.applyTo(p)
			}
			return belongs
		})
	}
	for _, p := range candidates {
		unrelated[p.id] = true
	}
	t.members = members
	t.unrelated = unrelated
	t.searched = time.Now()
	return len(members) > known
}

// proves reports whether a process provably belongs to the tree. Each file of /proc is read at
// a different time, so a proof holds only if its process still has its ID afterwards.
func (t *Tree) proves(p process, members map[int]process) bool {
	if p.group == t.root && !t.reaped {
		return true
	}
	if t.mark == "" {
		return false
	}
	parent, isMember := members[p.parent]
	if isMember && parent.started <= p.started && parent.exists() {
		return true
	}
	return t.mark.isOn(p.id) && p.exists()
}

// oldestFirst returns the members, with parents before their children.
func (t *Tree) oldestFirst() []process {
	return slices.SortedFunc(maps.Values(t.members), func(a, b process) int {
		return cmp.Or(cmp.Compare(a.started, b.started), cmp.Compare(a.id, b.id))
	})
}
