package warning

// Warnings about emulated networks and disks.
var (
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
		Prominence: NotAsAsked,
		Template:   "a sync took {fsync_ns} on average instead of the requested {requested_ns}; the real disk needed {native_fsync_ns}",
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
		Prominence: NotAsAsked,
		Template:   "the nodes used asynchronous I/O or synchronous files whose syncs the emulated disk cannot delay",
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
)
