package quota

import (
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// Resource is the part of a server that runs out when a store holds too much data.
type Resource struct {
	Title string // for people, such as "ZooKeeper's heap"

	// The user states either a setting with its usage, or the unused parts of a machine.
	limit     figure
	findUsage string
	unused    []figure

	memory   figure // shows that the memory for the limit exists, if it is a limit on memory
	otherWay string // how to do without the tool that looks up the limit

	reserved     float64 // the fraction of the limit that is not available for data
	partialUsage bool    // the driver's reading omits some clients' data
}

// figure is a size that the user can state, and the way to look it up.
type figure struct{ name, lookup string }

var (
	memoryLimit = figure{"memory-limit", "the output of `" + memoryLimitCommand + "` with the server's process ID as PID " +
		"(`free` does not show a container's limit), or, if that prints nothing, the machine's memory minus that of other programs"}
	unusedMemory = figure{"unused-memory", "the memory limit of the server's container or service minus its usage (`free` does not show that limit), " +
		"or the machine's available memory if there is no such limit"}
	unusedDisk = figure{"unused-disk", "the space available on the volume that holds the database, looked up on the database's own machine"}

	etcdQuota = Resource{
		Title:     "etcd's quota",
		limit:     figure{"quota-backend-bytes", "the metric etcd_server_quota_backend_bytes in a member's own /metrics"},
		findUsage: "DB SIZE in `etcdctl endpoint status -w table`",
	}
	redisMemory = Resource{
		Title:     "Redis's maxmemory",
		limit:     figure{"maxmemory", "that setting in redis.conf or your provider's console"},
		findUsage: "used_memory in an administrator's `INFO memory` or that console",
		memory:    unusedMemory,
	}
	natsFiles = Resource{
		Title:        "JetStream's max_file_store",
		limit:        figure{"max_file_store", `"Max Storage" in the server's startup log`},
		findUsage:    "the file storage of all accounts in `nats server report jetstream`",
		partialUsage: true,
	}
	natsMemory = Resource{
		Title:        "JetStream's max_memory_store",
		limit:        figure{"max_memory_store", `"Max Memory" in the server's startup log`},
		findUsage:    "the memory of all accounts in `nats server report jetstream`",
		memory:       unusedMemory,
		partialUsage: true,
	}
	otherQuota = Resource{
		Title:     "the store's quota",
		limit:     figure{"quota", "the amount of data at which the store rejects writes, evicts keys or fails"},
		findUsage: "the amount that it holds now",
	}
	disk          = Resource{Title: "the database's disk", unused: []figure{unusedDisk}}
	memory        = Resource{Title: "the servers' memory", unused: []figure{unusedMemory}}
	memoryAndDisk = Resource{Title: "the servers' memory or disk", unused: []figure{unusedMemory, unusedDisk}}
)

// ResourceOf returns the resource that limits a cluster. `space` is nil if the usage is unknown.
// The drivers do not supply it, because it must also hold for plugins of earlier releases.
func ResourceOf(store string, space *driver.Space) Resource {
	resource, _ := lookUp(store, space)
	return resource
}

// lookUp is like ResourceOf, and also reports whether the store is a known one.
func lookUp(store string, space *driver.Space) (resource Resource, known bool) {
	unlimited := space != nil && space.Unlimited
	switch store {
	case "etcd", "kine": // kine's driver also works with etcd
		if unlimited || store == "kine" && space == nil {
			return disk, true
		}
		return etcdQuota, true
	case "zookeeper":
		if unlimited { // ClickHouse Keeper
			return memoryAndDisk, true
		}
		return zooKeeperHeap, true
	case "redis":
		if unlimited {
			return memory, true
		}
		return redisMemory, true
	case "nats":
		if space != nil && strings.HasPrefix(space.Setting, "max_memory") {
			return natsMemory, true
		}
		return natsFiles, true
	case "postgres":
		return disk, true
	case "consul":
		return memoryAndDisk, true
	}
	if unlimited {
		return memoryAndDisk, false
	}
	return otherQuota, false
}

// names returns the names of all sizes that the user can state.
func names() (all []string) {
	for _, r := range []Resource{etcdQuota, zooKeeperHeap, redisMemory, natsFiles, natsMemory, otherQuota, memoryAndDisk} {
		for _, f := range r.figures(nil) {
			all = append(all, f.name)
		}
	}
	return append(all, memoryLimit.name)
}

func (r Resource) usage() figure { return figure{"used-" + r.limit.name, r.findUsage} }

func (r Resource) readsUsage(space *driver.Space) bool { return space != nil && !r.partialUsage }

// figures returns the sizes that the user must state if the servers do not publish their limit.
func (r Resource) figures(space *driver.Space) []figure {
	switch {
	case len(r.unused) > 0:
		return r.unused
	case r.readsUsage(space):
		return []figure{r.limit}
	}
	return []figure{r.limit, r.usage()}
}

// Advice returns the statement that raises the budget, and how to look up its sizes.
func (r Resource) Advice(space *driver.Space) string {
	var wanted []figure
	hidden := space == nil || space.Limit == 0
	if hidden {
		wanted = r.figures(space)
	}
	if r.memory.name != "" {
		wanted = append(wanted, r.memory)
	}
	var pairs, lookups []string
	for _, f := range wanted {
		pairs = append(pairs, f.name+"=SIZE")
		lookups = append(lookups, f.name+" is "+f.lookup)
	}
	if hidden && r.otherWay != "" {
		lookups = append(lookups, r.otherWay)
	}
	return strings.Join(pairs, ",") + " where " + strings.Join(lookups, "; ")
}
