package disk

import (
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// journal holds the unsynced directory changes in order.
type journal struct {
	mu      sync.RWMutex // write-locked for directory changes, read-locked for lookups
	first   uint64       // sequence number of changes[0]
	changes []change
	marks   map[uint64]mark // by inode
	removed int             // descriptor of removedDir
	count   uint64          // removals so far
	links   tally           // links in removedDir
}

// mark holds the journal positions of changes that involve an inode. Each field is a
// change's sequence number plus one.
type mark struct {
	made uint64 // the change that created the inode
	last uint64
}

// tally counts links per inode.
type tally struct {
	mu    sync.Mutex
	links map[uint64]int
}

func (t *tally) add(ino uint64, n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.links[ino] += n
	if t.links[ino] == 0 {
		delete(t.links, ino)
	}
}

func (t *tally) of(ino uint64) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.links[ino]
}

// maxPending is the limit on unsynced directory changes. Above this limit, the older half
// of the changes is committed without an fsync, as when a filesystem's journal is full.
var maxPending = 1 << 16

// change is an atomic directory change.
type change struct {
	undo   func() error
	settle func()   // frees the resources kept for undoing the change; may be nil
	about  []uint64 // inodes involved
	makes  uint64   // inode created, or 0
	frees  int64    // bytes freed
}

// add appends a change that was just made. The caller must hold j.mu.
func (j *journal) add(c change) {
	j.changes = append(j.changes, c)
	number := j.first + uint64(len(j.changes))
	for _, ino := range c.about {
		m := j.marks[ino]
		m.last = number
		if ino == c.makes {
			m.made = number
		}
		j.marks[ino] = m
	}
	if len(j.changes) > maxPending {
		j.settle(j.first + uint64(maxPending/2))
	}
}

// about returns the mark of an inode.
func (j *journal) about(ino uint64) mark {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.marks[ino]
}

// reached marks all changes with a sequence number below `upto` as durable.
func (j *journal) reached(upto uint64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.settle(upto)
}

func (j *journal) settle(upto uint64) {
	for ; j.first < upto; j.first++ {
		c := j.changes[0]
		j.changes[0] = change{}
		j.changes = j.changes[1:]
		if c.settle != nil {
			c.settle()
		}
		for _, ino := range c.about {
			if j.marks[ino].last == j.first+1 {
				delete(j.marks, ino)
			}
		}
	}
}

// undo reverts changes, newest first, until the number of remaining changes is `left`.
func (j *journal) undo(left int) (undone int, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for ; len(j.changes) > left; undone++ {
		last := len(j.changes) - 1
		if err := j.changes[last].undo(); err != nil {
			return undone, err
		}
		j.changes = j.changes[:last]
	}
	j.settle(j.first + uint64(left)) // the surviving changes are now durable
	clear(j.marks)
	return undone, nil
}

// end returns the sequence number that the next change will get.
func (j *journal) end() uint64 {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.first + uint64(len(j.changes))
}

func (j *journal) pending() int {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return len(j.changes)
}

// remove removes a directory entry by moving it to removedDir, where it stays until the
// removal is durable.
func (j *journal) remove(parent *node, name string, ino uint64, directory bool) (undo func() error, settle func(), err error) {
	j.count++
	kept := strconv.FormatUint(j.count, 10)
	if err := unix.Renameat(parent.fd, name, j.removed, kept); err != nil {
		return nil, nil, err
	}
	j.links.add(ino, 1)
	name = strings.Clone(name) // the request buffer is reused after the reply
	undo = func() error {
		j.links.add(ino, -1)
		return unix.Renameat(j.removed, kept, parent.fd, name)
	}
	settle = func() {
		j.links.add(ino, -1)
		flags := 0
		if directory {
			flags = unix.AT_REMOVEDIR
		}
		_ = unix.Unlinkat(j.removed, kept, flags) // leftovers are deleted with the data directory
	}
	return undo, settle, nil
}
