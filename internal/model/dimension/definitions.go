package dimension

import (
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// All lists the dimensions, in the order of columns and of the parts of a series name.
var All = numbered(
	Reads,
	NodeHosts,
	Distance,
	Disk,
	Fsync,
	NodeCores,
	Clients,
	NodeCPU,
	NodeMemory,
	LogDir,
)

func numbered(all ...*Dimension) []*Dimension {
	for i, d := range all {
		d.index = i
	}
	return all
}

// The headings in the help of `run` that have dimensions.
const (
	ClusterHeading  = "Stores and clusters"
	HardwareHeading = "Emulated hardware and fault injection"
	HostsHeading    = "Remote hosts and Kubernetes"
)

// Reads is the requested read consistency.
var Reads = &Dimension{
	Key:        "reads",
	Noun:       "read consistency",
	Help:       "requested read consistency: linearizable, sequential or stale",
	Usage:      "read `MODES` to compare: linearizable, sequential or stale",
	UsageOfOne: "the read `MODE`: linearizable, sequential or stale",
	Heading:    ClusterHeading,
	Syntax:     oneOf(driver.ReadConsistencies...),
	Default:    string(driver.Linearizable),
	Describe:   func(value string) string { return value + " reads" },
}

// NodeHosts is the list of machines that the nodes run on.
var NodeHosts = &Dimension{
	Key:  "node-hosts",
	Noun: "node host",
	Help: "remote hosts of the nodes, such as ssh:n1,ssh:n2",
	Usage: "place the nodes round-robin on these `HOSTS`, such as ssh:n1, kube:3 for three pods, " +
		"or network for one local network namespace per node (default: this machine; see docs/guides/hosts.md)",
	Heading:  HostsHeading,
	Syntax:   hostName(),
	Arity:    Joined,
	Location: true,
	Describe: func(value string) string { return "nodes on " + strings.ReplaceAll(value, ",", ", ") },
}

// Distance is the emulated round-trip time between nodes.
var Distance = &Dimension{
	Key:        "distance",
	Noun:       "distance",
	Help:       "emulated round-trip time between nodes, such as 2ms",
	Usage:      "emulate these round-trip times (`RTTS`) between nodes, such as 0s,2ms,10ms; runs the nodes in local network namespaces",
	UsageOfOne: "emulate this round-trip time (`RTT`) between nodes",
	Heading:    HardwareHeading,
	Syntax:     latency(limits.RoundTrip),
	Preset:     true,
	Describe:   func(value string) string { return value + " RTT between nodes" },
	Axis:       "the round-trip time between nodes",
}

// Disk is the latency of an emulated disk, on which a sync takes as long as its device writes.
var Disk = &Dimension{
	Key:  "disk",
	Noun: "disk latency",
	Help: "emulated disk, by the mean sync time of etcd's fio test on it, such as 3ms",
	Usage: "emulate disks on which etcd's fio test has these mean sync times (`DURATIONS`), such as 0s,1ms,3ms; " +
		"0s is the real disk (see docs/guides/hardware.md)",
	UsageOfOne:  "emulate a disk on which etcd's fio test has this mean sync time (`DURATION`)",
	Heading:     HardwareHeading,
	Syntax:      latency(limits.SyncDuration),
	Preset:      true,
	PlanVersion: 4,
	Describe:    func(value string) string { return "emulated " + value + " disks" },
	Condition: func(value string) string {
		if durationOf(value) <= 0 {
			return ""
		}
		return "on emulated " + format.ExactDuration(durationOf(value)) + " disks"
	},
	Axis: "the emulated disk's mean sync time in fio",
}

// Fsync is the emulated minimum duration of a sync.
var Fsync = &Dimension{
	Key:         "fsync",
	Noun:        "fsync latency",
	Help:        "emulated minimum duration of an fsync, such as 3ms",
	Usage:       "make every sync take at least these `DURATIONS`, whatever it writes; to emulate a real disk, use --disk",
	UsageOfOne:  "make every sync take at least `DURATION`, whatever it writes",
	Heading:     HardwareHeading,
	Syntax:      latency(limits.SyncDuration),
	Preset:      true,
	PlanVersion: 3,
	Describe:    func(value string) string { return "emulated fsync of at least " + value },
	Condition: func(value string) string {
		if durationOf(value) <= 0 {
			return ""
		}
		return "on a disk with emulated " + format.ExactDuration(durationOf(value)) + " fsyncs"
	},
	Axis: "the emulated duration of an fsync",
}

// NodeCores is the number of cores that each node is pinned to.
var NodeCores = &Dimension{
	Key:         "node-cores",
	Noun:        "number of cores for each node",
	Help:        "number of cores that each node had to itself",
	Usage:       "pin each node to `N` cores of its own, and the load generator to the cores that are left over by the experiment's largest cluster",
	Heading:     HardwareHeading,
	Syntax:      count(1000),
	Arity:       Single,
	PlanVersion: 3,
	Describe:    func(value string) string { return format.Count(numberOf(value), "core") + " for each node" },
}

// Clients is the role of the nodes that the clients connect to.
var Clients = &Dimension{
	Key:         "clients",
	Noun:        "client placement",
	Help:        "the nodes that the clients connected to: spread (all, in turn), leader or followers",
	Usage:       "client `PLACEMENTS` to compare: spread (over all nodes, starting with the leader), leader or followers (see docs/guides/hardware.md)",
	UsageOfOne:  "the client `PLACEMENT`: spread, leader or followers",
	Heading:     ClusterHeading,
	Syntax:      oneOf(spread, "leader", "followers"),
	Default:     spread,
	Implied:     true,
	PlanVersion: 4,
	Describe: func(value string) string {
		if value == spread {
			return ""
		}
		return "clients on the " + value
	},
}

const spread = "spread"

// NodeCPU is the CPU quota of each node.
var NodeCPU = &Dimension{
	Key:         "node-cpu",
	Noun:        "CPU limit",
	Help:        "CPU quota of each node in cores, such as 0.5",
	Usage:       "limit each node to these CPU `QUOTAS`, such as 250m,0.5,none (see docs/guides/hardware.md)",
	UsageOfOne:  "limit each node to this CPU `QUOTA`, such as 500m",
	Heading:     HardwareHeading,
	Syntax:      orNone(cores()),
	PlanVersion: 7,
	Describe:    func(value string) string { return "a CPU quota of " + format.Cores(Cores(value)) + " for each node" },
	Condition: func(value string) string {
		if value == "" {
			return ""
		}
		return value + " CPU per node"
	},
	Axis: "the CPU quota of each node",
}

// NodeMemory is the memory limit of each node.
var NodeMemory = &Dimension{
	Key:         "node-memory",
	Noun:        "memory limit",
	Help:        "memory limit of each node, such as 256MiB",
	Usage:       "limit each node to these memory `SIZES`, such as 256MiB,1Gi,none (see docs/guides/hardware.md)",
	UsageOfOne:  "limit each node to this memory `SIZE`, such as 256MiB",
	Heading:     HardwareHeading,
	Syntax:      orNone(memorySize()),
	PlanVersion: 7,
	Describe:    func(value string) string { return "a memory limit of " + value + " for each node" },
	Condition: func(value string) string {
		if value == "" {
			return ""
		}
		return value + " of memory per node"
	},
	Axis: "the memory limit of each node",
}

// LogDir is the directory beneath which the nodes keep their write-ahead logs.
var LogDir = &Dimension{
	Key:         "log-dir",
	Noun:        "log directory",
	Help:        "directory that held the nodes' write-ahead logs, apart from their data",
	Usage:       "put the write-ahead logs beneath these `DIRECTORIES`, such as none,/mnt/log (see docs/guides/hardware.md)",
	UsageOfOne:  "put the write-ahead logs beneath this `DIRECTORY`",
	Heading:     HardwareHeading,
	Syntax:      orNone(directory()),
	PlanVersion: 7,
	Describe:    func(value string) string { return "the log in " + value },
	Condition: func(value string) string {
		if value == "" {
			return ""
		}
		return "the log in " + value
	},
}
