package freespace

import (
	"syscall"
	"testing"
)

func TestBlocksAreCountedInFragments(t *testing.T) {
	for name, fs := range map[string]syscall.Statfs_t{
		"ext4":     {Bsize: 4096, Frsize: 4096},
		"virtiofs": {Bsize: 1 << 20, Frsize: 4096},
	} {
		fs.Blocks = 1000
		fs.Bfree = 256
		fs.Bavail = 256
		r, err := readingOf(fs)
		if err != nil || r.Bytes != 1<<20 {
			t.Errorf("%s: %d bytes, %v; want 1 MiB", name, r.Bytes, err)
		}
	}
}
