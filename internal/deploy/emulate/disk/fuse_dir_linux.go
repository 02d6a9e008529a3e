package disk

import (
	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// list returns the entries of a directory.
func (v *volume) list(n *node) ([]fuse.DirEntry, error) {
	fd, err := unix.Openat(n.fd, ".", unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	stream, errno := fs.NewLoopbackDirStreamFd(fd)
	if errno != 0 {
		return nil, errno
	}
	defer stream.Close()
	var all []fuse.DirEntry
	for stream.HasNext() {
		entry, errno := stream.Next()
		if errno != 0 {
			return nil, errno
		}
		if n.id == fuse.FUSE_ROOT_ID && entry.Name == removedDir {
			continue
		}
		entry.Off = uint64(len(all) + 1)
		all = append(all, entry)
	}
	return all, nil
}

// OpenDir takes a snapshot of a directory's entries for ReadDir.
func (v *volume) OpenDir(_ <-chan struct{}, in *fuse.OpenIn, out *fuse.OpenOut) fuse.Status {
	v.journal.mu.RLock()
	defer v.journal.mu.RUnlock()
	all, err := v.list(v.node(in.NodeId))
	if err != nil {
		return fuse.ToStatus(err)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.opened++
	out.Fh = v.opened
	v.lists[out.Fh] = all
	return fuse.OK
}

// ReadDir returns entries from the snapshot taken by OpenDir.
func (v *volume) ReadDir(_ <-chan struct{}, in *fuse.ReadIn, out *fuse.DirEntryList) fuse.Status {
	v.mu.Lock()
	all := v.lists[in.Fh]
	v.mu.Unlock()
	for _, entry := range all[min(in.Offset, uint64(len(all))):] {
		if !out.AddDirEntry(entry) {
			break
		}
	}
	return fuse.OK
}

// ReleaseDir discards the snapshot taken by OpenDir.
func (v *volume) ReleaseDir(in *fuse.ReleaseIn) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.lists, in.Fh)
}

// FsyncDir makes a directory's entries durable.
func (v *volume) FsyncDir(cancel <-chan struct{}, in *fuse.FsyncIn) fuse.Status {
	n := v.node(in.NodeId)
	errno := v.begin(Fsync, n, cancel, in.Pid)
	defer v.power.RUnlock()
	if errno != 0 {
		return fuse.Status(errno)
	}
	upto := v.journal.about(n.ino).last
	fd, err := unix.Openat(n.fd, ".", unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return fuse.ToStatus(err)
	}
	defer unix.Close(fd)
	if err := syncReal(fd, in.FsyncFlags); err != nil {
		return fuse.ToStatus(err)
	}
	v.journal.reached(upto)
	return fuse.OK
}

// dataOnly is the FUSE flag that marks an fsync as an fdatasync.
const dataOnly = 1

// syncReal calls fsync or fdatasync on the real disk.
func syncReal(fd int, flags uint32) error {
	if flags&dataOnly != 0 {
		return unix.Fdatasync(fd)
	}
	return unix.Fsync(fd)
}
