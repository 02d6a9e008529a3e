package warning

// Warnings that are computed when runs are compared. They are not archived.
var (
	FewRepeats = define(Kind{
		Code: "few-repeats", Scope: operation, Severity: caution,
		Template: "too few repeats for {interval}: {repeats} of the {needed} needed[ in {short} of {results} results][; " +
			"the range of the runs is shown instead, with {confidence} confidence]",
		Meaning: "A 95 % confidence interval needs 4 runs for a geometric mean, and 6 for a median. " +
			"With 5 runs, the range from minimum to maximum is shown with a median instead. " +
			"The intervals of geometric means and their ratios assume normal noise, which a note says if there are fewer than 6 runs.",
		Effect: "The run-to-run variation is unknown, so differences may be noise.",
		Remedy: "Run at least 6 repeats.",
	})
	ShortPhase = define(Kind{
		Code: "short-phase", Scope: phase, Severity: caution,
		Template: "{phases} ran for under 1 s, too short to check for warm-up or background load",
		Meaning:  "In most runs, a measured phase lasted less than a second.",
		Effect:   "The result may reflect a cold store or a brief disturbance.",
		Remedy:   "Lengthen the phase.",
	})
	Extended = define(Kind{
		Code: "extended", Scope: run, Severity: note,
		Template: "the experiment was extended after a verdict at {repeats} repeats, so the intervals of differences are wider",
		Meaning:  "Repeats were added to an experiment that already had enough for a verdict.",
		Effect: "Every verdict is a chance of a false positive. " +
			"To keep the total chance at 5 %, later verdicts use confidence levels above 95 %, so they need more repeats.",
		Remedy: "None is needed. An experiment that is planned with all its repeats has narrower intervals.",
	})
	ExtensionCutShort = define(Kind{
		Code: "extension-cut-short", Scope: run, Severity: note,
		Template: "the extension has not reached its {planned} planned repeats, so the intervals of differences are wider",
		Meaning:  "Repeats were added to an experiment with `--resume` and `--repeat`, and not all of them have run.",
		Effect: "You may have stopped because of the results so far. " +
			"benchctl therefore counts every added repeat as another chance of a false verdict, and widens the intervals to compensate.",
		Remedy: "If a result is inconclusive, resume the experiment with the planned number of repeats.",
	})
	NotSteady = define(Kind{
		Code: "not-steady", Scope: run, Severity: caution,
		Template: "not at steady state, so results and verdicts may change with a longer warm-up: {series}",
		Meaning:  "Some runs of these series have the warning warmup-not-steady or throughput-rising.",
		Effect:   "A store that is still warming up looks slower than it is at steady state.",
		Remedy:   "Lengthen the warm-up.",
	})
	StoreClimbing = define(Kind{
		Code: "store-climbing", Scope: run, Severity: caution,
		Template: "{store} was not at steady state: on average, it was {fraction} faster in the second half of phase {during} than in the first",
		Meaning: "Over all runs of a store with one number of nodes, throughput rose significantly, and by more than 5 %, " +
			"from the first half of a phase to the second. A rise that the other stores shared in a paired round does not count.",
		Effect: "The store looks slower than it is at steady state.",
		Remedy: "Lengthen the warm-up.",
	})
	Drift = define(Kind{
		Code: "drift", Scope: run, Severity: caution,
		Template: "performance drifted: all series were {fraction} faster in one repeat than in another, which widens the confidence intervals",
		Meaning:  "At least 4 series sped up and slowed down together by 20 % or more, over at least 3 repeats (Friedman test).",
		Effect:   "Absolute values are unstable. Differences within a repeat are affected less.",
		Remedy:   "Use a quieter machine, or paired runs.",
	})
	MixedExperiments = define(Kind{
		Code: "mixed-experiments", Scope: run, Severity: note,
		Template: "runs from up to {experiments} experiments are pooled in {rows} (started {from} UTC to {until} UTC)",
		Meaning:  "Runs of several experiments have the same settings, so they form one series.",
		Effect:   "Changes to the machine between the experiments widen the spread.",
		Remedy:   "Select one experiment by its number.",
	})
	OperationsFailed = define(Kind{
		Code: "operations-failed", Scope: operation, Severity: note, Grade: Grade{By: "fraction", Caution: 0.001, Invalid: 0.5}, Rank: "fraction",
		Template: "{failed} of {total} {ops} operations failed and are excluded from throughput and latency[; " +
			"{most_common} failed with {detail}][ (the worst of {cases} results with failures)]",
		Meaning: "Operations returned errors or timed out. A result is one type of operation in one phase of a series. " +
			"If more than six results have failures, only the worst is shown.",
		Effect: "Latency covers only the successful operations, so it can look better than clients experienced.",
		Remedy: "Unless a fault was injected, fix the cause. `benchctl show RUN` lists all errors.",
	})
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
		Template: "the rate search ended at its ceiling of {rate}/s in {limited} of {runs}: " +
			"raise `rate-to` and `steps` (in find-max-rate, the parameters `to` and `tries`)",
		Meaning: "A rate search looks for the highest request rate that meets a latency target. " +
			"Every rate that it tried met the target, until it reached the workload's highest rate (`rate-to`) or number of tries (`steps`).",
		Effect: "The reported rate is only a lower bound. Comparisons never call it equivalent to another rate, and it cannot pass a gate's threshold.",
		Remedy: "Raise `rate-to`. Each try doubles the rate, so `steps` must allow enough tries to reach `rate-to`.",
	})
	FewTailSamples = define(Kind{
		Code: "few-tail-samples", Scope: operation, Severity: note,
		Template: "a {percentile} from {samples} samples of {ops} lies between the true {low} and {high} in 95 % of runs[ (one of {cases} such results)]",
		Meaning: "A latency percentile that is a primary metric, or that you requested, has too few samples. " +
			"For example, with fewer than about 800 samples, the reported p99 may really be the p98 or lower.",
		Effect: "The percentile varies widely between runs, and can understate the tail.",
		Remedy: "Lengthen the phase, or use a lower percentile.",
	})
	OutageUnended = define(Kind{
		Code: "outage-unended", Scope: phase, Severity: caution,
		Template: "after {fault}, no write was acknowledged before the phase ended or the next fault began ({times} of {faults})[, the worst of {cases} cases]",
		Meaning:  "The store was still unavailable when the observation ended.",
		Effect: "The length of the outage is unknown, so it counts as longer than any other. " +
			"If the median of the outages is such an outage, no median is shown.",
		Remedy: "Lengthen the phase, or space the faults further apart.",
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
		Template: "these outages do not prove a failover, " +
			"because benchctl brought the leader back before writes resumed[ (keep it down with `{flags}`)]: {outages}",
		Meaning: "No write was acknowledged while the leader was down.",
		Effect:  "The outage reflects the length of the fault. A failover takes longer, or never happens.",
		Remedy:  "Lengthen the fault and its phase. The warning names the parameters, if the workload has them.",
	})
	OutageIsTimeout = define(Kind{
		Code: "outage-is-timeout", Scope: phase, Severity: caution,
		Template: "these outages measure the operation timeout, not the store's recovery: {outages}",
		Meaning: "An outage is the longest time after a fault in which no write was acknowledged. " +
			"Here, operations timed out, and the outage lasted about one or two operation timeouts.",
		Effect: "The store may have recovered much sooner, while clients were still waiting.",
		Remedy: "Shorten the operation timeout.",
	})
	UnequalGuarantees = define(Kind{
		Code: "unequal-guarantees", Scope: run, Severity: caution,
		Template: "unequal guarantees: {guarantees}",
		Meaning:  "The setups differ in a durability, replication or consistency guarantee that the workload uses, or such a guarantee is unknown.",
		Effect:   "Weaker guarantees are usually faster, so neither side is called better.",
		Remedy:   "Configure the stores for the same guarantees.",
	})
	DifferentTransports = define(Kind{
		Code: "different-transports", Scope: run, Severity: caution,
		Template: "different transports: {stores} is called in-process and the others over sockets, so neither is called better",
		Meaning:  "An embedded store is compared with stores that are reached over the network.",
		Effect:   "The embedded store saves a round trip in every operation.",
		Remedy:   "Compare stores that use the same transport. raftembed uses sockets with the option placement=processes.",
	})
	MixedTLS = define(Kind{
		Code: "mixed-tls", Scope: run, Severity: caution,
		Template: "different transports: runs of {stores} with TLS are compared with runs without it, so neither is called better",
		Meaning:  "Only some of the compared runs encrypt their connections.",
		Effect:   "TLS costs CPU time in every request, and a handshake for every connection.",
		Remedy:   "Use TLS in all setups or in none, unless its cost is what you measure.",
	})
	UnequalEffects = define(Kind{
		Code: "unequal-effects", Scope: run, Severity: caution,
		Template: "the loads are not alike: runs of {stores} without {effects} are compared with runs that include it",
		Meaning:  "Only some of the compared runs have the warning effect-omitted.",
		Effect:   "Those runs were spared some background work, so they may look faster.",
		Remedy: "Select only one kind of run, with a term such as `without:compaction` or `NOT without:compaction`. " +
			"Alternatively, repeat those runs with a flag such as `--allow compaction`.",
	})
	SyncedReads = define(Kind{
		Code: "synced-reads", Scope: operation, Severity: caution,
		Template: "each read of {stores} is a sync and a read, and is compared with reads of one request",
		Meaning: "Only some of the compared runs send a sync request before each read, as ZooKeeper does with `--reads linearizable`. " +
			"The request makes the server catch up with the leader, and is not a disk sync.",
		Effect: "Each read is two requests, a sync and a read, while others send one.",
		Remedy: "To compare sequential reads, pass `--reads sequential`.",
	})
	NativeLock = define(Kind{
		Code: "native-lock", Scope: operation, Severity: caution,
		Template: "the native {primitive} of {stores} is compared with the generic recipe",
		Meaning: "Some of the compared runs use their store's own lock or election. The others use the generic recipe, " +
			"which benchctl builds from simple key operations. A difference may therefore come from the algorithms rather than from the stores.",
		Effect: "The store's native lock or election is a different algorithm from the generic recipe that others use.",
		Remedy: "Run the workloads `lock@1` or `election@1` (version 1), which use the recipe on every store.",
	})
	RunsIncomplete = define(Kind{
		Code: "runs-incomplete", Scope: run, Severity: caution, Grade: Grade{By: "violations", Invalid: 1},
		Template: "only complete runs are compared: of {runs}, skipped {states}[; {violations} of them violated a guarantee, first {first}]",
		Meaning:  "Some selected runs failed, were interrupted or are in progress.",
		Effect:   "The results describe only the runs that went well. A store that violated a guarantee should not be judged by its speed.",
		Remedy:   "Find the runs with `benchctl runs`, fix the cause, and resume the experiment.",
	})
	RunsLostNodes = define(Kind{
		Code: "runs-lost-nodes", Scope: run, Severity: caution,
		Template: "skipped {runs} that lost a node: see `benchctl report lost:1..`",
		Meaning:  "Some complete runs have the warning node-exited or node-unresponsive.",
		Effect:   "The results are based on fewer repeats, and do not show the crashes.",
		Remedy:   "Read the nodes' logs in `benchctl show RUN`.",
	})
	WorkloadNotCompared = define(Kind{
		Code: "workload-not-compared", Scope: run, Severity: caution,
		Template: "{workload} is not compared[ for {sides}]: {reason}",
		Meaning:  "The workload was selected, but at least one side of the comparison has no usable run of it.",
		Effect:   "The comparison says nothing about this workload. It does not mean that nothing changed.",
		Remedy:   "Run the workload to completion on every side.",
	})
	WorkloadVersion = define(Kind{
		Code: "workload-version", Scope: run, Severity: caution,
		Template: "the baseline ran version {baseline} of {workload}, not {version}: pin it with `benchctl run {workload}@{baseline}`",
		Meaning:  "The two sides ran different versions of a workload.",
		Effect:   "Different versions are never compared.",
		Remedy:   "Run the baseline's version, or record a new baseline.",
	})
	OneSided = define(Kind{
		Code: "one-sided", Scope: run, Severity: note,
		Template: "not compared, because only one side has these series: {series}",
		Meaning:  "Some setups were measured on only one side.",
		Effect:   "The comparison says nothing about those setups.",
		Remedy:   "Run the same setups on every side.",
	})
	PartialMetric = define(Kind{
		Code: "partial-metric", Scope: operation, Severity: note,
		Template: "metrics omitted because some runs of a side have no value for them: {metrics}",
		Meaning:  "Some runs have no value for a metric, usually because they have too few samples for a percentile.",
		Effect:   "No value is shown. Using only the other runs would favour the fast ones.",
		Remedy:   "Lengthen the phase.",
	})
	Confounded = define(Kind{
		Code: "confounded", Scope: run, Severity: caution,
		Template: "{baseline} and {side} also differ in {differences}",
		Meaning:  "The sides differ in settings other than those being compared.",
		Effect:   "The difference may come from any of those settings.",
		Remedy:   "Narrow the selection, or repeat the runs with only one setting changed.",
	})
	NotInterleaved = define(Kind{
		Code: "not-interleaved", Scope: run, Severity: caution,
		Template: "{baseline} and {side} were not run in the same repeats, so the difference includes any drift of the machine",
		Meaning:  "The sides come from different experiments or repeats.",
		Effect:   "A change in the machine's speed looks like a difference between the sides.",
		Remedy:   "Run both sides in one experiment.",
	})
	ReusedClusters = define(Kind{
		Code: "reused-clusters", Scope: run, Severity: note,
		Template: "clusters were reused, so a median has one repeat for each cluster, not for each run; this affects {series}",
		Meaning: "Runs on one cluster share its leader, data and process history, so they are not independent repeats. " +
			"benchctl combines them into one value, their median, and then takes the median over the clusters.",
		Effect: "A median needs 6 clusters for a 95 % confidence interval. " +
			"Sides that ran on the same cluster are still compared, but the verdict holds only for that cluster.",
		Remedy: "Run without `--reuse-clusters`.",
	})
	FewClusters = define(Kind{
		Code: "few-clusters", Scope: run, Severity: caution,
		Template: "no verdict on {sides} against {baseline}: clusters were reused, and all runs on one cluster count as one repeat",
		Meaning: "Each side ran on its own clusters, and had too few of them for a verdict. " +
			"One cluster can be consistently faster than another with the same setup.",
		Effect: "A difference between the sides may be only a chance difference between their clusters. More runs on the same clusters do not help.",
		Remedy: "Run without `--reuse-clusters`.",
	})
	StoppedEarly = define(Kind{
		Code: "stopped-early", Scope: run, Severity: note,
		Template: "the experiment could stop early, and ran {repeats} of at most {most} repeats; " +
			"the intervals of medians and secondary metrics do not allow for that",
		Meaning: "With `--until-decided`, the results decide the number of repeats. Only the tests of the primary metric are corrected for that.",
		Effect:  "The other intervals may be too narrow.",
		Remedy:  "To judge another metric, run a fixed number of repeats.",
	})
	UncorrectedStopping = define(Kind{
		Code: "uncorrected-stopping", Scope: run, Severity: caution,
		Template: "the verdict on {sides} against {baseline} does not allow for early stopping, because these are not the runs that the experiment tested",
		Meaning: "An experiment with `--until-decided` stops once its results are decided, and its verdicts are corrected for that. " +
			"The correction does not apply here, because the selection omits some of its runs, adds other runs, " +
			"or compares two sides that the experiment did not compare.",
		Effect: "A false verdict is more likely than the confidence level says.",
		Remedy: "Select the whole experiment and nothing else, or run a fixed number of repeats.",
	})
	ScrapesIncluded = define(Kind{
		Code: "scrapes-included", Scope: run, Severity: caution,
		Template: "the values of {metrics} include the cost of benchctl's scrapes, which these runs did not measure",
		Meaning: "A scrape is one reading of a server's metrics, and causes work in the server. benchctl normally subtracts that work. " +
			"It could not here, because the runs are from an earlier benchctl release, or had several or remote load generators.",
		Effect: "The scrapes inflate the server's work per operation, and do so more in a run with lower throughput.",
		Remedy: "Measure again with one local load generator, or at a fixed rate.",
	})
	UsageUnknown = define(Kind{
		Code: "usage-unknown", Scope: run, Severity: note,
		Template: "the {usage} of {sides} is unknown: {reason}",
		Meaning:  "benchctl could not measure the CPU, memory or disk usage of some servers.",
		Effect:   "Those resource metrics are missing. Throughput and latency are not affected.",
		Remedy:   "Let benchctl deploy the servers, keep their data on a local disk, and measure for several seconds.",
	})
)

// NativeNote returns the note in a run's guarantees that says that an operation used the
// store's own primitive. NativeLock recognizes it in archived runs, so its text must not
// change.
func NativeNote(op string) string { return op + "s use the store's native " + op }

// UnlikeWork reports whether a code means that the compared results did different work.
// Such a warning accompanies every ranking, whichever other warnings there are.
func UnlikeWork(code string) bool { return code == SyncedReads.Code || code == NativeLock.Code }
