package cgroup

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// oomCounter detects kills for a cgroup's own memory limit. The kernel's count of kills alone would
// include those for the limit of an ancestor, and those for the machine's memory.
type oomCounter struct {
	dir     string
	unified bool

	mu sync.Mutex
	// eventfds is for v1, which notifies a cgroup when it or an ancestor is out of memory. It holds the
	// descriptor of the cgroup, and then that of its parent.
	eventfds []int
	notified int64 // the cgroup's notifications, less its parent's
	// The counts at the last Reset.
	oldKills, oldOOMs int64
	killed            bool  // outlasts the cgroup
	refaults          int64 // the evicted pages of files that were read again; outlasts the cgroup
}

func newOOMCounter(p parent, dir string) (*oomCounter, error) {
	c := &oomCounter{dir: dir, unified: p.unified}
	if p.unified {
		return c, nil
	}
	for _, watched := range []string{dir, p.dir} {
		err := c.subscribe(watched)
		if err != nil {
			return c, fmt.Errorf("watch %s for memory kills: %w", watched, err)
		}
	}
	return c, nil
}

func (c *oomCounter) subscribe(dir string) error {
	control, err := os.Open(filepath.Join(dir, "memory.oom_control"))
	if err != nil {
		return err
	}
	defer control.Close()
	descriptor, err := eventfd()
	if err != nil {
		return err
	}
	c.eventfds = append(c.eventfds, descriptor)
	return write(dir, "cgroup.event_control", fmt.Sprintf("%d %d", descriptor, control.Fd()))
}

// counts returns the number of killed processes, and how often the cgroup's own limit could not be kept. It needs c.mu.
func (c *oomCounter) counts() (kills, ooms int64) {
	if c.unified {
		events := read(c.dir, "memory.events")
		kills, _ = counter(events, "oom_kill")
		ooms, _ = counter(events, "oom")
		return kills, ooms
	}
	kills, _ = counter(read(c.dir, "memory.oom_control"), "oom_kill")
	if len(c.eventfds) == 2 {
		// The kernel notifies the parent first, so this order never counts too many.
		c.notified += drain(c.eventfds[0])
		c.notified -= drain(c.eventfds[1])
	}
	return kills, c.notified
}

// drain returns the number of an eventfd's notifications since the last call.
func drain(descriptor int) int64 {
	var count [8]byte
	_, _ = syscall.Read(descriptor, count[:]) // fails if there is none
	return int64(binary.NativeEndian.Uint64(count[:]))
}

func (c *oomCounter) close() {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.countRefaults()
	for _, descriptor := range c.eventfds {
		syscall.Close(descriptor)
	}
	c.eventfds = nil
}

// OutOfMemory reports whether the kernel has killed a process for the cgroup's memory limit since the last Reset.
func (g *Group) OutOfMemory() bool {
	if g == nil || g.oom == nil {
		return false
	}
	c := g.oom
	c.mu.Lock()
	defer c.mu.Unlock()
	kills, ooms := c.counts()
	if kills > c.oldKills && ooms > c.oldOOMs {
		c.killed = true
	}
	return c.killed
}

// Thrashed reports whether the cgroup has reread ten times its memory limit in evicted pages of files. The kernel
// kills nothing while it can evict such pages, even those of the running program, so the processes only crawl.
func (g *Group) Thrashed() bool {
	if g == nil || g.oom == nil {
		return false
	}
	c := g.oom
	c.mu.Lock()
	defer c.mu.Unlock()
	c.countRefaults()
	return c.refaults*int64(os.Getpagesize()) > 10*g.Limits.Memory
}

// countRefaults updates c.refaults. The caller must hold c.mu.
func (c *oomCounter) countRefaults() {
	if n, found := counter(read(c.dir, "memory.stat"), "workingset_refault_file"); found {
		c.refaults = n
	}
}

// Reset forgets the earlier memory kills, before a node is restarted.
func (g *Group) Reset() {
	if g == nil || g.oom == nil {
		return
	}
	c := g.oom
	c.mu.Lock()
	defer c.mu.Unlock()
	c.oldKills, c.oldOOMs = c.counts()
	c.killed = false
}
