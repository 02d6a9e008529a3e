package host

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// DiskSizer is a Host that can measure directories. Hosts that wrap another host must forward it.
type DiskSizer interface {
	// DiskSize returns the bytes that are allocated to the regular files below dir. It counts a
	// file with several hard links once, and does not follow symbolic links. It skips the files
	// in `except`, which holds clean paths relative to dir, and files that are removed meanwhile.
	DiskSize(ctx context.Context, dir string, except []string) (int64, error)
}

// DiskSize calls h.DiskSize, or returns errors.ErrUnsupported if h is not a [DiskSizer].
func DiskSize(ctx context.Context, h Host, dir string, except []string) (int64, error) {
	sizer, ok := h.(DiskSizer)
	if !ok {
		return 0, errors.ErrUnsupported
	}
	return sizer.DiskSize(ctx, dir, except)
}

func (l *local) DiskSize(ctx context.Context, dir string, except []string) (int64, error) {
	size, err := allocated(ctx, os.DirFS(dir), except)
	if err != nil {
		return 0, fmt.Errorf("measure %s: %w", dir, err)
	}
	return size, nil
}

// statBlock is the unit of Stat_t.Blocks, whatever the block size of the file system.
const statBlock = 512

func allocated(ctx context.Context, dir fs.FS, except []string) (size int64, err error) {
	linked := map[uint64]bool{} // by inode
	err = fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil && entry.Type().IsRegular() && !slices.Contains(except, path) {
			info, err = entry.Info()
		}
		switch {
		case errors.Is(err, fs.ErrNotExist) && path != ".": // stores remove old log segments and snapshots
			return nil
		case err != nil:
			return err
		case info == nil:
			return ctx.Err()
		}
		stat, ok := info.Sys().(*syscall.Stat_t)
		if !ok {
			return errors.ErrUnsupported
		}
		if !linked[stat.Ino] {
			size += stat.Blocks * statBlock
		}
		if stat.Nlink > 1 {
			linked[stat.Ino] = true
		}
		return ctx.Err()
	})
	return size, err
}
