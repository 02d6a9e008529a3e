package freespace

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	exhaustedBytes = 64 << 10
	// A server fails while this much is still free if it preallocates a file, such as 64 MB of etcd's log,
	// or removes an unfinished file after the failure.
	scarceBytes  = 128 << 20
	scarceInodes = 16

	// The next reading is due before writes at this rate, in bytes per second, could fill the file system.
	fastestWrites    = 4 << 30
	shortestInterval = 20 * time.Millisecond
	longestInterval  = time.Second
	readTimeout      = 5 * time.Second
)

// Low is the low point of a file system during a run.
type Low struct {
	Place string // names the directory and its host
	OfLog bool   // the directory holds only the write-ahead logs
	Err   error  // set if the last reading failed

	known       bool
	least, last Reading
	fall        Reading // the largest decrease between two readings
}

func (l *Low) add(r Reading, err error) {
	l.Err = err
	if err != nil {
		return
	}
	if !l.known {
		l.least, l.last = r, r
		l.known = true
	}
	l.least = Reading{min(l.least.Bytes, r.Bytes), min(l.least.Inodes, r.Inodes)}
	l.fall = Reading{max(l.fall.Bytes, l.last.Bytes-r.Bytes), max(l.fall.Inodes, l.last.Inodes-r.Inodes)}
	l.last = r
}

// Exhausted reports whether the file system was seen to be full.
func (l Low) Exhausted() bool {
	return l.known && (l.least.Bytes < exhaustedBytes || l.least.Inodes == 0)
}

// Scarce reports whether an allocation may have failed, or the file system may have been full between
// two readings.
func (l Low) Scarce() bool {
	return l.known && (l.least.Bytes < max(scarceBytes, 2*l.fall.Bytes) || l.lacksInodes())
}

func (l Low) lacksInodes() bool { return l.least.Inodes < max(scarceInodes, 2*l.fall.Inodes) }

func (l Low) String() string {
	switch {
	case l.Err != nil && !l.Scarce():
		return fmt.Sprintf("the free space of %s is unknown: %v", l.Place, l.Err)
	case l.lacksInodes():
		return fmt.Sprintf("%s had %s left", l.Place, format.Count(int(l.least.Inodes), "inode"))
	}
	return fmt.Sprintf("%s had %s left", l.Place, format.Size(l.least.Bytes))
}

// Watch reads a file system until ctx is done, and then once more.
func Watch(ctx context.Context, place string, read func(context.Context) (Reading, error)) Low {
	low := Low{Place: place}
	for {
		last := ctx.Err() != nil
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
		low.add(read(limited))
		cancel()
		if last || errors.Is(low.Err, errors.ErrUnsupported) || low.Err != nil && ctx.Err() != nil {
			return low
		}
		select {
		case <-time.After(low.interval()):
		case <-ctx.Done():
		}
	}
}

func (l Low) interval() time.Duration {
	if l.Err != nil {
		return longestInterval
	}
	seconds := min(float64(l.last.Bytes)/fastestWrites, longestInterval.Seconds())
	return max(time.Duration(seconds*float64(time.Second)), shortestInterval)
}
