package disk

import (
	"errors"
	"os"
	"strings"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// add creates a directory entry and records in the journal how to undo it. The argument
// `first` is true for a new inode and false for a hard link.
func (v *volume) add(in *fuse.InHeader, name string, out *fuse.EntryOut, first bool, create func(parent int) error) (*node, error) {
	v.power.RLock()
	defer v.power.RUnlock()
	v.journal.mu.Lock()
	defer v.journal.mu.Unlock()
	parent := v.node(in.NodeId)
	if parent.id == fuse.FUSE_ROOT_ID && name == removedDir {
		return nil, unix.EPERM
	}
	if err := create(parent.fd); err != nil {
		return nil, err
	}
	name = strings.Clone(name) // the request buffer is reused after the reply
	undo := func() error { return removeAll(parent, name) }
	if first && in.Uid != uint32(os.Geteuid()) && os.Geteuid() == 0 {
		if err := unix.Fchownat(parent.fd, name, int(in.Uid), int(in.Gid), unix.AT_SYMLINK_NOFOLLOW); err != nil {
			_ = undo()
			return nil, err
		}
	}
	n, err := v.find(parent, name, out)
	if err != nil {
		_ = undo()
		return nil, err
	}
	c := change{undo: undo, about: []uint64{parent.ino, n.ino}}
	c.undo = func() error {
		err := undo()
		v.left(n.ino)
		return err
	}
	if first {
		c.makes = n.ino
	}
	v.journal.add(c)
	return n, nil
}

// removeAll removes an entry recursively, including any files that were created directly
// in the underlying directory.
func removeAll(parent *node, name string) error {
	return os.RemoveAll(parent.path() + "/" + name)
}

// Mkdir creates a directory.
func (v *volume) Mkdir(_ <-chan struct{}, in *fuse.MkdirIn, name string, out *fuse.EntryOut) fuse.Status {
	_, err := v.add(&in.InHeader, name, out, true, func(parent int) error { return unix.Mkdirat(parent, name, in.Mode) })
	return fuse.ToStatus(err)
}

// Mknod creates a file, pipe or socket.
func (v *volume) Mknod(_ <-chan struct{}, in *fuse.MknodIn, name string, out *fuse.EntryOut) fuse.Status {
	_, err := v.add(&in.InHeader, name, out, true, func(parent int) error { return unix.Mknodat(parent, name, in.Mode, int(in.Rdev)) })
	return fuse.ToStatus(err)
}

// Symlink creates a symbolic link.
func (v *volume) Symlink(_ <-chan struct{}, in *fuse.InHeader, target, name string, out *fuse.EntryOut) fuse.Status {
	_, err := v.add(in, name, out, true, func(parent int) error { return unix.Symlinkat(target, parent, name) })
	return fuse.ToStatus(err)
}

// Link creates a hard link.
func (v *volume) Link(_ <-chan struct{}, in *fuse.LinkIn, name string, out *fuse.EntryOut) fuse.Status {
	from := v.node(in.Oldnodeid)
	_, err := v.add(&in.InHeader, name, out, false, func(parent int) error {
		return unix.Linkat(unix.AT_FDCWD, from.path(), parent, name, unix.AT_SYMLINK_FOLLOW)
	})
	return fuse.ToStatus(err)
}

// Create creates and opens a file.
func (v *volume) Create(_ <-chan struct{}, in *fuse.CreateIn, name string, out *fuse.CreateOut) fuse.Status {
	n, err := v.add(&in.InHeader, name, &out.EntryOut, true, func(parent int) error {
		fd, err := unix.Openat(parent, name, unix.O_CREAT|unix.O_EXCL|unix.O_RDWR|unix.O_NOFOLLOW|unix.O_CLOEXEC, in.Mode)
		if err == nil {
			err = unix.Close(fd)
		}
		return err
	})
	if errors.Is(err, unix.EEXIST) && in.Flags&unix.O_EXCL == 0 { // lost a race with another create
		n, err = v.find(v.node(in.NodeId), name, &out.EntryOut)
	}
	if err == nil {
		err = v.open(n)
	}
	return fuse.ToStatus(err)
}

// Unlink removes a link to a file.
func (v *volume) Unlink(_ <-chan struct{}, in *fuse.InHeader, name string) fuse.Status {
	return fuse.ToStatus(v.remove(in, name))
}

// Rmdir removes a directory.
func (v *volume) Rmdir(_ <-chan struct{}, in *fuse.InHeader, name string) fuse.Status {
	return fuse.ToStatus(v.remove(in, name))
}

func (v *volume) remove(in *fuse.InHeader, name string) error {
	v.power.RLock()
	defer v.power.RUnlock()
	v.journal.mu.Lock()
	defer v.journal.mu.Unlock()
	parent := v.node(in.NodeId)
	c := change{about: []uint64{parent.ino}}
	if err := v.removeEntry(parent, name, &c); err != nil {
		return err
	}
	v.room.give(c.frees)
	v.journal.add(c)
	return nil
}

// removeEntry removes a directory entry as part of change c.
func (v *volume) removeEntry(parent *node, name string, c *change) error {
	var st unix.Stat_t
	if err := unix.Fstatat(parent.fd, name, &st, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return err
	}
	directory := st.Mode&unix.S_IFMT == unix.S_IFDIR
	if directory {
		if err := v.checkEmpty(parent, name); err != nil {
			return err
		}
	}
	undo, settle, err := v.journal.remove(parent, name, st.Ino, directory)
	if err != nil {
		return err
	}
	c.undo, c.settle = undo, func() {
		settle()
		v.left(st.Ino)
	}
	if st.Nlink == 1 {
		c.frees = st.Size
	}
	c.about = append(c.about, st.Ino)
	return nil
}

func (v *volume) checkEmpty(parent *node, name string) error {
	entries, err := os.ReadDir(parent.path() + "/" + name)
	if err == nil && len(entries) > 0 {
		err = unix.ENOTEMPTY
	}
	return err
}

// Rename renames an entry, replacing any existing target.
func (v *volume) Rename(_ <-chan struct{}, in *fuse.RenameIn, name, newName string) fuse.Status {
	v.power.RLock()
	defer v.power.RUnlock()
	v.journal.mu.Lock()
	defer v.journal.mu.Unlock()
	from, to := v.node(in.NodeId), v.node(in.Newdir)
	if to.id == fuse.FUSE_ROOT_ID && newName == removedDir {
		return fuse.EPERM
	}
	var st unix.Stat_t
	if err := unix.Fstatat(from.fd, name, &st, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return fuse.ToStatus(err)
	}
	c := change{about: []uint64{from.ino, to.ino, st.Ino}}
	switch in.Flags {
	case 0:
		if err := v.removeEntry(to, newName, &c); err != nil && !errors.Is(err, unix.ENOENT) {
			return fuse.ToStatus(err)
		}
	case unix.RENAME_EXCHANGE:
		if err := unix.Fstatat(to.fd, newName, &st, unix.AT_SYMLINK_NOFOLLOW); err != nil {
			return fuse.ToStatus(err)
		}
		c.about = append(c.about, st.Ino)
	}
	if err := unix.Renameat2(from.fd, name, to.fd, newName, uint(in.Flags)); err != nil {
		if c.undo != nil {
			_ = c.undo()
		}
		return fuse.ToStatus(err)
	}
	bringBack, flags := c.undo, uint(in.Flags)
	name, newName = strings.Clone(name), strings.Clone(newName)
	c.undo = func() error {
		err := unix.Renameat2(to.fd, newName, from.fd, name, flags)
		if err == nil && bringBack != nil {
			err = bringBack()
		}
		return err
	}
	v.room.give(c.frees)
	v.journal.add(c)
	return fuse.OK
}
