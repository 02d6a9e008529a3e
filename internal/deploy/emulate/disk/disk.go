// Package disk injects disk faults into the data directories of a store's nodes: power
// loss, I/O errors, a full disk and slow I/O.
//
// A disk is a FUSE filesystem mounted over a directory. Reads, writes and fsyncs pass
// straight through to the real directory. The disk also keeps undo data in memory for
// every change that has not been fsynced. PowerLoss undoes these changes, which leaves the
// data that a real disk would have kept.
//
// The durability rules are the guarantees that ext4 and XFS have in common:
//
//   - A file's content and size become durable when it is fsynced or fdatasynced.
//   - Directory changes (create, link, rename and remove) become durable in order. An
//     fsync commits them up to the last change that involved the synced file or
//     directory, and an fdatasync up to the change that created the file.
//   - Nothing becomes durable just by waiting, unless the undo data exceeds its limit.
//   - A failed fsync makes nothing durable. Its pages are still marked clean and stay
//     lost until they are written again, as on ext4, XFS and btrfs.
//
// A rename over another file therefore leaves the old file if only the new file was synced before
// it, and an empty file if only the directory was synced after it.
//
// A real disk can do better: Linux commits directory changes after about 5 s and data after about
// 30 s, and it honours sync and syncfs, which do not reach FUSE. It can also do worse, by ignoring
// a flush, tearing a page or developing bad sectors. This disk does not roll back times, owners or
// permissions, has no extended attributes, and blocks writes to a file while its fsync is waiting.
// docs/reference/measurements.md compares the rules with real filesystems.
//
// A separate process serves the disks in its own mount namespace. Only processes started
// in that namespace see them, and no mount outlives the server, however it exits.
package disk

import (
	"syscall"
	"time"
)

// Request is a kind of I/O request that a fault can target.
type Request string

// The kinds of request that a fault can target.
const (
	Fsync Request = "fsync" // also fdatasync, and writes to files opened with O_SYNC or O_DSYNC
	Write Request = "write"
)

// Fault is a disk fault. It stays active until the disk is healed.
type Fault struct {
	On Request
	// Files is a path.Match pattern that selects the affected files. It matches the base
	// name or, if it contains a slash, the path relative to the disk's root. "" matches
	// all files.
	Files string
	Delay time.Duration // added to each request
	Hang  bool          // block each request until the disk is healed or the caller is killed
	Error syscall.Errno // returned after the delay or hang; 0 for no error
}

// Loss configures a simulated power loss.
type Loss struct {
	// Survives selects which unsynced changes survive.
	Survives Survival
	Seed     uint64 // seeds the random selection
}

// Survival is a policy for choosing the unsynced writes that survive a power loss.
type Survival string

// The survival policies. Under every policy, directory changes survive in order: if a
// change survives, so do all earlier ones.
const (
	Nothing  Survival = ""      // worst case: only synced data survives
	InOrder  Survival = "order" // a random prefix of each file's dirty pages
	AnyPages Survival = "pages" // a random subset of each file's dirty pages
)

// Lost counts the changes that a power loss undid.
type Lost struct {
	Names int   // directory changes
	Files int   // files with unsynced content
	Bytes int64 // bytes undone in those files, in whole pages
}

// Cost holds the median latency of a small write followed by an fsync.
type Cost struct {
	Disk   time.Duration // through the FUSE disk
	Folder time.Duration // directly in the underlying directory
}

// Counters holds a disk's statistics since it was mounted.
type Counters struct {
	Failed int64 // requests failed or delayed by a fault
}
