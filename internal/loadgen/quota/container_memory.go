package quota

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/format"
)

// A limit on memory, such as -Xmx or maxmemory, reserves nothing. The kernel supplies a page when the
// server first touches it, and kills the server if its container has none left. No server publishes
// the limit of its container, so the budget stays small until the user states that the memory exists.

// jvmMemory returns the memory that a JVM may need for a heap. The rest holds code, threads, buffers
// and the collector's tables. It also covers the survivor space, which a published heap size omits.
func jvmMemory(heap int64) int64 { return heap + heap/6 + 100<<20 }

func heapFits(heap, memory int64) bool { return heap > 0 && jvmMemory(heap) <= memory }

// heapSize returns the larger of ZooKeeper's stated and published heap, or 0 if both are unknown.
func heapSize(space *driver.Space, named map[string]int64) int64 {
	heap := named[zooKeeperHeap.limit.name]
	if space != nil {
		heap = max(heap, space.Limit/3*4) // the driver reports three quarters of the heap
	}
	return heap
}

// CheckMemory returns an error if the stated memory cannot hold the servers' heap. No budget protects
// such a server, because the garbage of any request, even a read, touches new parts of the heap.
func (r Resource) CheckMemory(space *driver.Space, named map[string]int64) error {
	if r.memory != memoryLimit {
		return nil
	}
	limit := named[memoryLimit.name]
	heap := heapSize(space, named)
	if limit <= 0 || heap <= 0 || heapFits(heap, limit) {
		return nil
	}
	return fmt.Errorf("a Java heap of %s needs up to %s of memory, but you gave a %s of %s, so any load could get a server killed: "+
		"lower its -Xmx, or give it more memory",
		format.Size(heap), format.Size(jvmMemory(heap)), memoryLimit.name, format.Size(limit))
}

// MemoryRisk returns a warning if it is unknown whether the servers' memory can hold their heap, or "".
func (r Resource) MemoryRisk(space *driver.Space, named map[string]int64) string {
	if r.memory != memoryLimit || heapFits(heapSize(space, named), named[memoryLimit.name]) {
		return ""
	}
	return "any load can kill a server whose Java heap exceeds the memory of its container, whatever the budget, and benchctl cannot see whether the heap fits"
}

// withinMemory lowers a policy to the memory that is known to exist.
func (r Resource) withinMemory(policy Policy, space *driver.Space, named map[string]int64) Policy {
	stated := named[r.memory.name]
	switch {
	case r.memory == unusedMemory && stated > 0:
		return policy.lowerTo(halfOf(stated), space)
	case r.memory == unusedMemory:
		return policy.lowerTo(Policy{Budget: MachineBudget, MemoryUnknown: true}, space)
	case r.memory == memoryLimit && !heapFits(heapSize(space, named), stated):
		// Garbage may already have taken most of the memory, so the smaller budget applies.
		policy = policy.lowerTo(Policy{Budget: HiddenBudget, MemoryUnknown: true}, space)
		policy.maxSpare = UnknownBudget
	}
	return policy
}

// memoryLimitCommand prints the lowest memory limit of a process's cgroup and its ancestors, or nothing
// if there is none. It works with both cgroup versions, and both inside and outside a container.
const memoryLimitCommand = `grep -Ehsx '[0-9]{1,15}' /dev/null $(awk -F: '$2 ~ /^(memory)?$/ ` +
	`{for (d = "/sys/fs/cgroup/" $2 $3 "/"; sub("/[^/]*$", "", d);) print d "/memory.max", d "/memory.limit_in_bytes"}' /proc/PID/cgroup) ` +
	`| sort -n | head -1`
