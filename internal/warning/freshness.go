package warning

// ReadsStale gives the counts behind the metrics of stale reads.
var ReadsStale = define(Kind{
	Code: "reads-stale", Scope: phase, Severity: note, Rank: "age_ns",
	Template: "{stale} of {checked} returned an overwritten value[, up to {age_ns} after the overwrite][; {backward} went backwards]",
	Meaning:  "These reads began after a newer write had been acknowledged. A read went backwards if its thread had already read a newer value.",
	Effect:   "Only linearizable reads rule this out. The metrics are `stale-reads`, `staleness`, `staleness-max` and `backward-reads`.",
	Remedy:   "Use linearizable reads if the application needs current values.",
})

// Warnings about phases that did not test what they planned.
var (
	ReadsNotMeasured = define(Kind{
		Code: "reads-not-measured", Scope: phase, Severity: caution,
		Template: "stale reads were not measured: {detail}",
		Meaning:  "A fault was not injected, no reader was connected to one of the nodes, or the reads could not be checked. `reason` is no-fault, unread-nodes or unchecked.",
		Effect:   "The metrics of stale reads have no value, so a target or threshold for them cannot pass.",
		Remedy:   "Remove the cause that the message names.",
	})
	PartlyTested = define(Kind{
		Code: "partly-tested", Scope: phase, Severity: caution,
		Template: "{metric} is only a lower bound: {detail}",
		Meaning:  "Leases were lost or reads were stale, although the phase was a weaker test than planned. `reason` is no-fault, short-fault, short-phase or unread-nodes.",
		Effect:   "The metric can miss a target or exceed a threshold, but cannot pass. For `stale-reads`, this also applies to staleness and backward reads.",
		Remedy:   "Remove the cause that the message names.",
	})
)
