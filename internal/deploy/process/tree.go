// Package process gives started commands their environment and their user, and finds and signals
// all processes that descend from a started command, including orphans and those that left its
// process group. It needs no privileges.
//
// The command, the tree's root, runs below a [Reaper]. Linux makes that subreaper the parent of
// every orphan, so a process belongs to the tree if its parent is the reaper or a member. It then
// stays a member for life. Members are identified by process ID and start time, because IDs are reused.
// A member that /proc hides is identified by a pidfd instead.
//
// Without a reaper, a tree is only the root's process group.
package process

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"
)

// unrelatedFor is how long after a search its list of unrelated process IDs may be used.
const unrelatedFor = 2 * time.Second

// Tree is a process that leads a process group, and its descendants.
// It is safe for concurrent use.
type Tree struct {
	root    int
	started uint64 // a start time in clock ticks; no member is older
	reaper  entry  // zero if there is none
	visible bool   // the members can be searched in /proc
	hides   bool   // /proc may hide members

	mu        sync.Mutex
	reaped    bool // the root's ID may belong to another process
	members   map[int]entry
	unrelated map[int]bool // IDs that the last search found to be outside the tree
	searched  time.Time
	doubt     error // why the last search may have missed the child of a hidden process
}

// openTrees maps each reaper that is not yet closed to its newest tree.
var openTrees sync.Map

// Visible reports whether Linux's /proc exists, and shows this process's PID namespace.
func Visible() bool {
	self, _ := os.Readlink("/proc/self")
	return self == strconv.Itoa(os.Getpid())
}

// Group returns the process group of a child that was just started, as a tree without a reaper.
func Group(root int) *Tree {
	leader, found := findProcess(root)
	return &Tree{root: root, started: leader.started, visible: found && Visible(), hides: leader.hidden() || hidesProcesses()}
}

func newTree(root, reaper int) *Tree {
	parent, found := findProcess(reaper)
	t := &Tree{root: root, started: parent.started, reaper: parent, visible: found}
	leader, _ := findProcess(root)
	if leader.parent == reaper || leader.hidden() && leader.leadsOwnGroup() { // otherwise it is already reaped
		t.members = map[int]entry{root: leader}
	}
	t.hides = leader.hidden() || hidesProcesses()
	return t
}

// Root returns the root's process ID.
func (t *Tree) Root() int { return t.root }

// Release must be called before the root of a [Group] is reaped.
func (t *Tree) Release() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reaped = true
}

// retire ends the searches, which would otherwise find the next tree of the same reaper.
func (t *Tree) retire() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.visible = false
	t.members = nil
}

// Find searches all processes, and returns the IDs of the members that have not exited.
func (t *Tree) Find() []int {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unrelated = nil
	t.search()
	var ids []int
	for _, e := range t.oldestFirst() {
		if !e.exited() {
			ids = append(ids, e.id)
		}
	}
	return ids
}

// NoRoot is the value of a reaper and of its guard in [Roots].
const NoRoot = -1

// Roots maps the processes below this process's reapers to their roots, which are omitted themselves.
func Roots() map[int]int {
	roots := map[int]int{}
	for reaper, tree := range openTrees.Range {
		t := tree.(*Tree)
		t.mu.Lock()
		t.searchVisible()
		for id := range t.members {
			roots[id] = t.root
		}
		t.mu.Unlock()
		delete(roots, t.root)
		roots[t.reaper.id] = NoRoot
		roots[reaper.(*Reaper).guard.Process.Pid] = NoRoot
	}
	return roots
}

// search updates the members, and reports whether it found a new one.
func (t *Tree) search() (grew bool) {
	grew = t.searchVisible()
	if !t.visible || !t.hides {
		return grew
	}
	// Hidden and visible processes may be each other's parents. The limit is for a tree that keeps forking.
	for range 8 {
		foundHidden := t.addHidden()
		foundVisible := foundHidden && t.searchVisible()
		grew = grew || foundHidden
		if !foundVisible {
			break
		}
	}
	return grew
}

// searchVisible is like search, but finds no new member that /proc hides.
func (t *Tree) searchVisible() (grew bool) {
	if !t.visible {
		return false
	}
	if time.Since(t.searched) > unrelatedFor {
		t.unrelated = nil
	}
	members := map[int]entry{}
	for id, e := range t.members {
		if e.hidden() && e.exists() {
			members[id] = e.refreshed()
		}
	}
	unrelated := map[int]bool{}
	var candidates []entry
	for _, id := range listProcesses() {
		if t.unrelated[id] {
			unrelated[id] = true
			continue
		}
		e, found := readProcess(id)
		switch {
		case !found, e.is(t.reaper), members[id].id != 0: // it has exited, is the reaper, or was added above
		case e.is(t.members[id]):
			members[id] = e
		case e.started < t.started:
			unrelated[id] = true
		default:
			candidates = append(candidates, e)
		}
	}
	known := len(members)
	// A child may be listed before its parent, so repeat until nothing changes.
	for before := -1; before != len(members); {
		before = len(members)
		candidates = slices.DeleteFunc(candidates, func(e entry) bool {
			belongs := t.proves(e, members)
			if belongs {
				members[e.id] = e
			}
			return belongs
		})
	}
	for _, e := range candidates {
		unrelated[e.id] = unrelated[e.parent] // if its parent has just exited, the reaper may have adopted it
	}
	t.members = members
	t.unrelated = unrelated
	t.searched = time.Now()
	return len(members) > known
}

// proves reports whether a process provably belongs to the tree. Each file of /proc is read at
// a different time, so a proof holds only if its process still has its ID afterwards.
func (t *Tree) proves(e entry, members map[int]entry) bool {
	if t.reaper.id == 0 {
		return e.group == t.root && !t.reaped
	}
	parent, isMember := members[e.parent]
	if !isMember {
		parent = t.reaper
	}
	return parent.id == e.parent && parent.started <= e.started && parent.exists()
}

// oldestFirst returns the members, with parents before their children.
func (t *Tree) oldestFirst() []entry {
	return slices.SortedFunc(maps.Values(t.members), func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.started, b.started), cmp.Compare(a.id, b.id))
	})
}
