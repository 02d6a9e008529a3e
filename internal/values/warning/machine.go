package warning

// Warnings about the machines of a run.
var (
	BackgroundLoad = define(Kind{
		Code: "background-load", Scope: phase, Severity: note, Grade: Grade{By: "fraction", Caution: 0.1, Invalid: 0.5}, Rank: "fraction",
		Template: "other processes used {used} of {cores}[ on {host}] ({fraction})",
		Meaning:  "Processes that are not part of the run used over 5 % of the cores, on average over a measured phase of at least 1 s.",
		Effect:   "The measured throughput is too low and tail latency too high, by an amount that varies between runs.",
		Remedy:   "Stop the other processes, or use a dedicated machine.",
	})
	BackgroundOrStoreLoad = define(Kind{
		Code: "background-or-store-load", Scope: phase, Severity: note, Grade: Grade{By: "fraction", Caution: 0.1}, Rank: "fraction",
		Template: "other processes used {used} of {cores}[ on {host}] ({fraction}), including the store if it runs there",
		Meaning:  "This is the warning background-load for an external cluster. benchctl cannot distinguish that cluster's processes from unrelated ones.",
		Effect:   "The load generator competed for CPU with the store or with other processes.",
		Remedy:   "Generate the load on a machine that runs nothing else.",
	})
	CPUAccounting = define(Kind{
		Code: "cpu-accounting", Scope: phase, Severity: caution,
		Template: "background load[ on {host}] is unknown: the kernel reports more CPU time outside the run than {cores} can supply",
		Meaning:  "The kernel's counters cover more CPUs than the run could use when it started, or they are wrong, as in some sandboxes.",
		Effect:   "Other processes probably competed with the run for CPU, but benchctl cannot tell how much.",
		Remedy:   "Stop other processes, and do not change the CPU affinity during a run.",
	})
	HostUnobserved = define(Kind{
		Code: "host-unobserved", Scope: phase, Severity: caution,
		Template: "background load on {host} is unknown: the host did not report its CPU counters in time",
		Meaning:  "A remote host did not answer within 2 s at the start or the end of a measured phase.",
		Effect:   "The host may have been overloaded, which would make the store look slower.",
		Remedy:   "Check the host's load and the connection to it, and repeat the run.",
	})
	CPUSteal = define(Kind{
		Code: "cpu-steal", Scope: phase, Severity: note, Grade: Grade{By: "fraction", Caution: 0.1, Invalid: 0.5}, Rank: "fraction",
		Template: "CPU steal averaged {stolen} of {cores}[ on {host}] ({fraction})",
		Meaning:  "The hypervisor withheld over 5 % of the virtual machine's CPU time, on average over a measured phase of at least 1 s.",
		Effect:   "The measured throughput is too low and tail latency too high, by an amount that varies between runs.",
		Remedy:   "Use dedicated cores or bare metal. Alternatively, use paired runs, which expose all sides to nearly the same CPU steal.",
	})
	CPUThrottled = define(Kind{
		Code: "cpu-throttled", Scope: phase, Severity: note, Grade: Grade{By: "fraction", Caution: 0.1}, Rank: "fraction",
		Template: "CPU throttling[ at a quota of {cores}][ on {host}] lasted {throttled_ns} in {duration_ns}, summed over CPUs",
		Meaning: "A cgroup CPU quota, such as a container's limit, suspended the run for over 1 % of a measured phase of at least 1 s. " +
			"`fraction` is the throttled time divided by the phase's duration.",
		Effect: "The pauses add to tail latency and reduce throughput.",
		Remedy: "Raise or remove the CPU limit.",
	})
	GeneratorSaturated = define(Kind{
		Code: "generator-saturated", Scope: run, Severity: caution, Rank: "fraction",
		Template: "the load generator[ {name}] used {fraction} of {cores} and may have limited throughput",
		Meaning: "The load generator used over 90 % of the cores available to it: " +
			"on average over the measured phases or, on a remote host, in at least one second.",
		Effect: "Throughput may be limited by the load generator rather than by the store.",
		Remedy: "Give the load generator more cores, or spread the load over several hosts.",
	})
	MachineSaturated = define(Kind{
		Code: "machine-saturated", Scope: run, Severity: caution, Rank: "fraction",
		Template: "the load generator and the nodes together used {fraction} of {cores}, so CPU limited throughput",
		Meaning:  "The run used over 95 % of the available cores, on average over the measured phases. In a paired run, only its own slices count.",
		Effect:   "Throughput reflects the CPU cost of client and servers together. A store with an expensive client is at a disadvantage.",
		Remedy:   "Use a larger machine, or put the nodes on other hosts.",
	})
	DataInMemory = define(Kind{
		Code: "data-in-memory", Scope: run, Severity: caution,
		Template: "the nodes' data is on a {filesystem} ({directory}[ on {host}]), where fsync costs nothing",
		Meaning:  "The data directory is on an in-memory filesystem.",
		Effect:   "Durable writes are faster than on any disk, which favours stores that fsync often.",
		Remedy:   "Put the data directory on the kind of disk that production uses.",
	})
	DiskReads = define(Kind{
		Code: "disk-reads", Scope: run, Severity: note, Rank: "bytes",
		Template: "the nodes read {bytes} from disk during the measurement, so some of their data was not in the page cache",
		Meaning: "The nodes read over 8 MiB from storage while they were measured. " +
			"Memory was short, the kernel had reclaimed idle pages, or a node restarted.",
		Effect: "Requests that wait for these reads can dominate the tail latency of the run.",
		Remedy: "Unless production reads from disk too, use a machine with more memory and without proactive memory reclaim.",
	})
	EmulatedNetwork = define(Kind{
		Code: "emulated-network", Scope: run, Severity: note, Rank: "overhead_ns",
		Template: "the network is emulated: a round trip takes {base_ns} without delay, and emulation adds {overhead_ns} beyond the requested RTT",
		Meaning:  "The nodes run in local network namespaces with an artificial delay. benchctl measures the overhead once per experiment.",
		Effect:   "Each round trip is longer than requested, which matters for very short RTTs.",
		Remedy:   "Allow for the overhead, or use real hosts.",
	})
	DiskModel = define(Kind{
		Code: "disk-model", Scope: run, Severity: note, Rank: "fraction",
		Template: "the {disk_ns} disk is emulated: a sync took {fsync_ns} on average",
		Meaning: "benchctl delayed each sync of the nodes by the device writes that ext4 would need for it. " +
			"The disk is named after the mean sync time of etcd's fio test. " +
			"A store's syncs are shorter than that if they overwrite, and longer if they allocate blocks.",
		Effect: "A real disk with the same result in fio may give worse results, because its slowest syncs take longer and its throughput is limited.",
		Remedy: "Confirm a close decision on the real disk.",
	})
	EmulatedDisk = define(Kind{
		Code: "emulated-disk", Scope: run, Severity: note, Rank: "fraction",
		Template: "the disk is emulated: a sync took {fsync_ns} on average, for a request of {requested_ns}",
		Meaning: "benchctl delayed every disk sync of the nodes, such as an fsync, so that it took at least the requested time. " +
			"The average covers the measured phases.",
		Effect: "The result describes no real disk, on which a sync that overwrites is faster than one that allocates blocks. " +
			"Stores may rank differently there.",
		Remedy: "To predict results on a cloud disk, emulate it with the setting `disk` instead of `fsync`.",
	})
	FsyncSlower = define(Kind{
		Code: "fsync-slower", Scope: run, Severity: caution, Rank: "fraction",
		Template: "a sync took {fsync_ns} on average instead of the requested {requested_ns}; the real disk needed {native_fsync_ns}",
		Meaning: "The emulated syncs exceeded the requested time by more than 25 % and by more than 0.1 ms. " +
			"The real disk is slower than the requested time, or the cores were too busy to end the syncs on time. " +
			"With the setting `disk`, the requested time is the mean that these syncs would take on that disk.",
		Effect: "The result is labelled with the requested sync time, but describes a slower disk.",
		Remedy: "Put the data directory on a faster disk, or use more cores.",
	})
	FsyncNotSeen = define(Kind{
		Code: "fsync-not-seen", Scope: run, Severity: invalid,
		Template: "the store declares that it syncs each write, but the emulated disk saw no sync",
		Meaning:  "During a phase that consists only of writes, the nodes made no disk sync that benchctl could delay.",
		Effect:   "The result does not show how the store performs on a slower disk.",
		Remedy:   "Check the store's durability settings, or measure on a real disk.",
	})
	FsyncBypassed = define(Kind{
		Code: "fsync-bypassed", Scope: run, Severity: caution,
		Template: "the nodes used asynchronous I/O or synchronous files whose syncs the emulated disk cannot delay",
		Meaning: "A node used io_uring or kernel AIO, or wrote with O_SYNC or O_DSYNC to a file that benchctl lacked the permission to open. " +
			"benchctl cannot delay such syncs.",
		Effect: "If the store syncs in that way, it looks faster than on a real disk with this latency.",
		Remedy: "Configure the store to use fsync or fdatasync, or measure on a real disk.",
	})
	FaultDisks = define(Kind{
		Code: "fault-disks", Scope: run, Severity: note, Rank: "fsync_ns",
		Template: "the nodes used fault-injection disks, where fsync took {fsync_ns} instead of {native_fsync_ns}",
		Meaning:  "Disk faults need a FUSE filesystem under the nodes' data.",
		Effect:   "Writes are slower than in runs without disk faults.",
		Remedy:   "Compare these runs only with other runs that have disk faults.",
	})
	PairingDeferredWork = define(Kind{
		Code: "deferred-work", Scope: phase, Severity: caution, Rank: "fraction",
		Template: "used {used} of {cores} during the other sides' slices, which may distort the ratio",
		Meaning: "In a paired run, the store used over 5 % of the cores during the other sides' slices, which together lasted at least 1 s. " +
			"Typical causes are garbage collection, compaction and JIT compilation.",
		Effect: "The ratio can be off in either direction: " +
			"the work slows the other sides down, but a store that is still busy with it is often slow in its own slices too.",
		Remedy: "Warm up for longer, or confirm the difference between the sides with unpaired runs.",
	})
	PairingShortSlices = define(Kind{
		Code: "short-slices", Scope: phase, Severity: caution, Rank: "latency_ns",
		Template: "a mean latency of {latency_ns} is too long for time slices of {slice_ns}, so throughput is understated",
		Meaning:  "In a paired run, a slice lasted less than 10 times the mean latency.",
		Effect:   "Threads are idle at the end of each slice, so throughput is too low.",
		Remedy:   "Use fewer threads, or run unpaired.",
	})
)
