package machine

import (
	"context"
	"syscall"

	"github.com/shirou/gopsutil/v4/mem"
)

// FreeMemory returns the bytes of memory that new processes can use without swapping, up to
// this process's cgroup limit. It returns 0 if that is unknown.
func FreeMemory(ctx context.Context) int64 {
	memory, err := mem.VirtualMemoryWithContext(ctx)
	if err != nil {
		return 0
	}
	return min(int64(memory.Available), Memory())
}

// FreeDisk returns the bytes that this process can write to the filesystem of dir, and whether
// they are known.
func FreeDisk(dir string) (int64, bool) {
	var fs syscall.Statfs_t
	if syscall.Statfs(dir, &fs) != nil || fs.Blocks == 0 {
		return 0, false
	}
	free := fs.Bavail
	if syscall.Geteuid() == 0 { // root may use the reserved blocks
		free = fs.Bfree
	}
	return int64(min(float64(free)*float64(fs.Bsize), 1<<62)), true
}
