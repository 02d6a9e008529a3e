package warning

// Warnings about nodes and their data directories.
var (
	NodeExited = define(Kind{
		Code: "node-exited", Scope: node, Severity: invalid,
		Template: "{node} exited unexpectedly[ ({detail})][ {at_ns} into the phase]; later results are from the remaining nodes",
		Meaning:  "A server process ended during the run, and no injected fault explains it. If no phase is named, it ended before the load began.",
		Effect: "The results describe a smaller cluster than planned. " +
			"Comparisons omit the run unless the selection has the term `lost:1..` (one or more lost nodes).",
		Remedy: "Read the node's log in `benchctl show RUN`.",
	})
	NodeOutOfMemory = define(Kind{
		Code: "node-out-of-memory", Scope: run, Severity: invalid,
		Template: "a node ran out of memory at its limit of {limit}",
		Meaning:  "The kernel killed a node's process, or a node thrashed at its start or in a failed run: it reread ten times its limit from evicted files.",
		Effect:   "The run fails, and no gate or target passes, even after a repeat. The experiment goes on with its next run.",
		Remedy:   "Give the nodes more memory, or lower the store's own use of it, such as its heap.",
	})
	QuotasExceedCores = define(Kind{
		Code: "quotas-exceed-cores", Scope: run, Severity: caution, Prominence: Essential, Rank: "quotas",
		Template: "the load and the nodes' CPU quotas ({quotas} cores together) do not fit on {cores}, so the nodes share them",
		Meaning:  "The machine has fewer cores than the quotas of all nodes and the CPU usage of the load generator together.",
		Effect:   "A node may have had less CPU time than its quota, so cluster sizes are compared as on shared cores.",
		Remedy:   "Lower the quota, or use a machine with more cores.",
	})
	DataDirFull = define(Kind{
		Code: "data-dir-full", Scope: run, Severity: invalid,
		Template: "the {part} directory filled up: {detail}",
		Meaning:  "The file system of the nodes' data or logs had no space or inodes left, or had few left in a run in which a node or a request failed.",
		Effect:   "The run fails, and counts neither for nor against the store. A resumed experiment repeats it.",
		Remedy:   "Free some space or choose another directory, and resume the experiment.",
	})
	DataDirUnknown = define(Kind{
		Code: "data-dir-unknown", Scope: run, Severity: caution,
		Template: "a full {part} directory cannot be ruled out as the cause of the failures: {detail}",
		Meaning:  "A node or a request failed, and the free space of the nodes' file system could not be read.",
		Effect:   "The failures count against the store, although their cause may be the host.",
		Remedy:   "Check the free space on the host, and use an agent of this release.",
	})
	DataInMemory = define(Kind{
		Code: "data-in-memory", Scope: run, Severity: caution,
		Template: "the nodes' [{part} ]data is on a {filesystem} ({directory}[ on {host}]), where fsync costs nothing",
		Meaning:  "The directory that holds the write-ahead logs is on an in-memory filesystem.",
		Effect:   "Durable writes are faster than on any disk, which favours stores that fsync often.",
		Remedy:   "Put that directory on the kind of disk that production uses.",
	})
	OnlyLogOnDisk = define(Kind{
		Code: "only-log-on-disk", Scope: run, Severity: caution, Prominence: NotAsAsked,
		Template: "only the log is on a disk: the nodes' other data is on a {filesystem}[ on {host}], and would not survive a power loss",
		Meaning:  "The log directory is on a disk, but the data directory is on an in-memory filesystem.",
		Effect:   "Writes wait for a real fsync of the log, but snapshots and database commits cost less than on any disk.",
		Remedy:   "Put the data directory on the kind of disk that production uses.",
	})
	LogOnDataDisk = define(Kind{
		Code: "log-on-data-disk", Scope: run, Severity: caution, Prominence: NotAsAsked,
		Template: "the log directory {directory} is on the same disk as the data ({mount}[ on {host}])",
		Meaning:  "The log directory and the data directory are on the same filesystem. Two partitions of one device are not detected.",
		Effect:   "The results do not show the effect of a separate disk for the log.",
		Remedy:   "Choose a log directory on another device.",
	})
	NodeUnresponsive = define(Kind{
		Code: "node-unresponsive", Scope: node, Severity: invalid,
		Template: "{node} did not respond after the load; results may be from the remaining nodes only",
		Meaning:  "A node failed its health check after the load. The time of its failure is unknown.",
		Effect: "The results may describe a smaller cluster than planned. " +
			"Comparisons omit the run unless the selection has the term `lost:1..` (one or more lost nodes).",
		Remedy: "Read the node's log in `benchctl show RUN`.",
	})
	NodeRestarted = define(Kind{
		Code: "node-restarted", Scope: node, Severity: caution,
		Template: "{node} had to be restarted: {detail}",
		Meaning:  "A node did not become ready on its own after a disk fault was undone, so benchctl restarted it.",
		Effect:   "Recovery times include the wait and the restart.",
		Remedy:   "Read the node's log and the events in `benchctl show RUN`.",
	})
	ClusterReplaced = define(Kind{
		Code: "cluster-replaced", Scope: run, Severity: note,
		Template: "the reused cluster had lost {detail}, so a new one was deployed",
		Meaning:  "benchctl had kept a cluster from an earlier run, but some of its nodes had failed before this run began.",
		Effect:   "This run started on a fresh cluster, unlike the other repeats.",
		Remedy:   "Read the lost node's log in `benchctl show RUN`.",
	})
	ProfileIncomplete = define(Kind{
		Code: "profile-incomplete", Scope: node, Severity: note,
		Template: "the {kind} profile of {node} is incomplete or missing: {detail}",
		Meaning:  "A node did not deliver a profile of the whole phase, for example because it was killed.",
		Effect:   "The profiles of the phase omit some of that node's work. Other results are not affected.",
		Remedy:   "Profile a phase that has no faults and lasts several seconds.",
	})
)
