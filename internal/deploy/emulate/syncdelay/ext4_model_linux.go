package syncdelay

import (
	"maps"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/model/hardware"
)

// volume is the emulated file system of one server. It infers what a sync has to write from how the
// file has changed since its previous sync.
type volume struct {
	journal batches

	mu    sync.Mutex
	files map[fileID]*file
}

// fileID includes the creation time, because file systems reuse inode numbers.
type fileID struct {
	device, inode uint64
	created       unix.StatxTimestamp
}

// file is the state of a file at its latest sync.
type file struct {
	used time.Duration // guarded by the volume's mutex

	mu      sync.Mutex
	size    uint64
	changed time.Duration // its ctime; 0 before the first sync
	written coverage
	inOrder int // the syncs since the written blocks last had a gap
	schedule
}

// Once a volume knows manyFiles, it forgets the idle ones, most of which have been deleted. The next
// sync of a forgotten file costs a commit.
const (
	manyFiles = 4096
	idleAfter = 10 * time.Second
)

func (v *volume) find(stat *unix.Statx_t) *file {
	id := fileID{unix.Mkdev(stat.Dev_major, stat.Dev_minor), stat.Ino, stat.Btime}
	at := now()
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.files == nil {
		v.files = map[fileID]*file{}
	}
	if v.files[id] == nil {
		if len(v.files)%manyFiles == 0 {
			maps.DeleteFunc(v.files, func(_ fileID, f *file) bool { return at-f.used > idleAfter })
		}
		v.files[id] = &file{}
	}
	v.files[id].used = at
	return v.files[id]
}

// syncKind says which system call made a file durable.
type syncKind struct {
	timestamps bool // fsync or O_SYNC, as opposed to fdatasync or O_DSYNC
	write      bool // a synchronous write
}

// timestampTick is the resolution with which Linux updates the times of a file that nobody looks at.
// It is fixed, so that the emulated disk does not depend on this kernel's CONFIG_HZ.
const timestampTick = 4 * time.Millisecond

// observe calls `execute`, which syncs a file, and returns what ext4 would have written for that.
// The file is nil if it cannot be inspected. observe moves the position of fd.
func (v *volume) observe(fd int, kind syncKind, execute func()) (*file, work) {
	var stat unix.Statx_t
	if unix.Statx(fd, "", unix.AT_EMPTY_PATH, unix.STATX_BASIC_STATS|unix.STATX_BTIME, &stat) != nil {
		execute()
		return nil, work{}
	}
	f := v.find(&stat)
	w := f.updateAttributes(fd, &stat, kind)
	execute()
	if w.data && f.updateCoverage(fd, int64(stat.Blocks)*512) {
		w.metadata = true
	}
	return f, w
}

// updateAttributes returns the work that a file's size and change time imply.
func (f *file) updateAttributes(fd int, stat *unix.Statx_t, kind syncKind) (w work) {
	changed := time.Duration(stat.Ctime.Sec)*time.Second + time.Duration(stat.Ctime.Nsec)
	f.mu.Lock()
	defer f.mu.Unlock()
	if stat.Mode&unix.S_IFMT == unix.S_IFDIR {
		w.metadata = true
		return w
	}
	w.data = stat.Size > 0 && (kind.write || changed != f.changed || mayBeDirty(fd))
	firstSync := f.changed == 0
	newTimestamp := changed/timestampTick != f.changed/timestampTick
	w.metadata = firstSync || stat.Size != f.size || (kind.timestamps && newTimestamp)
	if stat.Size < f.size {
		f.written = coverage{}
	}
	f.size = stat.Size
	f.changed = changed
	return w
}

// On tmpfs, the search for data visits every preallocated page, which takes longer than the emulated sync
// for a log of 64 MB. So a file with much preallocated space counts as a log once it has been written in
// order for some syncs, and the rest of it is searched only rarely.
const (
	muchPreallocated = 1 << 20
	syncsOfALog      = 16
	searchEvery      = 1024
)

// updateCoverage reports whether blocks were written for the first time.
func (f *file) updateCoverage(fd int, allocated int64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	before := f.written
	isLog := allocated-before.total > muchPreallocated && f.inOrder >= syncsOfALog
	f.written = readCoverage(fd, before.prefix, isLog && f.inOrder%searchEvery != 0)
	f.inOrder++
	if f.written.total != f.written.prefix {
		f.inOrder = 0
	}
	return f.written.total != before.total
}

// mayBeDirty reports whether a file may have unsynced data. An unchanged ctime does not rule that
// out, because its resolution can be coarse. Only some file systems count a file's dirty pages, and
// only since Linux 6.5.
func mayBeDirty(fd int) bool {
	var system unix.Statfs_t
	if unix.Fstatfs(fd, &system) != nil {
		return true
	}
	switch uint32(system.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC:
		var pages unix.Cachestat_t
		err := unix.Cachestat(uint(fd), &unix.CachestatRange{}, &pages, 0)
		return err != nil || pages.Cache == 0 || pages.Dirty+pages.Writeback > 0 // O_DIRECT caches nothing
	}
	return true
}

// pendingSync is a sync that waits for its reply.
type pendingSync struct {
	volume     *volume
	delay      Delay
	began, due time.Duration
}

// begin starts a sync. Unless its file is inspected, it takes the delay's nominal time.
func (v *volume) begin(at time.Duration, delay Delay) pendingSync {
	return pendingSync{volume: v, delay: delay, began: at, due: at + delay.Fixed + delay.Disk}
}

// run calls `execute`, which syncs a file on the real disk, and sets when the sync is due.
func (p *pendingSync) run(fd int, kind syncKind, execute func()) {
	if p.delay.Disk == 0 {
		execute()
		return
	}
	f, w := p.volume.observe(fd, kind, execute)
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	p.due = f.add(p.began, w, hardware.DeviceWrite(p.delay.Disk), &p.volume.journal)
}

// wrote sets when a synchronous write is due, which has been executed with the caller's descriptor.
func (p *pendingSync) wrote(borrowed int, timestamps bool) {
	if p.delay.Disk == 0 {
		return
	}
	// A descriptor of our own leaves the caller's position alone.
	fd, err := unix.Open("/proc/self/fd/"+strconv.Itoa(borrowed), unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer unix.Close(fd)
	p.run(fd, syncKind{timestamps: timestamps, write: true}, func() {})
}
