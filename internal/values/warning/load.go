package warning

// Warnings about the load of a run.
var (
	GeneratorStalled = define(Kind{
		Code: "generator-stalled", Scope: phase, Severity: caution, Grade: Grade{By: "fraction", Invalid: 0.25}, Rank: "duration_ns",
		Template: "the load generator stalled for {duration_ns} at t={at_ns}[, the longest of {stalls} stalls] (suspended or starved of CPU)",
		Meaning: "In a stall, no operation finishes and the load generator's own timers do not fire for at least 50 ms. " +
			"One stall lasted 1 s or more, or all stalls together took at least 200 ms and at least 1 % of a measured phase. " +
			"`t` is the start of the longest stall, counted from the start of the run. `fraction` is the part of the phase that all stalls took.",
		Effect: "Nothing was measured in that time. The measured throughput is too low, and the latency of the operations in flight includes the stall.",
		Remedy: "Find out why the process was suspended (swapping, a paused VM, a CPU limit), and repeat the run.",
	})
	StoreStalled = define(Kind{
		Code: "store-stalled", Scope: phase, Severity: caution, Rank: "duration_ns",
		Template: "no operation finished for {duration_ns} at t={at_ns}[, the longest of {stalls} stalls]: the store or the network stalled",
		Meaning: "Operations were in flight or due, but none finished for at least 1 s, or for 10 times the median latency if that is longer. " +
			"`t` is the start of the longest stall, counted from the start of the run. Phases with injected faults are not checked.",
		Effect: "The stall is real and is part of the result. It lowers throughput and sets the maximum latency.",
		Remedy: "Look for an election, a snapshot or a slow disk in the run's timeline and events.",
	})
	EncoderBacklog = define(Kind{
		Code: "encoder-backlog", Scope: run, Severity: note, Grade: Grade{By: "fraction", Caution: 0.01, Invalid: 0.25}, Rank: "fraction",
		Template: "threads waited {waited_ns} in total ({fraction} of their time) for samples to be encoded, so throughput is understated",
		Meaning:  "The machine was too busy to encode samples as fast as they were produced, for over 0.1 % of the threads' time.",
		Effect:   "The measured throughput is too low by about that fraction. No sample is lost.",
		Remedy:   "Give the load generator more CPU.",
	})
	PhaseOverrun = define(Kind{
		Code: "phase-overrun", Scope: phase, Severity: caution, Rank: "overrun_ns",
		Template: "the phase took {duration_ns} instead of {planned_ns}, because operations were slow to finish",
		Meaning:  "A timed phase exceeded its planned duration by more than 25 % and by at least 1 s.",
		Effect:   "Throughput is computed over the whole time, so it is lower than the throughput during the planned duration.",
		Remedy:   "Look for a stall, shorten the operation timeout, or lengthen the phase.",
	})
	RateNotReached = define(Kind{
		Code: "rate-not-reached", Scope: phase, Severity: note, Grade: Grade{By: "fraction", Caution: 0.01}, Rank: "fraction",
		Template: "the threads did not keep up with the rate: {unstarted} of {arrivals} had not started when the phase ended",
		Meaning: "In an open loop, operations became due faster than the threads could execute them. " +
			"`fraction` is the part of the due operations that never started.",
		Effect: "Latency is measured from the intended start, so it includes queueing and grows with the length of the phase.",
		Remedy: "Lower the rate, or add threads if the store is not saturated.",
	})
	WarmUpNotSteady = define(Kind{
		Code: "warmup-not-steady", Scope: run, Severity: caution,
		Template: "the warm-up was not steady {detail}",
		Meaning:  "An automatic warm-up ended before performance had settled.",
		Effect:   "A store that is still warming up, such as one on a JVM, looks slower than it is.",
		Remedy:   "Raise the maximum time of the warm-up.",
	})
	ColdStore = define(Kind{
		Code: "cold-store", Scope: run, Severity: caution,
		Template: "{product} was measured cold: it needs a warm-up of {duration_ns} and {operations}",
		Meaning:  "A comparison or a sizing measured newly started JIT-compiled servers, such as ZooKeeper's, with less warm-up than their driver asks for.",
		Effect:   "The store looks slower than it is.",
		Remedy:   "Use an automatic warm-up with the same operations as the measurement.",
	})
	ThroughputRising = define(Kind{
		Code: "throughput-rising", Scope: phase, Severity: caution,
		Template: "throughput had not reached steady state: it rose during the measurement; warm up for longer",
		Meaning: "In a closed-loop phase of at least 2 s, throughput rose and then settled more than 5 % above its average for the whole phase. " +
			"In a paired run, a rise does not count if other clusters share it after a successful automatic warm-up, because the machine then became faster.",
		Effect: "Throughput is below its steady-state value.",
		Remedy: "Lengthen the warm-up.",
	})
	FixedWarmUp = define(Kind{
		Code: "fixed-warmup", Scope: run, Severity: note,
		Template: "plugin {plugin} cannot detect steady state, so it warmed up for a fixed {duration_ns}",
		Meaning:  "The plugin was built with an SDK that has no automatic warm-up.",
		Effect:   "A store that needs a longer warm-up looks slower than it is.",
		Remedy:   "Rebuild the plugin with the current SDK, or set a longer fixed warm-up.",
	})
	PerThreadArrivals = define(Kind{
		Code: "per-thread-arrivals", Scope: run, Severity: caution,
		Template: "plugin {plugin} gives each thread its own arrivals and session, so latency includes waiting for a busy thread",
		Meaning:  "The workload has `threads: auto` or `clients`, and the plugin was built with an SDK that predates these fields.",
		Effect: "Tail latency is too high, and the store has more sessions than the workload has clients. " +
			"A missed latency target is not judged if the service time meets it.",
		Remedy: "Rebuild the plugin with the current SDK.",
	})
	WarmUpFailed = define(Kind{
		Code: "warmup-failed", Scope: phase, Severity: caution, Rank: "failed",
		Template: "no operation succeeded[: {failed} failed, the first with {detail}]",
		Meaning:  "A warm-up phase executed no operation successfully.",
		Effect:   "The store was measured without a warm-up, and keys that the phase should have created are missing.",
		Remedy:   "Fix the cause of the error.",
	})
	CompactionFailed = define(Kind{
		Code: "compaction-failed", Scope: phase, Severity: caution, Rank: "times",
		Template: "scheduled compaction failed {times}, first with: {detail}",
		Meaning:  "The store rejected or did not answer a compaction that the workload's field `compact-every` had scheduled.",
		Effect:   "The results may lack the cost of compaction, and the store kept more history than planned.",
		Remedy:   "Fix the cause of the error, such as a missing permission or a short timeout.",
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
	FillIncomplete = define(Kind{
		Code: "fill-incomplete", Scope: phase, Severity: caution, Rank: "missing",
		Template: "{missing} of {keys} shared keys could not be created, so operations on them may find nothing",
		Meaning: "A fill phase, which creates the keys that all threads share, failed to create some of them. " +
			"Verification does not report these keys as lost.",
		Effect: "Later operations on those keys may fail, or be cheaper than intended. " +
			"The run's absolute targets are reported as not judged, so they cannot pass.",
		Remedy: "Check the phase's errors in `benchctl show RUN`.",
	})
	PhaseOmitted = define(Kind{
		Code: "phase-omitted", Scope: phase, Severity: note,
		Template: "omitted, because {reason}",
		Meaning:  "The workload marks the phase as `optional`, and the phase's faults cannot be injected into this store or setup.",
		Effect:   "The run has no results for the phase, and the phase's targets do not apply to it.",
		Remedy:   "To measure the phase, choose a store and a setup that support its faults.",
	})
	TargetNeverMet = define(Kind{
		Code: "target-never-met", Scope: phase, Severity: caution,
		Template: "no rate met the latency target {target}, not even the lowest, {rate} per second",
		Meaning:  "A rate search looks for the highest request rate that meets a latency target. Even the lowest rate that it tried missed the target.",
		Effect:   "The run counts as a rate of 0. Its other results were measured at the lowest rate.",
		Remedy:   "Start the search at a lower rate, or relax the target.",
	})
	TargetMissedAgain = define(Kind{
		Code: "target-not-confirmed", Scope: phase, Severity: caution,
		Template: "the latency target {target} was met during the rate search, but missed when that rate was measured again ({detail})",
		Meaning:  "A rate met the target during the search, but not in the measured phase that followed.",
		Effect:   "The reported rate may not be sustainable.",
		Remedy:   "Lengthen the phase, so that the search tries each rate for longer.",
	})
	SearchFewSamples = define(Kind{
		Code: "search-few-samples", Scope: phase, Severity: caution,
		Template: "some rates had too few operations to estimate {statistic}, so the search used their maximum latency",
		Meaning:  "A rate search tries several request rates against a latency target. At some rates, it had too few samples for the target's percentile.",
		Effect:   "The search was stricter than asked, so the reported rate may be too low.",
		Remedy:   "Lengthen the phase, so that the search tries each rate for longer.",
	})
	IPCLatency = define(Kind{
		Code: "ipc-latency", Scope: operation, Severity: caution,
		Template: "IPC with the driver's process accounts for more than {fraction} of the median latency of {ops}",
		Meaning:  "The driver runs in a separate process from the load generator, so each call needs inter-process communication (IPC).",
		Effect:   "Latency is too high by the IPC overhead, which benchctl prints with the store's guarantees.",
		Remedy:   "Allow for the overhead when comparing with drivers written in Go.",
	})
	IPCThroughput = define(Kind{
		Code: "ipc-throughput", Scope: operation, Severity: caution,
		Template: "throughput is understated: " +
			"between operations, threads wait for IPC with the driver's process for more than {fraction} of the median latency of {ops}",
		Meaning: "The driver runs in a separate process from the load generator, " +
			"and threads wait for inter-process communication (IPC) between their operations.",
		Effect: "The measured throughput is too low. Latency is not affected.",
		Remedy: "Add threads, or compare latency instead.",
	})
	WatchEventsMissed = define(Kind{
		Code: "watch-events-missed", Scope: run, Severity: caution, Rank: "missed",
		Template: "the store reported that watchers missed {missed}",
		Meaning:  "The store told watchers that it had dropped or compacted changes before it could deliver them.",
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
		Template: "sessions lost their connection {times}[, to {detail}]",
		Meaning:  "Clients were disconnected during the run. Each disconnection is also an event of the run.",
		Effect:   "Operations in flight may have failed, and reconnecting adds latency.",
		Remedy:   "Unless a fault was injected, check the named endpoints and the network.",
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
		Template: "the clients were placed by node number and not by role, because {detail}",
		Meaning: "benchctl spreads the clients over the nodes, starting with the leader. " +
			"It did not know the leader in this run, so it started with the first node.",
		Effect: "If the store has a leader, a result with few threads depends on which node won the election.",
		Remedy: "Use a thread count that is a multiple of the number of nodes. For an existing cluster, you can list the leader's endpoint first.",
	})
	EndpointsNotReady = define(Kind{
		Code: "endpoints-not-ready", Scope: run, Severity: caution, Rank: "not_ready",
		Template: "{not_ready} of {endpoints} endpoints were not ready at the start, so the load went to the others: {detail}",
		Meaning:  "Some endpoints of an external cluster failed their check before the load began.",
		Effect:   "The results describe a degraded cluster, or fewer endpoints than intended.",
		Remedy:   "Repair those endpoints, or remove them from the list.",
	})
	ThreadsHung = define(Kind{
		Code: "threads-hung", Scope: run, Severity: caution, Rank: "threads",
		Template: "{threads} ({detail}) did not stop within {grace_ns}; the operations in flight are not counted",
		Meaning:  "Driver calls did not return after they were cancelled.",
		Effect:   "The slowest operations are missing from the latencies, and the stored data was not verified.",
		Remedy:   "Make the driver honour the cancellation of its context.",
	})
	GeneratorsStartSkew = define(Kind{
		Code: "start-skew", Scope: phase, Severity: caution, Rank: "fraction",
		Template: "the load generators started up to {skew_ns} apart ({fraction} of the phase)",
		Meaning:  "The start times of the load generators may differ by more than 1 % of a measured phase, allowing for the uncertainty of their clocks.",
		Effect:   "Throughput is computed over the whole time, so it is slightly too low.",
		Remedy:   "Lengthen the phase, or use hosts with a shorter RTT to benchctl.",
	})
	GeneratorsStopSkew = define(Kind{
		Code: "stop-skew", Scope: phase, Severity: caution, Rank: "fraction",
		Template: "a thread ran out of keys, and the last load generator stopped {skew_ns} later ({fraction} of the phase)",
		Meaning: "The phase had to end because one thread had used up its keys, for example by deleting them all. " +
			"The other load generators kept running for more than 1 % of the phase after that.",
		Effect: "Throughput is computed over the whole time, so it is slightly too low.",
		Remedy: "Create more keys, or use hosts with a shorter RTT to benchctl.",
	})
	WatchClockOffset = define(Kind{
		Code: "watch-clock-offset", Scope: operation, Severity: caution, Grade: Grade{By: "fraction", Invalid: 1}, Rank: "fraction",
		Template: "clock offsets between load generators may distort watch delays by {offset_ns}; the median delay is {median_ns}",
		Meaning: "A watch delay is the time from a write until a watcher receives its event. " +
			"Writer and watcher ran on load generators with different clocks. " +
			"`fraction` is the uncertainty of the clock offset divided by the median delay, and is over 0.1.",
		Effect: "Watch delays may be too high or too low by up to the uncertainty of the clock offset.",
		Remedy: "Use one load generator, or hosts with a shorter RTT to benchctl.",
	})
	Unverified = define(Kind{
		Code: "unverified", Scope: phase, Severity: invalid,
		Template: "the check of {property} could not be made: {detail}",
		Meaning:  "A verification checked nothing although there was something to check, or the store did not return the values that it was asked for.",
		Effect:   "The run fails, because the store may have lost acknowledged writes.",
		Remedy:   "Remove the cause that the message names, and repeat the run.",
	})
	VerificationUndecided = define(Kind{
		Code: "verification-undecided", Scope: phase, Severity: caution,
		Template: "the check of {property} was inconclusive: {detail}",
		Meaning:  "A verification checked only a part of the run, for example because it reached a limit of time or memory.",
		Effect:   "Performance results are still valid, but a violation may have gone unnoticed.",
		Remedy:   "Remove the cause that the message names, and repeat the run.",
	})
)
