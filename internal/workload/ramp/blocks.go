package ramp

import "time"

// This file divides a step into the blocks in which its slow requests are counted.

// A phase has blocks of about blockLength, but at least fewestBlocks.
const (
	blockLength  = 5 * time.Second
	fewestBlocks = 6
)

// BlockCount returns the number of blocks into which a phase is divided.
func BlockCount(phase time.Duration) int {
	return max(int(phase.Round(blockLength)/blockLength), fewestBlocks)
}

// Block counts the requests that were due in a period, and those of them that were slow.
type Block struct{ Requests, Slow int64 }

// Allowed returns the fraction of slow requests that a limit on a percentile allows.
func Allowed(percent float64) float64 { return (100 - percent) / 100 }
