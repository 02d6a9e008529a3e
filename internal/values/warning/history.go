package warning

// Warnings about how a run was executed, imported or archived.
var (
	PluginChanged = define(Kind{
		Code: "plugin-changed", Scope: run, Severity: caution,
		Template: "the experiment was resumed with another binary of plugin {plugin} (sha256 {sha256}; earlier runs used {earlier})",
		Meaning:  "The plugin was rebuilt or replaced between runs of one experiment.",
		Effect:   "Differences between repeats may come from the plugin.",
		Remedy:   "Restore the earlier binary, or start a new experiment.",
	})
	MachineChanged = define(Kind{
		Code: "machine-changed", Scope: run, Severity: caution,
		Template: "the experiment was resumed on another machine ({machine}; earlier runs used {earlier})",
		Meaning:  "The CPU model, cores, memory or limits changed between runs of one experiment.",
		Effect:   "Results from the two machines are not comparable, and are shown as separate series.",
		Remedy:   "Start a new experiment.",
	})
	RoundAbandoned = define(Kind{
		Code: "round-abandoned", Scope: run, Severity: invalid,
		Template: "the round was abandoned because run {run} ({detail}) failed",
		Meaning: "Another run of a paired round failed. " +
			"This run was interrupted because it used the same cluster as the failed run, or because no other side was left to compare it with.",
		Effect: "The run is incomplete and is not compared.",
		Remedy: "Fix the failure of the other run, then resume the experiment.",
	})
	HostLost = define(Kind{
		Code: "host-lost", Scope: run, Severity: invalid,
		Template: "the run is void: {detail}",
		Meaning:  "benchctl lost its connection to a host of the run, or the connection stalled for long enough to change a result.",
		Effect:   "The run is archived as interrupted, and says nothing about the store. benchctl reconnects and repeats it up to three times.",
		Remedy:   "If the experiment stopped, resume it when the hosts are reachable. On an unreliable connection, run benchctl on a machine near the hosts.",
	})
	Imported = define(Kind{
		Code: "imported", Scope: run, Severity: note,
		Template: "not measured by benchctl; imported from {source}",
		Meaning:  "Another tool measured these results.",
		Effect:   "Method and machine may differ from benchctl's, and there are no samples.",
		Remedy:   "Measure all stores with one tool before relying on a small difference.",
	})
	ImportedInvalid = define(Kind{
		Code: "imported-invalid", Scope: phase, Severity: invalid,
		Template: "the imported file marks the results as invalid",
		Meaning:  "A row of this phase has 1 in the column `invalid`. If benchctl exported the row, the run's other warnings give the cause.",
		Effect:   "The results were already invalid where they were measured.",
		Remedy:   "Remove the cause, measure again, and import the new results.",
	})
	Published = define(Kind{
		Code: "published", Scope: run, Severity: note,
		Template: "published in {source}",
		Meaning:  "These results were copied from a publication.",
		Effect:   "They come from other hardware, versions and methods.",
		Remedy:   "Use them only as a rough guide.",
	})
	ThreadsAssumed = define(Kind{
		Code: "threads-assumed", Scope: run, Severity: note,
		Template: "the number of threads was not given, so 1 is assumed",
		Meaning:  "The imported file has no thread count.",
		Effect:   "Throughput per thread is wrong if there were more threads.",
		Remedy:   "Add a `threads` column, and import the file again.",
	})
	ThreadsUnknown = define(Kind{
		Code: "threads-unknown", Scope: run, Severity: note,
		Template: "the number of threads is not known",
		Meaning:  "The imported row has an empty thread count, or 0.",
		Effect:   "The run has no throughput per thread, and shares no series with runs whose thread count is known.",
		Remedy:   "Fill in the `threads` column, and import the file again.",
	})
	SamplesCorrupt = define(Kind{
		Code: "samples-corrupt", Scope: run, Severity: invalid,
		Template: "no summaries: {detail}",
		Meaning:  "The summaries of an interrupted run could not be computed, because some of its samples are corrupt.",
		Effect:   "The run has no results.",
		Remedy:   "Check the archive with `benchctl archive verify`, and repeat the run.",
	})
	RecordChanged = define(Kind{
		Code: "record-changed", Scope: run, Severity: caution,
		Template: "this run's row in the table {table} was changed after the run had ended",
		Meaning: "Several runs share the archive's row for their machine, workload or experiment. " +
			"`benchctl archive verify --repair` found that such a row no longer matches this run's checksum.",
		Effect: "The measurements are intact, but their machine, workload or experiment may be described wrongly.",
		Remedy: "Compare with a backup of the archive.",
	})
	RunCorrupt = define(Kind{
		Code: "run-corrupt", Scope: run, Severity: caution,
		Template: "[{archive}: ]run {run} is corrupt and was skipped",
		Meaning:  "A selected run could not be read from the archive.",
		Effect:   "The results are based on fewer repeats.",
		Remedy:   "Check the archive with `benchctl archive verify`.",
	})
)
