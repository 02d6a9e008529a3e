package disk

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"golang.org/x/sys/unix"
)

// lose simulates a power loss by undoing unsynced changes.
func (v *volume) lose(l Loss) (lost Lost, err error) {
	if !slices.Contains([]Survival{Nothing, InOrder, AnyPages}, l.Survives) {
		return lost, fmt.Errorf("invalid power loss mode %q: want %q, %q or none", l.Survives, InOrder, AnyPages)
	}
	v.refresh() // a killed process may have left dirty pages in memory-mapped files
	v.power.Lock()
	v.losses.Add(1)
	chance := rand.New(rand.NewPCG(l.Seed, 0))
	for _, n := range v.changed() {
		bytes, err := n.content.takeBack(l.Survives, chance)
		if err != nil {
			v.power.Unlock()
			return lost, fmt.Errorf("roll back unsynced writes to %s: %w", n.path(), err)
		}
		lost.Files++
		lost.Bytes += bytes
	}
	left := 0
	if l.Survives != Nothing {
		left = chance.IntN(v.journal.pending() + 1)
	}
	lost.Names, err = v.journal.undo(left)
	v.power.Unlock()
	if err != nil {
		return lost, fmt.Errorf("roll back unsynced directory changes: %w", err)
	}
	v.refresh()
	return lost, nil
}

// changed returns the files with unsynced changes, in a deterministic order.
func (v *volume) changed() (all []*node) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, n := range v.nodes {
		if n.content.changed.Load() {
			all = append(all, n)
		}
	}
	slices.SortFunc(all, func(a, b *node) int { return int(a.id) - int(b.id) })
	return all
}

// refresh makes the kernel write back memory-mapped pages and drop its caches of all
// files. It also releases unused nodes.
func (v *volume) refresh() {
	v.mu.Lock()
	var ids []uint64
	for id, n := range v.nodes {
		ids = append(ids, id)
		v.release(n)
	}
	v.mu.Unlock()
	for _, id := range ids {
		_ = v.server.InodeNotify(id, 0, 0) // the kernel may have forgotten the inode
	}
}

// takeBack reverts a file to its durable state and returns the size of the reverted pages
// in bytes.
func (c *content) takeBack(s Survival, chance *rand.Rand) (bytes int64, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	length, err := c.length()
	if err != nil {
		return 0, err
	}
	size := c.size
	if length < size && s != Nothing && chance.IntN(2) == 0 {
		size = length // the truncation survives
	}
	old := map[int64][]byte{}
	maps.Copy(old, c.lost)
	pages := append(slices.Collect(maps.Keys(c.pages)), c.appended(length)...)
	slices.Sort(pages)
	first := 0 // number of leading pages that survive
	if s == InOrder {
		first = chance.IntN(len(pages) + 1)
	}
	for i, at := range pages {
		survives := i < first || (s == AnyPages && chance.IntN(2) == 0)
		if survives {
			size = max(size, min(length, at+page))
			continue
		}
		before, kept := c.pages[at]
		if !kept {
			if before, err = c.read(at, c.size); err != nil {
				return 0, err
			}
		}
		old[at] = before
	}
	if err := c.restore(old, size); err != nil {
		return 0, err
	}
	for _, before := range c.lost {
		c.held.Add(-int64(len(before)))
	}
	c.lost = nil
	return int64(len(old)) * page, c.written()
}

// restore sets a file's size and rewrites the given pages with their old data.
func (c *content) restore(old map[int64][]byte, size int64) error {
	fd := int(c.fd.Load())
	if err := unix.Ftruncate(fd, size); err != nil {
		return err
	}
	for at, before := range old {
		if at >= size {
			continue
		}
		whole := zeros
		copy(whole[:], before)
		if _, err := unix.Pwrite(fd, whole[:min(page, size-at)], at); err != nil {
			return err
		}
	}
	return nil
}
