package warning

// ReadsStale gives the counts behind the metrics of stale reads.
var ReadsStale = define(Kind{
	Code: "reads-stale", Scope: phase, Severity: note, Rank: "stale", RankPer: "checked",
	Template: "{stale} of {checked} returned an overwritten value[, up to {age_ns} after the overwrite][; {backward} went backwards]",
	Meaning:  "These reads began after a newer write had been acknowledged. A read went backwards if its thread had already read a newer value.",
	Effect: "An application can see old values, which only linearizable reads rule out. " +
		"The metrics `stale-reads`, `staleness`, `staleness-max` and `backward-reads` say how often and how old.",
	Remedy: "Use linearizable reads if the application needs current values.",
})

// Warnings about phases that did not test what they planned.
var (
	ReadsNotMeasured = define(Kind{
		Code: "reads-not-measured", Scope: phase, Severity: caution,
		Prominence: Essential,
		Template:   "stale reads were not measured: {detail}",
		Meaning: "A fault was not injected, no reader was connected to one of the nodes, or the reads could not be checked. " +
			"In the structured warning, `reason` is respectively no-fault, unread-nodes or unchecked.",
		Effect: "The metrics of stale reads have no value, so a target or threshold for them cannot pass.",
		Remedy: "Remove the cause that the message names.",
	})
	PartlyTested = define(Kind{
		Code: "partly-tested", Scope: phase, Severity: caution,
		Prominence: Essential,
		Template:   "{metric} is only a lower bound: {detail}",
		Meaning: "Leases were lost or reads were stale, and a complete test might have found more. " +
			"In the structured warning, `reason` says why the test was incomplete: no-fault (a fault was not injected), " +
			"short-fault or short-phase (too short for a lease to expire), or unread-nodes (some nodes had no reader).",
		Effect: "A target or threshold for the metric can fail, but cannot pass. " +
			"A warning about `stale-reads` also covers `staleness`, `staleness-max` and `backward-reads`.",
		Remedy: "Remove the cause that the message names.",
	})
)
