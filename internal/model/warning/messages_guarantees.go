package warning

// Warnings about guarantees and their verification.
var (
	DurabilityContradicted = define(Kind{
		Code: "durability-contradicted", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "the setup declares fsync, but the servers report {fsyncs} for at least {writes} in a row, so its durability is not known",
		Meaning: "The servers' metrics show too few fsyncs for the writes that one thread made. " +
			"The thread waited for each acknowledgement before its next write, so these writes could not share an fsync. " +
			"A setting that the driver cannot see may have turned fsync off.",
		Effect: "Writes may be faster than durable ones. Comparisons treat the run's durability as unknown, so they call neither side better.",
		Remedy: "Check the server's binary, flags and configuration. To measure without fsync, use the driver's option for that.",
	})
	ReplicationContradicted = define(Kind{
		Code: "replication-contradicted", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "the setup declares that {required} hold each write, but {detail} received none of at least {writes}, so its replication is not known",
		Meaning:    "The servers' metrics show that too few nodes logged or applied the acknowledged writes. The nodes may not form one cluster.",
		Effect: "Writes may be faster than replicated ones. Comparisons treat the run's replication guarantee " +
			"as unknown, so they call neither side better.",
		Remedy: "Check the servers' binary, flags and cluster membership.",
	})
	SettingIgnored = define(Kind{
		Code: "setting-ignored", Scope: run, Severity: invalid, Retired: true,
		Template: "{setting} did not take effect: the server uses {effective}",
		Meaning:  "A running server reported another value than you gave it. Only runs of 0.14.0 have this warning: later releases fail the run.",
		Effect:   "The run is labelled with your value, but measured the server's.",
		Remedy:   "Choose a value that the server accepts, or raise the system's limit that caps it.",
	})
	SettingWarned = define(Kind{
		Code: "setting-warned", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "a server warns about {setting}: {detail}",
		Meaning:    "A warning in a server's start-up log names one of your settings or variables.",
		Effect:     "The setting may have had no effect.",
		Remedy:     "Follow the server's message.",
	})
	KeysEvicted = define(Kind{
		Code: "keys-evicted", Scope: run, Severity: invalid,
		Template: "the servers evicted keys for lack of memory",
		Meaning:  "The servers reached their memory limit during the run, and deleted keys as their eviction policy allows.",
		Effect:   "The load ran on less data than it wrote. A failed verification is inconclusive, and not a violation.",
		Remedy:   "Raise the limit, such as Redis's maxmemory, or use less data.",
	})
	ActionContradicted = define(Kind{
		Code: "action-contradicted", Scope: phase, Severity: invalid,
		Template: "{action} was acknowledged, but the server metric {metric} shows none[ on {detail}]",
		Meaning: "benchctl requested a compaction, defragmentation, snapshot or leader transfer. " +
			"The store reported success, but the servers' own metrics did not count the action.",
		Effect: "The action did not happen, so the phase does not show its impact.",
		Remedy: "Check that the endpoints are the servers themselves, and that they support the action.",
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
		Prominence: Essential,
		Template:   "the check of {property} was inconclusive: {detail}",
		Meaning:    "A verification checked only a part of the run, for example because it reached a limit of time or memory.",
		Effect:     "Performance results are still valid, but a violation may have gone unnoticed.",
		Remedy:     "Remove the cause that the message names, and repeat the run.",
	})
)
