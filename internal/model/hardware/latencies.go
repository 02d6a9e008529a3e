// Package hardware describes the disk, the network and the cores that a result depends on, and names
// the one that limited it.
package hardware

import (
	"cmp"
	"time"
)

// Latencies are the emulated latencies of a run. 0 means that nothing is added.
type Latencies struct {
	Disk     time.Duration // the mean sync time of etcd's fio test
	Fsync    time.Duration // the minimum duration of every sync; never set together with Disk
	Distance time.Duration // added to a round trip between nodes
}

// Storage returns whichever of Disk and Fsync is set.
func (l Latencies) Storage() time.Duration { return cmp.Or(l.Disk, l.Fsync) }

// Parse reads archived latencies. A value that is empty or invalid is 0.
func Parse(disk, fsync, distance string) Latencies {
	parse := func(text string) time.Duration {
		if d, err := time.ParseDuration(text); err == nil && d > 0 {
			return d
		}
		return 0
	}
	return Latencies{parse(disk), parse(fsync), parse(distance)}
}

// Compare orders latencies, the lowest first.
func Compare(a, b Latencies) int {
	return cmp.Or(cmp.Compare(a.Storage()+a.Distance, b.Storage()+b.Distance), cmp.Compare(a.Storage(), b.Storage()))
}
