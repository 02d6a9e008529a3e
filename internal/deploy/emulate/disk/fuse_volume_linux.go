package disk

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// volume is the FUSE filesystem that implements a disk.
//
// It never resolves paths. Instead it keeps a descriptor for every file and directory
// known to the kernel, so it is not affected by renames or by its own mount over the
// directory.
type volume struct {
	fuse.RawFileSystem // returns ENOSYS for unimplemented operations
	server             *fuse.Server
	dev                uint64
	below              int // descriptor of the underlying directory

	power  sync.RWMutex // read-locked for changes, write-locked for power loss
	losses atomic.Int64 // number of power losses

	mu     sync.Mutex                 // guards the fields below
	nodes  map[uint64]*node           // by FUSE node ID
	inodes map[uint64]*node           // by inode number in the underlying filesystem
	last   uint64                     // last node ID assigned
	lists  map[uint64][]fuse.DirEntry // entries of open directories, by handle
	opened uint64                     // last directory handle assigned

	journal journal
	faults  faults
	room    room

	failed, held atomic.Int64
}

// removedDir holds removed entries until their removal is durable. It is in the
// underlying directory and is hidden from the disk's users.
const removedDir = ".removed-from-disk"

// attributesFor is how long the kernel may cache a file's attributes.
const attributesFor = time.Second

func mount(o Options) (*volume, error) {
	fd, err := unix.Open(o.Folder, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	var st syscall.Stat_t
	if err := syscall.Fstat(fd, &st); err != nil {
		return nil, err
	}
	if err := unix.Mkdirat(fd, removedDir, 0o700); err != nil && !errors.Is(err, unix.EEXIST) {
		return nil, err
	}
	removed, err := unix.Openat(fd, removedDir, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	root := &node{id: fuse.FUSE_ROOT_ID, ino: st.Ino, fd: fd, directory: true, lookups: 1}
	v := &volume{
		RawFileSystem: fuse.NewDefaultRawFileSystem(),
		dev:           st.Dev,
		below:         fd,
		nodes:         map[uint64]*node{root.id: root},
		inodes:        map[uint64]*node{root.ino: root},
		last:          root.id,
		lists:         map[uint64][]fuse.DirEntry{},
		journal:       journal{removed: removed, marks: map[uint64]mark{}, links: tally{links: map[uint64]int{}}},
	}
	v.server, err = fuse.NewServer(v, o.Folder, &fuse.MountOptions{
		Name: "benchctl", FsName: "benchctl", DirectMountStrict: true, AllowOther: true, Options: []string{"default_permissions"},
		MaxWrite: 1 << 20, DisableReadDirPlus: true, DisableXAttrs: true,
		DisableSplice: true, // large reads do not fit in a pipe, and go-fuse would log each one

		ExplicitDataCacheControl: true, // see Open
	})
	if err != nil {
		return nil, fmt.Errorf("mount: %w", err)
	}
	go v.server.Serve()
	return v, v.server.WaitMount()
}

// String returns the filesystem's name.
func (v *volume) String() string { return "benchctl" }

// node is a file or directory.
type node struct {
	id        uint64 // FUSE node ID
	ino       uint64 // inode number in the underlying filesystem
	fd        int    // O_PATH descriptor of the underlying file
	directory bool
	lookups   uint64 // kernel references; guarded by volume.mu
	handles   int    // open handles; guarded by volume.mu
	gone      bool   // permanently unlinked; guarded by volume.mu
	content   content
}

// path returns a path to the node that stays valid across renames.
func (n *node) path() string { return "/proc/self/fd/" + strconv.Itoa(n.fd) }

func (v *volume) node(id uint64) *node {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.nodes[id]
}

// find looks up a name in a directory, creates its node if needed, and fills in the reply
// to the kernel.
func (v *volume) find(parent *node, name string, out *fuse.EntryOut) (*node, error) {
	fd, err := unix.Openat(parent.fd, name, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	var st syscall.Stat_t
	if err = syscall.Fstat(fd, &st); err == nil && st.Dev != v.dev {
		err = unix.EXDEV // another filesystem is mounted there
	}
	if err != nil {
		_ = unix.Close(fd)
		return nil, err
	}
	v.mu.Lock()
	n := v.inodes[st.Ino]
	if n != nil {
		_ = unix.Close(fd)
	} else {
		v.last++
		n = &node{id: v.last, ino: st.Ino, fd: fd, directory: st.Mode&syscall.S_IFMT == syscall.S_IFDIR, content: content{held: &v.held}}
		v.nodes[n.id], v.inodes[n.ino] = n, n
	}
	n.lookups++
	v.mu.Unlock()
	out.NodeId, out.Generation = n.id, 1
	v.describe(&st, &out.Attr)
	out.SetAttrTimeout(attributesFor)
	return n, nil
}

func (v *volume) describe(st *syscall.Stat_t, out *fuse.Attr) {
	out.FromStat(st)
	if out.Mode&syscall.S_IFMT != syscall.S_IFDIR {
		out.Nlink -= uint32(v.journal.links.of(st.Ino))
	}
}

// release frees a node that is unused and has no undo data. Directories stay open as long
// as they exist, because undoing their changes needs the descriptor.
func (v *volume) release(n *node) {
	if n.lookups > 0 || n.handles > 0 {
		return
	}
	if !n.gone && (n.directory || n.content.changed.Load()) {
		return
	}
	n.content.close()
	_ = unix.Close(n.fd)
	delete(v.nodes, n.id)
	delete(v.inodes, n.ino)
}

// Forget drops kernel references to a node.
func (v *volume) Forget(id, lookups uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if n := v.nodes[id]; n != nil {
		n.lookups -= min(lookups, n.lookups)
		v.release(n)
	}
}

// left releases an inode if it has no links left.
func (v *volume) left(ino uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	n := v.inodes[ino]
	if n == nil {
		return
	}
	var st syscall.Stat_t
	if err := syscall.Fstat(n.fd, &st); err == nil && st.Nlink == 0 {
		n.gone = true
		v.release(n)
	}
}

// Lookup looks up a name in a directory.
func (v *volume) Lookup(_ <-chan struct{}, in *fuse.InHeader, name string, out *fuse.EntryOut) fuse.Status {
	if in.NodeId == fuse.FUSE_ROOT_ID && name == removedDir {
		return fuse.ENOENT
	}
	v.journal.mu.RLock() // a rename takes several steps
	defer v.journal.mu.RUnlock()
	_, err := v.find(v.node(in.NodeId), name, out)
	return fuse.ToStatus(err)
}

// GetAttr returns a file's attributes.
func (v *volume) GetAttr(_ <-chan struct{}, in *fuse.GetAttrIn, out *fuse.AttrOut) fuse.Status {
	return v.attributes(v.node(in.NodeId), out)
}

func (v *volume) attributes(n *node, out *fuse.AttrOut) fuse.Status {
	var st syscall.Stat_t
	if err := syscall.Fstat(n.fd, &st); err != nil {
		return fuse.ToStatus(err)
	}
	v.describe(&st, &out.Attr)
	out.SetTimeout(attributesFor)
	return fuse.OK
}

// SetAttr changes a file's attributes. A power loss undoes only changes of size.
func (v *volume) SetAttr(_ <-chan struct{}, in *fuse.SetAttrIn, out *fuse.AttrOut) fuse.Status {
	v.power.RLock()
	defer v.power.RUnlock()
	n := v.node(in.NodeId)
	if mode, ok := in.GetMode(); ok {
		if err := unix.Chmod(n.path(), mode); err != nil {
			return fuse.ToStatus(err)
		}
	}
	uid, changesUID := in.GetUID()
	gid, changesGID := in.GetGID()
	if changesUID || changesGID { // an unchanged ID is passed as -1
		if err := unix.Fchownat(n.fd, "", int(int32(uid)), int(int32(gid)), unix.AT_EMPTY_PATH); err != nil {
			return fuse.ToStatus(err)
		}
	}
	if size, ok := in.GetSize(); ok {
		if err := v.truncate(n, int64(size)); err != nil {
			return fuse.ToStatus(err)
		}
	}
	times := []unix.Timespec{{Nsec: unix.UTIME_OMIT}, {Nsec: unix.UTIME_OMIT}}
	if t, ok := in.GetATime(); ok {
		times[0] = unix.NsecToTimespec(t.UnixNano())
	}
	if t, ok := in.GetMTime(); ok {
		times[1] = unix.NsecToTimespec(t.UnixNano())
	}
	if times[0].Nsec != unix.UTIME_OMIT || times[1].Nsec != unix.UTIME_OMIT {
		if err := unix.UtimesNanoAt(unix.AT_FDCWD, n.path(), times, 0); err != nil {
			return fuse.ToStatus(err)
		}
	}
	return v.attributes(n, out)
}

// Readlink returns the target of a symbolic link.
func (v *volume) Readlink(_ <-chan struct{}, in *fuse.InHeader) ([]byte, fuse.Status) {
	target := make([]byte, unix.PathMax)
	n, err := unix.Readlinkat(v.node(in.NodeId).fd, "", target)
	if err != nil {
		return nil, fuse.ToStatus(err)
	}
	return target[:n], fuse.OK
}

// StatFs returns filesystem statistics, with the free space capped by any limit.
func (v *volume) StatFs(_ <-chan struct{}, in *fuse.InHeader, out *fuse.StatfsOut) fuse.Status {
	var st syscall.Statfs_t
	if err := syscall.Fstatfs(v.node(in.NodeId).fd, &st); err != nil {
		return fuse.ToStatus(err)
	}
	out.FromStatfsT(&st)
	if left, limited := v.room.left(); limited {
		blocks := uint64(left) / uint64(out.Frsize)
		out.Bfree, out.Bavail = min(out.Bfree, blocks), min(out.Bavail, blocks)
	}
	return fuse.OK
}
