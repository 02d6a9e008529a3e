package warning

// Warnings about an experiment's settings, and about paired and resumed experiments.
var (
	SettingOverridden = define(Kind{
		Code: "setting-overridden", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "{setting} does not take effect: {reason}",
		Meaning:    "Another setting overrides this one or turns its feature off, or no server reads it.",
		Effect:     "The run is labelled with a value that the servers did not use. A sweep of the setting compares equal servers.",
		Remedy:     "Omit the setting, or the one that overrides it.",
	})
	SettingReachesOutside = define(Kind{
		Code: "setting-reaches-outside", Scope: run, Severity: note,
		Template: "{setting} {reason}",
		Meaning:  "A setting names a file outside the node's directory, or makes the servers send traces elsewhere.",
		Effect:   "Nodes and runs may affect each other through the file, and data may outlast the run or leave the machine.",
		Remedy:   "Give a relative path, which stays in the node's directory, or omit the setting.",
	})
	PairingDeferredWork = define(Kind{
		Code: "deferred-work", Scope: phase, Severity: caution, Rank: "fraction",
		Predicate: true,
		Template:  "used {used} of {cores} during the other sides' slices, which may distort the ratio",
		Meaning: "In a paired run, the store used over 5 % of the cores during the other sides' slices, which together lasted at least 1 s. " +
			"Typical causes are garbage collection, compaction and JIT compilation.",
		Effect: "The ratio can be off in either direction: " +
			"the work slows the other sides down, but a store that is still busy with it is often slow in its own slices too.",
		Remedy: "Warm up for longer, or confirm the difference between the sides with unpaired runs.",
	})
	PairingShortSlices = define(Kind{
		Code: "short-slices", Scope: phase, Severity: caution, Rank: "latency_ns",
		Template: "a mean latency of {latency_ns} is too long for time slices of {slice_ns}, which distorts throughput",
		Meaning:  "In a paired run, a slice lasted less than 10 times the mean latency.",
		Effect:   "Throughput can be off in either direction: threads are idle at the end of each slice, but find no queue at its start.",
		Remedy:   "Use fewer threads, or run unpaired.",
	})
	RoundAbandoned = define(Kind{
		Code: "round-abandoned", Scope: run, Severity: invalid,
		Template: "the round was abandoned because run {run} ({detail}) failed",
		Meaning: "Another run of a paired round failed. " +
			"This run was interrupted because it used the same cluster as the failed run, or because no other side was left to compare it with.",
		Effect: "The run is incomplete and is not compared.",
		Remedy: "Fix the failure of the other run, then resume the experiment.",
	})
	PluginChanged = define(Kind{
		Code: "plugin-changed", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "the experiment was resumed with another binary of plugin {plugin} (sha256 {sha256}; earlier runs used {earlier})",
		Meaning:    "The plugin was rebuilt or replaced between runs of one experiment.",
		Effect:     "Differences between repeats may come from the plugin.",
		Remedy:     "Restore the earlier binary, or start a new experiment.",
	})
	MachineChanged = define(Kind{
		Code: "machine-changed", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "the experiment was resumed on another machine ({machine}; earlier runs used {earlier})",
		Meaning:    "The CPU model, cores, memory or limits changed between runs of one experiment.",
		Effect:     "Results from the two machines are not comparable, and are shown as separate series.",
		Remedy:     "Start a new experiment.",
	})
)
