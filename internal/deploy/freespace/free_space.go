// Package freespace watches a file system, and decides whether it has filled up.
package freespace

import (
	"context"
	"errors"
	"math"
	"syscall"
)

// Reading is what a process may still allocate in a file system.
type Reading struct {
	Bytes  int64 `json:"bytes"`
	Inodes int64 `json:"inodes"` // math.MaxInt64 if the file system has no limit
}

// Reader is a host that can read its file systems.
type Reader interface {
	FreeSpace(ctx context.Context, dir string) (Reading, error)
}

// On reads the file system of a directory on a host, or returns errors.ErrUnsupported if the host is no [Reader].
func On[Host any](ctx context.Context, h Host, dir string) (Reading, error) {
	r, ok := any(h).(Reader)
	if !ok {
		return Reading{}, errors.ErrUnsupported
	}
	return r.FreeSpace(ctx, dir)
}

// Here reads the file system of a local directory.
func Here(dir string) (Reading, error) {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return Reading{}, err
	}
	return readingOf(fs)
}

func readingOf(fs syscall.Statfs_t) (Reading, error) {
	if fs.Blocks == 0 {
		return Reading{}, errors.New("the file system reports no size")
	}
	free := fs.Bavail
	if syscall.Geteuid() == 0 { // root may use the reserved blocks
		free = fs.Bfree
	}
	r := Reading{Bytes: int64(min(float64(free)*blockSize(fs), 1<<61)), Inodes: math.MaxInt64}
	if fs.Files > 0 {
		r.Inodes = int64(min(fs.Ffree, 1<<61))
	}
	return r, nil
}
