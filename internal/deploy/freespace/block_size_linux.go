package freespace

import "syscall"

// blockSize returns the unit of the block counts. Bsize is only the preferred size of a transfer,
// which can be 256 times as large, as on virtiofs.
func blockSize(fs syscall.Statfs_t) float64 { return float64(fs.Frsize) }
