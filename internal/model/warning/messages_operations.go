package warning

// Warnings about the operations and sessions of a phase.
var (
	StoreStalled = define(Kind{
		Code: "store-stalled", Scope: phase, Severity: caution, Rank: "duration_ns",
		Template: "no operation finished for {duration_ns} at t={at_ns}[, the longest of {stalls} stalls]: the store or the network stalled",
		Meaning: "Operations were in flight or due, but none finished for at least 1 s, or for 10 times the median latency if that is longer. " +
			"`t` is the start of the longest stall, counted from the start of the run. Phases with injected faults are not checked.",
		Effect: "The stall is real and is part of the result. It lowers throughput and sets the maximum latency.",
		Remedy: "Look for an election, a snapshot or a slow disk in the run's timeline and events.",
	})
	PhaseOverrun = define(Kind{
		Code: "phase-overrun", Scope: phase, Severity: caution, Rank: "overrun_ns", Retired: true,
		Prominence: Essential,
		Template:   "the phase took {duration_ns} instead of {planned_ns}, because operations were slow to finish",
		Meaning:    "A timed phase exceeded its planned duration by more than 25 % and by at least 1 s. Only runs before 0.15.0 have this warning.",
		Effect:     "The throughput of every client group covers the whole time, even if only another group was late.",
		Remedy:     "Repeat the run.",
	})
	CompactionFailed = define(Kind{
		Code: "compaction-failed", Scope: phase, Severity: caution, Rank: "times",
		Prominence: NotAsAsked,
		Template:   "scheduled compaction failed {times}, first with: {detail}",
		Meaning:    "The store rejected or did not answer a compaction that the workload's field `compact-every` had scheduled.",
		Effect:     "The results may lack the cost of compaction, and the store kept more history than planned.",
		Remedy:     "Fix the cause of the error, such as a missing permission or a short timeout.",
	})
	CompactionSkipped = define(Kind{
		Code: "compaction-skipped", Scope: phase, Severity: caution, Rank: "times",
		Template: "scheduled compaction discarded nothing {times}",
		Meaning: "The store had too little history, or another client had already compacted it. " +
			"kine always keeps its latest 1,000 revisions, and ignores compaction requests while the kine server's flag `--compact-interval` is set.",
		Effect: "The results lack the cost of those compactions.",
		Remedy: "Write more before the phase, or compact less often.",
	})
	OperationNeverSucceeded = define(Kind{
		Code: "operation-never-succeeded", Scope: operation, Severity: invalid, Rank: "failed",
		Template: "no {ops} operation succeeded: {failed} failed, the first with {detail}",
		Meaning:  "Every operation of one type failed in a phase in which other operations succeeded.",
		Effect:   "That operation has no throughput or latency, and the others ran under a different mix than planned.",
		Remedy:   "Fix the cause of the error, such as a size limit or a missing permission.",
	})
	NotTakenOver = define(Kind{
		Code: "not-taken-over", Scope: operation, Severity: note, Rank: "waiters",
		Template: "in {ops}, {waiters} did not get the lock within {limit_ns}",
		Meaning:  "The store left the lock with a dead holder for three session timeouts and any lock delay, after which benchctl stopped waiting.",
		Effect:   "These takeovers count as timeouts. Their time is unknown, but longer than the limit.",
		Remedy:   "To wait longer, raise the session timeout. If the lock ends with its connection, see the server's TCP keep-alive settings.",
	})
	CleanupFailed = define(Kind{
		Code: "cleanup-failed", Scope: phase, Severity: caution, Rank: "times",
		FollowsFaults: true,
		Template:      "leaving the queue of a lock or an election failed {times}, first with {detail}",
		Meaning:       "A thread could not withdraw after a failed attempt, or could not resign as the leader. This is not counted as a failed operation.",
		Effect:        "Other threads may have waited behind it until a later attempt succeeded.",
		Remedy:        "Unless a fault was injected, fix the cause of the error.",
	})
	FillIncomplete = define(Kind{
		Code: "fill-incomplete", Scope: phase, Severity: caution, Rank: "missing",
		Prominence: NotAsAsked,
		Template:   "{missing} of {keys} shared keys could not be created, so operations on them may find nothing",
		Meaning: "A fill phase, which creates the keys that all threads share, failed to create some of them. " +
			"Verification does not report these keys as lost.",
		Effect: "Later operations on those keys may fail, or be cheaper than intended. " +
			"The run's absolute targets are reported as not judged, so they cannot pass.",
		Remedy: "Check the phase's errors in `benchctl show RUN`.",
	})
	PhaseOmitted = define(Kind{
		Code: "phase-omitted", Scope: phase, Severity: note,
		Prominence: Essential,
		Template:   "omitted, because {reason}",
		Meaning:    "The workload marks the phase as `optional`, and the phase's faults cannot be injected into this store or setup.",
		Effect:     "The run has no results for the phase, and the phase's targets do not apply to it.",
		Remedy:     "To measure the phase, choose a store and a setup that support its faults.",
	})
	WatchEventsMissed = define(Kind{
		Code: "watch-events-missed", Scope: run, Severity: caution, Rank: "missed", Prominence: Essential,
		Template: "the store reported that watchers missed {missed}",
		Meaning:  "The store told watchers that it had merged, dropped or compacted changes before it could deliver them.",
		Effect:   "Watch delays cover only the events that arrived.",
		Remedy:   "Lower the write rate or the number of watchers, or let the store keep more history.",
	})
	SessionsExpired = define(Kind{
		Code: "sessions-expired", Scope: run, Severity: caution, Rank: "times",
		Template: "sessions expired {times} and lost their ephemeral keys",
		Meaning:  "The store ended client sessions during the run.",
		Effect:   "Operations failed until the sessions were replaced, and their locks and ephemeral keys were released.",
		Remedy:   "Unless a fault was injected, look for stalls, or raise the session timeout.",
	})
	ConnectionsLost = define(Kind{
		Code: "connections-lost", Scope: run, Severity: caution, Rank: "times",
		FollowsFaults: true,
		Template:      "sessions lost their connection {times}[, to {detail}]",
		Meaning:       "Clients were disconnected during the run. Each disconnection is also an event of the run.",
		Effect:        "Operations in flight may have failed, and reconnecting adds latency.",
		Remedy:        "Unless a fault was injected, check the named endpoints and the network.",
	})
	SessionsAdded = define(Kind{
		Code: "sessions-added", Scope: run, Severity: note, Rank: "sessions",
		Template: "the driver opened {sessions}, because a session had reached the store's limit of ephemeral keys",
		Meaning:  "The store limits the ephemeral keys of one session, and the workload created more.",
		Effect:   "The store served more sessions than there were threads.",
		Remedy:   "Create fewer ephemeral keys per thread if the number of sessions matters.",
	})
	EventsTruncated = define(Kind{
		Code: "events-truncated", Scope: run, Severity: note, Rank: "events",
		Template: "only the first {kept} of {events} session events were archived",
		Meaning:  "The run had too many session events, such as lost connections and expired sessions, to archive each one.",
		Effect:   "The results are not affected. The counts in other warnings include all events.",
		Remedy:   "See the run's other warnings for the cause.",
	})
	LeaderUnknown = define(Kind{
		Code: "leader-unknown", Scope: run, Severity: note,
		Prominence: NotAsAsked,
		Template:   "the clients were placed by node number and not by role, because {detail}",
		Meaning: "benchctl spreads the clients over the nodes, starting with the leader. " +
			"It did not know the leader in this run, so it started with the first node.",
		Effect: "If the store has a leader, a result with few threads depends on which node won the election.",
		Remedy: "Use a thread count that is a multiple of the number of nodes. For an existing cluster, you can list the leader's endpoint first.",
	})
)

// Warnings that are computed when runs are compared. They are not archived.
var (
	OperationsFailed = define(Kind{
		Code: "operations-failed", Scope: operation, Severity: note, Grade: Grade{By: "fraction", Caution: 0.001, Invalid: 0.5}, Rank: "fraction",
		FollowsFaults: true,
		Prominence:    Essential,
		Template: "{failed} of {total} {ops} operations failed and are excluded from throughput and latency[; " +
			"{most_common} failed with {detail}][ (the worst of {cases} results with failures)]",
		Meaning: "Operations returned errors or timed out. A result is one type of operation in one phase of a series. " +
			"If more than six results have failures, only the worst is shown.",
		Effect: "Latency covers only the successful operations, so it can look better than clients experienced.",
		Remedy: "Unless a fault was injected, fix the cause. `benchctl show RUN` lists all errors.",
	})
)
