package syncdelay

import (
	"math"

	"golang.org/x/sys/unix"
)

// This file finds the blocks of a file that have ever been written. Holes and preallocated blocks
// have not, and the first write to either changes the file's metadata.

// coverage summarises the written ranges of a file.
type coverage struct {
	prefix int64 // offset of the first block that was never written
	total  int64 // bytes
}

// add adds a range. Ranges must come in ascending order.
func (c *coverage) add(from, to int64) {
	from = max(from, c.prefix)
	if to <= from {
		return
	}
	c.total += to - from
	if from == c.prefix {
		c.prefix = to
	}
}

// readCoverage reads the coverage of a synced file whose first `prefix` bytes are known to be
// written. Skipping them keeps the cost constant while a log grows. It moves the file's position.
// If `sequential` is set, it may ignore what follows the first block that was never written.
func readCoverage(fd int, prefix int64, sequential bool) coverage {
	if c, err := mapExtents(fd, prefix); err == nil {
		return c
	}
	if !sequential {
		return seekData(fd, prefix)
	}
	end, err := unix.Seek(fd, prefix, unix.SEEK_HOLE)
	if err != nil { // the prefix is the whole file
		end = prefix
	}
	return coverage{end, end}
}

// These come from linux/fiemap.h.
const (
	fiemapRequest   = 0xc020660b
	extentLast      = 0x1
	extentDelayed   = 0x4
	extentUnwritten = 0x800
)

// extentMap is the kernel's struct fiemap.
type extentMap struct {
	start, length    int64
	_                uint32
	mapped, capacity uint32
	_                uint32
	extents          [32]struct {
		offset, _, length int64
		_                 [2]uint64
		flags             uint32
		_                 [3]uint32
	}
}

func mapExtents(fd int, prefix int64) (coverage, error) {
	c := coverage{prefix, prefix}
	for next := prefix; ; {
		m := extentMap{start: next, length: math.MaxInt64 - next}
		m.capacity = uint32(len(m.extents))
		if err := ioctl(fd, fiemapRequest, &m); err != nil {
			return c, err
		}
		for _, e := range m.extents[:m.mapped] {
			if e.flags&(extentDelayed|extentUnwritten) == 0 {
				c.add(max(e.offset, next), e.offset+e.length)
			}
			next = e.offset + e.length
		}
		if m.mapped < m.capacity || m.extents[m.mapped-1].flags&extentLast != 0 {
			return c, nil
		}
	}
}

// seekData serves file systems without extents, such as tmpfs. On the others, it would mistake
// preallocated blocks for data once they are in the page cache.
func seekData(fd int, prefix int64) coverage {
	c := coverage{prefix, prefix}
	for next := prefix; ; {
		from, err := unix.Seek(fd, next, unix.SEEK_DATA)
		if err != nil {
			return c
		}
		next, err = unix.Seek(fd, from, unix.SEEK_HOLE)
		if err != nil || next <= from {
			return c
		}
		c.add(from, next)
	}
}
