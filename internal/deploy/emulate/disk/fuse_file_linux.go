package disk

import (
	"errors"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// maxHeld is the limit on undo data, in bytes. Above this limit, a write also syncs its
// file, as the kernel does when there are too many dirty pages.
var maxHeld int64 = 1 << 30

// Open opens a file, and keeps its cached pages. If the kernel dropped a page during a write to it,
// a concurrent read could cache the old data again. Only a power loss drops pages: see refresh.
func (v *volume) Open(_ <-chan struct{}, in *fuse.OpenIn, out *fuse.OpenOut) fuse.Status {
	out.OpenFlags |= fuse.FOPEN_KEEP_CACHE
	return fuse.ToStatus(v.open(v.node(in.NodeId)))
}

func (v *volume) open(n *node) error {
	v.mu.Lock()
	n.handles++
	v.mu.Unlock()
	n.content.mu.Lock()
	err := n.content.open(n.path())
	n.content.mu.Unlock()
	if err != nil {
		v.close(n)
	}
	return err
}

// Release closes a file.
func (v *volume) Release(_ <-chan struct{}, in *fuse.ReleaseIn) { v.close(v.node(in.NodeId)) }

func (v *volume) close(n *node) {
	v.mu.Lock()
	defer v.mu.Unlock()
	n.handles--
	if n.handles == 0 && !n.content.changed.Load() {
		n.content.close()
	}
	v.release(n)
}

// Flush returns ENOSYS, so that the kernel stops calling it on each close. Closing a file
// does not make it durable.
func (v *volume) Flush(<-chan struct{}, *fuse.FlushIn) fuse.Status { return fuse.ENOSYS }

// Read returns the file's current data, synced or not.
func (v *volume) Read(_ <-chan struct{}, in *fuse.ReadIn, buffer []byte) (fuse.ReadResult, fuse.Status) {
	fd := v.node(in.NodeId).content.fd.Load()
	return fuse.ReadResultFd(uintptr(fd), int64(in.Offset), len(buffer)), fuse.OK
}

// Write saves undo data for the range and writes to the file.
func (v *volume) Write(cancel <-chan struct{}, in *fuse.WriteIn, data []byte) (uint32, fuse.Status) {
	n := v.node(in.NodeId)
	errno := v.begin(Write, n, cancel, in.Pid)
	defer v.power.RUnlock()
	if errno != 0 {
		return 0, fuse.Status(errno)
	}
	written, err := v.write(n, data, int64(in.Offset))
	if err != nil {
		return 0, fuse.ToStatus(err)
	}
	return uint32(written), fuse.OK
}

func (v *volume) write(n *node, data []byte, at int64) (int, error) {
	c := &n.content
	c.mu.Lock()
	defer c.mu.Unlock()
	end := at + int64(len(data))
	if err := v.prepare(c, at, end, end); err != nil {
		return 0, err
	}
	written, err := unix.Pwrite(int(c.fd.Load()), data, at)
	if err == nil && v.held.Load() > maxHeld {
		err = c.sync()
	}
	return written, err
}

// prepare saves undo data for a range and reserves space for the file to grow to length.
func (v *volume) prepare(c *content, from, to, length int64) error {
	now, err := c.change()
	if err != nil {
		return err
	}
	if err := v.room.take(length - now); err != nil {
		return err
	}
	return c.keep(from, to)
}

// truncate makes a file shorter or longer.
func (v *volume) truncate(n *node, length int64) error {
	c := &n.content
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.open(n.path()); err != nil {
		return err
	}
	now, err := c.change()
	if err != nil {
		return err
	}
	if length > now {
		err = v.room.take(length - now)
	} else {
		err = c.keep(length, now)
	}
	if err == nil {
		err = unix.Ftruncate(int(c.fd.Load()), length)
	}
	if err == nil {
		v.room.give(now - length)
	}
	return err
}

// Fallocate preallocates space, zeroes a range or punches a hole.
func (v *volume) Fallocate(_ <-chan struct{}, in *fuse.FallocateIn) fuse.Status {
	v.power.RLock()
	defer v.power.RUnlock()
	c := &v.node(in.NodeId).content
	c.mu.Lock()
	defer c.mu.Unlock()
	from, to := int64(in.Offset), int64(in.Offset+in.Length)
	length, changedEnd := to, from // by default no existing data changes
	switch in.Mode {
	case 0:
	case unix.FALLOC_FL_KEEP_SIZE:
		length = 0
	case unix.FALLOC_FL_ZERO_RANGE:
		changedEnd = to
	case unix.FALLOC_FL_ZERO_RANGE | unix.FALLOC_FL_KEEP_SIZE, unix.FALLOC_FL_PUNCH_HOLE | unix.FALLOC_FL_KEEP_SIZE:
		length, changedEnd = 0, to
	default:
		return fuse.Status(unix.EOPNOTSUPP)
	}
	if err := v.prepare(c, from, changedEnd, length); err != nil {
		return fuse.ToStatus(err)
	}
	return fuse.ToStatus(unix.Fallocate(int(c.fd.Load()), in.Mode, from, to-from))
}

// Fsync makes a file durable, together with all directory changes up to the last change
// that involved the file.
func (v *volume) Fsync(cancel <-chan struct{}, in *fuse.FsyncIn) fuse.Status {
	n := v.node(in.NodeId)
	errno := v.begin(Fsync, n, cancel, in.Pid)
	defer v.power.RUnlock()
	if errno == unix.EINTR {
		return fuse.EINTR
	}
	names := v.journal.about(n.ino)
	c := &n.content
	c.mu.Lock()
	defer c.mu.Unlock()
	if errno != 0 {
		return fuse.ToStatus(errors.Join(c.leaveOut(), errno))
	}
	if err := syncReal(int(c.fd.Load()), in.FsyncFlags); err != nil {
		return fuse.ToStatus(errors.Join(c.leaveOut(), err))
	}
	if err := c.written(); err != nil {
		return fuse.ToStatus(err)
	}
	if in.FsyncFlags&dataOnly != 0 {
		v.journal.reached(names.made)
	} else {
		v.journal.reached(names.last)
	}
	return fuse.OK
}

// sync makes all changes durable, except for pages dropped by a failed fsync.
func (v *volume) sync() error {
	v.power.RLock()
	defer v.power.RUnlock()
	names := v.journal.end()
	for _, n := range v.changed() {
		n.content.mu.Lock()
		err := n.content.sync()
		n.content.mu.Unlock()
		if err != nil {
			return err
		}
	}
	v.journal.reached(names)
	return nil
}
