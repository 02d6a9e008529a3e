package hardware

import "time"

// This file relates a disk's latency to its device writes. A disk's latency is the mean fdatasync
// time of etcd's usual fio test, which is a mix of syncs with and without a journal commit.

const (
	// BlockSize is the block size of ext4 in bytes.
	BlockSize = 4096
	// WritesPerCommit counts the consecutive device writes of a journal commit: the metadata, and
	// then the commit record.
	WritesPerCommit = 2
	// fioRecord is the size of the records that the fio test writes to a preallocated file.
	fioRecord = 2300
)

// writesPerSync returns the mean number of consecutive device writes of a sync in a preallocated
// log. Only a sync that reaches a new block needs a commit.
func writesPerSync(bytesPerSync float64) float64 {
	return 1 + WritesPerCommit*min(1, bytesPerSync/BlockSize)
}

// DeviceWrite returns the duration of one device write on a disk with a latency.
func DeviceWrite(disk time.Duration) time.Duration {
	return time.Duration(float64(disk) / writesPerSync(fioRecord))
}

// DiskFromLog estimates a disk's latency from the mean sync time of a preallocated log, such as
// etcd's. The result has the unit of that time, and is NaN if an argument is.
func DiskFromLog(syncTime, bytesPerSync float64) float64 {
	return syncTime / writesPerSync(bytesPerSync) * writesPerSync(fioRecord)
}

// DiskFromAppend is like [DiskFromLog] for a file that grows, so that every sync needs a commit.
func DiskFromAppend(syncTime float64) float64 { return DiskFromLog(syncTime, BlockSize) }
