//go:build !linux

package freespace

import "syscall"

// blockSize returns the unit of the block counts. macOS has no Frsize, and calls that unit Bsize.
func blockSize(fs syscall.Statfs_t) float64 { return float64(fs.Bsize) }
