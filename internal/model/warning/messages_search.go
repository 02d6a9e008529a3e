package warning

// Warnings about rate searches and capacity searches.
var (
	TargetNeverMet = define(Kind{
		Code: "target-never-met", Scope: phase, Severity: caution,
		Template: "no rate met the latency target {target}, not even the lowest, {rate} per second",
		Meaning:  "A rate search looks for the highest request rate that meets a latency target. Even the lowest rate that it tried missed the target.",
		Effect:   "The run counts as a rate of 0. Its other results were measured at the lowest rate.",
		Remedy:   "Start the search at a lower rate, or relax the target.",
	})
	TargetMissedAgain = define(Kind{
		Code: "target-not-confirmed", Scope: phase, Severity: invalid,
		Template: "the latency target {target} was met during the rate search, but missed when that rate was measured again ({detail})",
		Meaning:  "A rate met the target during the search, but not in the measured phase that followed.",
		Effect: "The rate is not a result. benchctl archives the run as interrupted, and repeats it at a lower rate. " +
			"Releases up to 0.14.0 completed such a run.",
		Remedy: "Measure again if the run was not repeated. In a longer phase, fewer rates meet the target by chance.",
	})
	SearchFewSamples = define(Kind{
		Code: "search-few-samples", Scope: phase, Severity: caution,
		Template: "some rates had too few operations to estimate {statistic}, so the search used their maximum latency",
		Meaning:  "A rate search tries several request rates against a latency target. At some rates, it had too few samples for the target's percentile.",
		Effect:   "The search was stricter than asked, so the reported rate may be too low.",
		Remedy:   "Lengthen the phase, so that the search tries each rate for longer.",
	})
	StepStopped = define(Kind{
		Code: "step-stopped", Scope: run, Severity: note,
		Template: "the step was stopped: {detail}",
		Meaning: "A capacity search raises a workload parameter in steps, with a run for each step. It lacked the time, " +
			"memory or disk space for this step, or an existing cluster lacked the storage or connections. The run is archived as interrupted.",
		Effect: "The step says nothing about the store, and no larger step runs.",
		Remedy: "Resume the experiment, which starts a new time budget and checks these resources again.",
	})
)

// Warnings that are computed when runs are compared. They are not archived.
var (
	SearchWithoutRate = define(Kind{
		Code: "search-without-rate", Scope: phase, Severity: caution,
		Template: "no rate met the latency target in {missed} of {runs}; those runs count as 0 in the median rate, " +
			"and their other results are from the lowest rate",
		Meaning: "Some runs of a series have the warning target-never-met.",
		Effect:  "The median rate includes zeros, and the other results mix different rates.",
		Remedy:  "Start the search at a lower rate, or relax the target.",
	})
	SearchAtCeiling = define(Kind{
		Code: "search-at-ceiling", Scope: phase, Severity: caution,
		Prominence: Essential,
		Template: "the rate search ended at its ceiling of {rate}/s in {limited} of {runs}: " +
			"raise `rate-to` and `steps` (in find-max-rate, the parameters `to` and `tries`)",
		Meaning: "A rate search looks for the highest request rate that meets a latency target. " +
			"Every rate that it tried met the target, until it reached the workload's highest rate (`rate-to`) or number of tries (`steps`).",
		Effect: "The reported rate is only a lower bound. Comparisons never call it equivalent to another rate, and it cannot pass a gate's threshold.",
		Remedy: "Raise `rate-to`. Each try doubles the rate, so `steps` must allow enough tries to reach `rate-to`.",
	})
)
