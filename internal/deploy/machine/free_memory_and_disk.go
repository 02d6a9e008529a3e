package machine

import (
	"context"

	"github.com/shirou/gopsutil/v4/mem"

	"github.com/benchctl/benchctl/internal/deploy/freespace"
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
	free, err := freespace.Here(dir)
	return free.Bytes, err == nil
}
