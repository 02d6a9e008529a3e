package warning

// ReadsStale gives the counts behind the metrics of stale reads.
var ReadsStale = define(Kind{
	Code: "reads-stale", Scope: phase, Severity: note, Rank: "age_ns",
	Template: "{stale} of {checked} returned an overwritten value[, up to {age_ns} after the overwrite][; {backward} went backwards]",
	Meaning:  "These reads began after a newer write had been acknowledged. A read went backwards if its thread had already read a newer value.",
	Effect:   "Only linearizable reads rule this out. The metrics are `stale-reads`, `staleness`, `staleness-max` and `backward-reads`.",
	Remedy:   "Use linearizable reads if the application needs current values.",
})
