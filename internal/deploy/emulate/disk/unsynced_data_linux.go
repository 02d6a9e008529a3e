package disk

import (
	"bytes"
	"errors"
	"maps"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// page is the unit of writeback, in bytes.
const page = 4096

var zeros [page]byte

// content tracks how a file's current data differs from its durable data.
type content struct {
	fd      atomic.Int32  // descriptor for reads and writes; 0 if closed
	changed atomic.Bool   // the file has unsynced changes
	held    *atomic.Int64 // bytes of undo data, shared by all files

	mu sync.Mutex // held while changing or syncing the file
	// size is the file's durable size. It is valid only while the field `changed` is true.
	size  int64
	pages map[int64][]byte // durable data of dirty pages within the durable size, by offset; nil means zeros
	lost  map[int64][]byte // durable data of pages dropped by a failed fsync, by offset
}

// open opens the file at path unless it is already open.
func (c *content) open(path string) error {
	if c.fd.Load() != 0 {
		return nil
	}
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_CLOEXEC, 0)
	if errors.Is(err, unix.EACCES) || errors.Is(err, unix.EROFS) || errors.Is(err, unix.ETXTBSY) {
		fd, err = unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	}
	if err == nil {
		c.fd.Store(int32(fd))
	}
	return err
}

func (c *content) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if fd := c.fd.Swap(0); fd != 0 {
		_ = unix.Close(int(fd)) // writeback errors do not matter here
	}
}

func (c *content) length() (int64, error) {
	var st syscall.Stat_t
	err := syscall.Fstat(int(c.fd.Load()), &st)
	return st.Size, err
}

// change marks the file as dirty and returns its current length.
func (c *content) change() (length int64, err error) {
	length, err = c.length()
	if err == nil && !c.changed.Load() {
		c.size = length
		c.changed.Store(true)
	}
	return length, err
}

// keep saves, as undo data, the durable content of a byte range that is about to change.
func (c *content) keep(from, to int64) error {
	to = min(to, c.size)
	for at := from - from%page; at < to; at += page {
		if _, kept := c.pages[at]; kept {
			continue
		}
		old, lost := c.lost[at]
		if lost {
			delete(c.lost, at) // the page becomes dirty again
		} else {
			var err error
			if old, err = c.read(at, c.size); err != nil {
				return err
			}
			c.held.Add(int64(len(old)))
		}
		if c.pages == nil {
			c.pages = map[int64][]byte{}
		}
		c.pages[at] = old
	}
	return nil
}

// read returns the page at an offset, cut off at size, or nil if it is all zeros.
func (c *content) read(at, size int64) ([]byte, error) {
	var buffer [page]byte
	old := buffer[:max(0, min(page, size-at))]
	if _, err := unix.Pread(int(c.fd.Load()), old, at); err != nil { // bytes past the end of the file stay zero
		return nil, err
	}
	if bytes.Equal(old, zeros[:len(old)]) {
		return nil, nil
	}
	return bytes.Clone(old), nil
}

// appended returns the offsets of the pages that are dirty because the file grew to the
// given length. It omits pages that already have undo data.
func (c *content) appended(length int64) (pages []int64) {
	if length <= c.size {
		return nil
	}
	for at := c.size - c.size%page; at < length; at += page {
		_, kept := c.pages[at]
		if _, lost := c.lost[at]; !kept && !lost {
			pages = append(pages, at)
		}
	}
	return pages
}

// written marks the file's data as durable, except for pages dropped by a failed fsync.
func (c *content) written() error {
	length, err := c.length()
	if err != nil {
		return err
	}
	for _, old := range c.pages {
		c.held.Add(-int64(len(old)))
	}
	for at, old := range c.lost {
		if at >= length {
			c.held.Add(-int64(len(old)))
			delete(c.lost, at)
		}
	}
	c.size, c.pages = length, nil
	c.changed.Store(len(c.lost) > 0)
	return nil
}

// sync makes the file durable without a request from the application, like background
// writeback.
func (c *content) sync() error {
	if err := unix.Fdatasync(int(c.fd.Load())); err != nil {
		return err
	}
	return c.written()
}

// leaveOut records a failed fsync. Like the kernel, it marks the dirty pages as clean, so
// they become durable only if they are written again.
func (c *content) leaveOut() error {
	if !c.changed.Load() {
		return nil
	}
	length, err := c.length()
	if err != nil {
		return err
	}
	if c.lost == nil {
		c.lost = map[int64][]byte{}
	}
	for _, at := range c.appended(length) {
		if c.lost[at], err = c.read(at, c.size); err != nil {
			return err
		}
		c.held.Add(int64(len(c.lost[at])))
	}
	maps.Copy(c.lost, c.pages)
	c.size, c.pages = length, nil
	return nil
}
