package warning

// Warnings about injected faults and the recovery from them.
var (
	FaultSkipped = define(Kind{
		Code: "fault-skipped", Scope: phase, Severity: caution, Rank: "times",
		Prominence: NotAsAsked,
		Template:   "{fault} was skipped[ {times} times]: {reason}",
		Meaning:    "A planned fault could not be injected at its time.",
		Effect:     "The phase had fewer faults than planned.",
		Remedy:     "Space the faults further apart, or lengthen the phase.",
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
		Prominence: NotAsAsked,
		Template:   "{fault} was still active when the phase ended, and was undone early",
		Meaning:    "The phase ended before the fault's duration was over.",
		Effect:     "The fault was shorter than planned, and the recovery was not measured.",
		Remedy:     "Lengthen the phase, or inject the fault earlier.",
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
)

// Warnings that are computed when runs are compared. They are not archived.
var (
	OutageUnended = define(Kind{
		Code: "outage-unended", Scope: phase, Severity: caution,
		Template: "after {fault}, no write was acknowledged before the phase ended or the next fault began ({times} of {faults})[, the worst of {cases} cases]",
		Meaning:  "The store was still unavailable when the observation ended.",
		Effect: "The length of the outage is unknown, so it counts as longer than any other. " +
			"If the median of the outages is such an outage, no median is shown.",
		Remedy: "Lengthen the phase, or space the faults further apart.",
	})
	DidNotFailOver = define(Kind{
		Code: "did-not-fail-over", Scope: phase, Severity: caution,
		Prominence: Stated,
		Template:   "no failover: writes did not resume for as long as {fault} was held ({times} of {faults})[, the worst of {cases} cases]",
		Meaning: "benchctl held the fault until its limit, and no write was acknowledged. " +
			"A single node cannot fail over, and some stores never do by themselves.",
		Effect: "The fault has no outage, recovery time or unserved operations, because those would only show how long benchctl waited.",
		Remedy: "If the store should fail over but needs longer, raise the limit with a fault duration such as `failover:2m`.",
	})
	NotRecovered = define(Kind{
		Code: "not-recovered", Scope: phase, Severity: caution,
		Template: "after {fault}, throughput had not recovered before the phase ended or the next fault began ({times} of {faults})[, " +
			"the worst of {cases} cases]",
		Meaning: "Writes succeeded again, but throughput had not returned to its earlier level when the observation ended.",
		Effect:  "The recovery time of those faults is unknown.",
		Remedy:  "Lengthen the phase, or space the faults further apart.",
	})
	NoFailover = define(Kind{
		Code: "no-failover", Scope: phase, Severity: caution,
		Prominence: Essential,
		Template: "these outages do not prove a failover, " +
			"because the leader was back before writes resumed[ (keep it down with `{flags}`)]: {outages}",
		Meaning: "No write was acknowledged while the leader was down.",
		Effect:  "The outage reflects the length of the fault. A failover takes longer, or never happens.",
		Remedy:  "Lengthen the fault and its phase. The warning names the parameters, if the workload has them.",
	})
	OutageIsTimeout = define(Kind{
		Code: "outage-is-timeout", Scope: phase, Severity: caution,
		Prominence: Stated,
		Template:   "these outages measure the operation timeout, not the store's recovery: {outages}",
		Meaning: "An outage is the longest time after a fault in which no write was acknowledged. " +
			"Here, operations timed out, and the outage lasted about one or two operation timeouts. " +
			"The timeout of a lock, an election or a barrier is 12 operation timeouts.",
		Effect: "The store may have recovered much sooner, while clients were still waiting.",
		Remedy: "Shorten the operation timeout.",
	})
)
