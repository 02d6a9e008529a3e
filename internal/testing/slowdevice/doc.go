// Package slowdevice gives benchmarks a real ext4 file system on a block device with slow writes. It
// is the reference for the emulated disk, with which it shares no mechanism.
//
// The device is a model too: every write takes the same time, writes overlap, and flushes are free.
// It is a loop device on a file in memory, which this process serves through FUSE.
package slowdevice
