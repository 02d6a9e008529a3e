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
	MachineSaturated = define(Kind{
		Code: "machine-saturated", Scope: run, Severity: caution, Rank: "fraction",
		Template: "the load generator and the nodes together used {fraction} of {cores}, so CPU limited throughput",
		Meaning:  "The run used over 95 % of the available cores, on average over the measured phases. In a paired run, only its own slices count.",
		Effect:   "Throughput reflects the CPU cost of client and servers together. A store with an expensive client is at a disadvantage.",
		Remedy:   "Use a larger machine, or put the nodes on other hosts.",
	})
	DiskReads = define(Kind{
		Code: "disk-reads", Scope: run, Severity: note, Rank: "bytes",
		Template: "the nodes read {bytes} from disk during the measurement, so some of their data was not in the page cache",
		Meaning: "The nodes read over 8 MiB from storage while they were measured. " +
			"Memory was short, the kernel had reclaimed idle pages, or a node restarted.",
		Effect: "Requests that wait for these reads can dominate the tail latency of the run.",
		Remedy: "Unless production reads from disk too, use a machine with more memory and without proactive memory reclaim.",
	})
	HostLost = define(Kind{
		Code: "host-lost", Scope: run, Severity: invalid,
		Template: "the run is void: {detail}",
		Meaning:  "benchctl lost its connection to a host of the run, or the connection stalled for long enough to change a result.",
		Effect:   "The run is archived as interrupted, and says nothing about the store. benchctl reconnects and repeats it up to three times.",
		Remedy:   "If the experiment stopped, resume it when the hosts are reachable. On an unreliable connection, run benchctl on a machine near the hosts.",
	})
	MixedVersions = define(Kind{
		Code: "mixed-versions", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "the node hosts have different versions: {detail}",
		Meaning:    "The server, or a runtime such as Java, differs between the hosts of one cluster.",
		Effect:     "The results describe none of the versions, and may depend on which node leads.",
		Remedy:     "Install the same version on every node host.",
	})
)
