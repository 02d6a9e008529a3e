package warning

// Warnings about nodes and injected faults.
var (
	NodeExited = define(Kind{
		Code: "node-exited", Scope: node, Severity: invalid,
		Template: "{node} exited unexpectedly[ ({detail})][ {at_ns} into the phase]; later results are from the remaining nodes",
		Meaning:  "A server process ended during the run, and no injected fault explains it. If no phase is named, it ended before the load began.",
		Effect: "The results describe a smaller cluster than planned. " +
			"Comparisons omit the run unless the selection has the term `lost:1..` (one or more lost nodes).",
		Remedy: "Read the node's log in `benchctl show RUN`.",
	})
	DataDirFull = define(Kind{
		Code: "data-dir-full", Scope: run, Severity: invalid,
		Template: "the data directory filled up: {detail}",
		Meaning:  "The file system of the nodes' data had no space or inodes left, or had few left in a run in which a node or a request failed.",
		Effect:   "The run fails, and counts neither for nor against the store. A resumed experiment repeats it.",
		Remedy:   "Free some space or choose another data directory, and resume the experiment.",
	})
	DataDirUnknown = define(Kind{
		Code: "data-dir-unknown", Scope: run, Severity: caution,
		Template: "a full data directory cannot be ruled out as the cause of the failures: {detail}",
		Meaning:  "A node or a request failed, and the free space of the nodes' file system could not be read.",
		Effect:   "The failures count against the store, although their cause may be the host.",
		Remedy:   "Check the free space on the host, and use an agent of this release.",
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
	StepStopped = define(Kind{
		Code: "step-stopped", Scope: run, Severity: note,
		Template: "the step was stopped: {detail}",
		Meaning: "A capacity search raises a workload parameter in steps, with a run for each step. It lacked the time, " +
			"memory or disk space for this step, or an existing cluster lacked the storage or connections. The run is archived as interrupted.",
		Effect: "The step says nothing about the store, and no larger step runs.",
		Remedy: "Resume the experiment, which starts a new time budget and checks these resources again.",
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
	FaultSkipped = define(Kind{
		Code: "fault-skipped", Scope: phase, Severity: caution, Rank: "times",
		Template: "{fault} was skipped[ {times} times]: {reason}",
		Meaning:  "A planned fault could not be injected at its time.",
		Effect:   "The phase had fewer faults than planned.",
		Remedy:   "Space the faults further apart, or lengthen the phase.",
	})
	FaultFailed = define(Kind{
		Code: "fault-failed", Scope: phase, Severity: invalid,
		Template: "{fault} failed: {detail}",
		Meaning:  "Injecting a fault returned an error, or a process of its node could not be stopped or ended.",
		Effect:   "The fault did not happen, or hit only some of its targets, so the phase does not show its impact.",
		Remedy:   "Fix the cause of the error, and repeat the run.",
	})
	FaultNodesLost = define(Kind{
		Code: "fault-nodes-lost", Scope: phase, Severity: invalid,
		Template: "some nodes did not come back after {fault}; later results are from the remaining nodes: {detail}",
		Meaning:  "Undoing a fault failed, or a node did not become ready again in time.",
		Effect:   "The rest of the run describes a smaller cluster than planned.",
		Remedy:   "Read the node's log in `benchctl show RUN`. Give a slow node more time to become ready.",
	})
	FaultCutShort = define(Kind{
		Code: "fault-cut-short", Scope: phase, Severity: caution,
		Template: "{fault} was still active when the phase ended, and was undone early",
		Meaning:  "The phase ended before the fault's duration was over.",
		Effect:   "The fault was shorter than planned, and the recovery was not measured.",
		Remedy:   "Lengthen the phase, or inject the fault earlier.",
	})
	RecoveryUnmeasured = define(Kind{
		Code: "recovery-unmeasured", Scope: phase, Severity: note,
		Template: "the restart or catch-up after {fault} was not timed: {reason}",
		Meaning: "The workload's field `until-recovered` makes a phase wait until the cluster has recovered from a fault. " +
			"benchctl could not observe the end of the recovery, and waited only until the nodes were ready.",
		Effect: "The metric `restart` or `catch-up` has no value for this fault, so a target on that metric is not judged.",
		Remedy: "Implement `WriteAwaiter` and `CatchUpAwaiter` in the driver, or remove the target.",
	})
	LibraryUnmeasured = define(Kind{
		Code: "library-unmeasured", Scope: phase, Severity: note,
		Template: "the clients of the store's own library were not measured: {detail}",
		Meaning:  "A sizing experiment adds clients of the store's own library to each failover. They failed before the fault, or sent no report.",
		Effect:   "The failover has only the results of benchctl's own clients, which may recover sooner.",
		Remedy:   "Remove the cause that the message names, and repeat the experiment.",
	})
	FaultLateRecovery = define(Kind{
		Code: "fault-late-recovery", Scope: phase, Severity: caution,
		Template: "the nodes hit by {fault} did not become ready again until after the phase had ended",
		Meaning:  "The fault was undone in time, but its nodes were still starting when the phase ended.",
		Effect:   "The effect of the nodes rejoining was not measured.",
		Remedy:   "Lengthen the phase, or inject the fault earlier.",
	})
	DiskSyncFailed = define(Kind{
		Code: "disk-sync-failed", Scope: phase, Severity: caution,
		Template: "the disks could not be synced before the faults: {detail}",
		Meaning:  "benchctl flushes the nodes' disks before a phase with disk faults, and that failed.",
		Effect:   "A power loss may also have dropped data that was written before the phase.",
		Remedy:   "Fix the cause of the error, and repeat the run.",
	})
	DurabilityContradicted = define(Kind{
		Code: "durability-contradicted", Scope: run, Severity: caution,
		Template: "the setup declares fsync, but the servers report {fsyncs} for at least {writes} in a row, so its durability is not known",
		Meaning: "The servers' metrics show too few fsyncs for the writes that one thread made. " +
			"The thread waited for each acknowledgement before its next write, so these writes could not share an fsync. " +
			"A setting that the driver cannot see may have turned fsync off.",
		Effect: "Writes may be faster than durable ones. Comparisons treat the run's durability as unknown, so they call neither side better.",
		Remedy: "Check the server's binary, flags and configuration. To measure without fsync, use the driver's option for that.",
	})
	ReplicationContradicted = define(Kind{
		Code: "replication-contradicted", Scope: run, Severity: caution,
		Template: "the setup declares that {required} hold each write, but {detail} received none of at least {writes}, so its replication is not known",
		Meaning:  "The servers' metrics show that too few nodes logged or applied the acknowledged writes. The nodes may not form one cluster.",
		Effect:   "Writes may be faster than replicated ones. Comparisons treat the run's replication guarantee as unknown, so they call neither side better.",
		Remedy:   "Check the servers' binary, flags and cluster membership.",
	})
	ActionContradicted = define(Kind{
		Code: "action-contradicted", Scope: phase, Severity: invalid,
		Template: "{action} was acknowledged, but the server metric {metric} shows none[ on {detail}]",
		Meaning: "benchctl requested a compaction, defragmentation, snapshot or leader transfer. " +
			"The store reported success, but the servers' own metrics did not count the action.",
		Effect: "The action did not happen, so the phase does not show its impact.",
		Remedy: "Check that the endpoints are the servers themselves, and that they support the action.",
	})
	EffectOmitted = define(Kind{
		Code: "effect-omitted", Scope: run, Severity: caution,
		Template: "the workload runs without {effect}, which needs your consent because {detail}",
		Meaning:  "The workload includes background activity, such as compaction, that other clients of an existing cluster would notice.",
		Effect:   "The results lack the cost of the omitted background activity, so they form a separate series.",
		Remedy:   "Use a cluster that holds no other data, or give your consent with a flag such as `--allow compaction`.",
	})
	ClusterSizeUnknown = define(Kind{
		Code: "cluster-size-unknown", Scope: run, Severity: note,
		Template: "the cluster did not report its members[ ({detail})], so its size is assumed from {endpoints}",
		Meaning:  "The driver could not ask an existing cluster for its members.",
		Effect:   "The node count is wrong if an endpoint is a proxy, or a member has no endpoint.",
		Remedy:   "Give one endpoint for each member, or grant only benchctl's user read access to the list of members.",
	})
	MembersWithoutEndpoint = define(Kind{
		Code: "members-without-endpoint", Scope: run, Severity: note,
		Template: "the cluster has {members} but only {endpoints}, so server metrics and the storage guard may cover only some members",
		Meaning:  "An endpoint is a proxy or a load balancer, or some members have no endpoint.",
		Effect: "The load may be spread unevenly. Behind a load balancer, successive readings of server metrics may come from different members. " +
			"The storage guard, which stops a run before it fills the cluster, may miss a member that is nearly full.",
		Remedy: "Give one endpoint for each member.",
	})
	StorageBudget = define(Kind{
		Code: "storage-budget", Scope: run, Severity: note,
		Template: "{detail}",
		Meaning: "An existing cluster has no storage limit, its limit or usage could not be read, " +
			"or the memory for its limit may not exist, so benchctl writes no more than a fixed number of bytes, its budget.",
		Effect: "Phases are shortened to fit the budget, and a plan that cannot fit is rejected. " +
			"A cluster with less free space than the budget can still fill up.",
		Remedy: "State the store's own limit with `--storage-limit NAME=SIZE`. benchctl prints the name, and how to look up the size.",
	})
	StorageAssumedFree = define(Kind{
		Code: "storage-assumed-free", Scope: run, Severity: note,
		Template: "the cluster's usage is unknown, so benchctl may write the whole limit of {limit_bytes} that you gave: " +
			"that much must be free, or the servers may fail",
		Meaning: "`--storage-limit` was given without a name, and benchctl cannot subtract the data that the cluster already holds.",
		Effect:  "None on the results. The run can fill the cluster.",
		Remedy:  "State the limit and its usage by name, with `--storage-limit NAME=SIZE,used-NAME=SIZE`.",
	})
	PhaseShortened = define(Kind{
		Code: "phase-shortened", Scope: phase, Severity: caution, Rank: "omitted_ns",
		Template: "the run was shortened to save the cluster's storage: {operations} in {duration_ns} instead of {planned_ns}",
		Meaning:  "benchctl limits how much it writes to an existing cluster, and the phase ended early because it had used its share.",
		Effect:   "The results are less precise than planned, and may miss periodic work such as snapshots. Only repeats show how much the results vary.",
		Remedy:   "Use smaller values. If a budget applies, raise it with `--storage-limit NAME=SIZE`.",
	})
	TLSUnverified = define(Kind{
		Code: "tls-unverified", Scope: run, Severity: note,
		Template: "the servers' certificates are not verified (tls-skip-verify), so an impostor could read the credentials",
		Meaning:  "The option `tls-skip-verify` accepts any certificate.",
		Effect:   "None on the results, if the endpoints are the intended servers.",
		Remedy:   "Set `tls-ca`, and `tls-server-name` if the certificates have another name.",
	})
	StoragePollsFailed = define(Kind{
		Code: "storage-polls-failed", Scope: run, Severity: note,
		Template: "reading the cluster's storage usage failed {times} ({detail})",
		Meaning:  "An existing cluster did not always report its storage usage during the run.",
		Effect:   "Meanwhile the run could use only the space that was free at the last reading, and growth from other clients went unnoticed.",
		Remedy:   "Check the cluster's health and the user's permissions.",
	})
	KeysLeft = define(Kind{
		Code: "keys-left", Scope: run, Severity: note,
		Template: "the run's keys are still in the cluster under {prefix} ({detail})",
		Meaning:  "benchctl could not remove its keys from an external cluster.",
		Effect:   "None on this run. The keys use space and may slow later runs.",
		Remedy:   "Remove them with `benchctl clean`.",
	})
	ResourcesLeft = define(Kind{
		Code: "resources-left", Scope: run, Severity: note,
		Template: "the run's keys were removed, but {detail}",
		Meaning:  "The driver could not remove something else that it had created in an external cluster.",
		Effect:   "None on this run.",
		Remedy:   "Use the store's own client to remove the objects named in the message.",
	})
)
