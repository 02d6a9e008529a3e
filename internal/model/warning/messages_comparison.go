package warning

// Warnings about unlike or missing results, which are computed when runs are compared. They are not archived.
var (
	MixedExperiments = define(Kind{
		Code: "mixed-experiments", Scope: run, Severity: note,
		Template: "runs from up to {experiments} experiments are pooled in {rows} (started {from} UTC to {until} UTC)",
		Meaning:  "Runs of several experiments have the same settings, so they form one series.",
		Effect:   "Changes to the machine between the experiments widen the spread.",
		Remedy:   "Select one experiment by its number.",
	})
	UnequalGuarantees = define(Kind{
		Code: "unequal-guarantees", Scope: run, Severity: caution,
		Prominence: Unlike,
		Template:   "unequal guarantees: {guarantees}",
		Meaning:    "The setups differ in a durability, replication or consistency guarantee that the workload uses, or such a guarantee is unknown.",
		Effect:     "Weaker guarantees are usually faster, so neither side is called better.",
		Remedy:     "Configure the stores for the same guarantees.",
	})
	DifferentTransports = define(Kind{
		Code: "different-transports", Scope: run, Severity: caution,
		Prominence: Unlike,
		Template:   "different transports: {stores} is called in-process and the others over sockets, so neither is called better",
		Meaning:    "An embedded store is compared with stores that are reached over the network.",
		Effect:     "The embedded store saves a round trip in every operation.",
		Remedy:     "Compare stores that use the same transport. raftembed uses sockets with the option placement=processes.",
	})
	MixedTLS = define(Kind{
		Code: "mixed-tls", Scope: run, Severity: caution,
		Prominence: Unlike,
		Template:   "different transports: runs of {stores} with TLS are compared with runs without it, so neither is called better",
		Meaning:    "Only some of the compared runs encrypt their connections.",
		Effect:     "TLS costs CPU time in every request, and a handshake for every connection.",
		Remedy:     "Use TLS in all setups or in none, unless its cost is what you measure.",
	})
	UnequalSessionTimeouts = define(Kind{
		Code: "unequal-session-timeouts", Scope: operation, Severity: caution,
		Prominence: Unlike,
		Template:   "the session timeouts differ ({timeouts})",
		Meaning:    "Different stores ran with different values of the option `session-timeout`, and are compared in expiry or lost leases.",
		Effect:     "The timeout sets those results, so neither side is called better in them.",
		Remedy:     "Give the stores the same `session-timeout` option.",
	})
	UnequalLockStorage = define(Kind{
		Code: "unequal-lock-storage", Scope: operation, Severity: caution,
		Prominence: Unlike,
		Template:   "the locks are kept differently ({storage})",
		Meaning:    "One store holds its native locks only in memory, and another stores each lock like a write.",
		Effect:     "A lock in memory is faster, but does not survive its server, so neither side is called better in locks or elections.",
		Remedy:     "Give PostgreSQL the option `locks=stored`. With another store, run `lock@1` or `election@1`, which use the recipe.",
	})
	UnequalEffects = define(Kind{
		Code: "unequal-effects", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "the loads are not alike: runs of {stores} without {effects} are compared with runs that include it",
		Meaning:    "Only some of the compared runs have the warning effect-omitted.",
		Effect:     "Those runs were spared some background work, so they may look faster.",
		Remedy: "Select only one kind of run, with a term such as `without:compaction` or `NOT without:compaction`. " +
			"Alternatively, repeat those runs with a flag such as `--allow compaction`.",
	})
	SyncedReads = define(Kind{
		Code: "synced-reads", Scope: operation, Severity: caution, Prominence: Marked,
		Template: "each read of {stores} needs an extra sync request",
		Meaning: "Only some of the compared runs send a sync request before each read, as ZooKeeper does with `--reads linearizable`. " +
			"The request makes the server catch up with the leader, and is not a disk sync.",
		Effect: "Each read is two requests, a sync and a read, while others send one.",
		Remedy: "To compare sequential reads, pass `--reads sequential`.",
	})
	NativeLock = define(Kind{
		Code: "native-lock", Scope: operation, Severity: caution,
		Prominence: Marked, Remark: "recipe",
		Template: "the {primitive} of {others} is benchctl's recipe, a queue of ephemeral sequential keys, but that of {stores} is native",
		Meaning: "Some of the compared runs use their store's own lock or election. The others use the generic recipe, " +
			"which benchctl builds from simple key operations. A difference may therefore come from the algorithms rather than from the stores.",
		Effect: "The result measures the generic recipe, which is a different algorithm from the native lock or election that others use.",
		Remedy: "Run the workloads `lock@1` or `election@1` (version 1), which use the recipe on every store.",
	})
	BuiltByDriver = define(Kind{
		Code: "built-by-driver", Scope: operation, Severity: caution,
		Prominence: Marked, Remark: "built by the driver",
		Template: "the {feature} of {stores} are not native, so benchctl measured how the driver builds them from other requests",
		Meaning: "A store lacks a feature that another compared store has, such as sequential keys. " +
			"Its driver builds the feature, as an application would have to.",
		Effect: "The result measures the driver's substitute for a feature that others have natively.",
		Remedy: "Read in the store's page how its driver builds the feature, and whether your application would do the same.",
	})
	RunsIncomplete = define(Kind{
		Code: "runs-incomplete", Scope: run, Severity: caution, Grade: Grade{By: "violations", Invalid: 1},
		Prominence: Essential,
		Template:   "only complete runs are compared: of {runs}, skipped {states}[; {violations} of them violated a guarantee, first {first}]",
		Meaning:    "Some selected runs failed, were interrupted or are in progress.",
		Effect:     "The results describe only the runs that went well. A store that violated a guarantee should not be judged by its speed.",
		Remedy:     "Find the runs with `benchctl runs`, fix the cause, and resume the experiment.",
	})
	RunsOutOfMemory = define(Kind{
		Code: "runs-out-of-memory", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "a node ran out of memory: {kills}",
		Meaning:    "Some selected runs have the warning node-out-of-memory.",
		Effect:     "Those runs have no results. The limit is too low for this store and load, even if other runs with it completed.",
		Remedy:     "Give the nodes more memory.",
	})
	RunsLostNodes = define(Kind{
		Code: "runs-lost-nodes", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "skipped {runs} that lost a node: see `benchctl report lost:1..`",
		Meaning:    "Some complete runs have the warning node-exited or node-unresponsive.",
		Effect:     "The results are based on fewer repeats, and do not show the crashes.",
		Remedy:     "Read the nodes' logs in `benchctl show RUN`.",
	})
	WorkloadNotCompared = define(Kind{
		Code: "workload-not-compared", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "{workload} is not compared[ for {sides}]: {reason}",
		Meaning:    "The workload was selected, but at least one side of the comparison has no usable run of it.",
		Effect:     "The comparison says nothing about this workload. It does not mean that nothing changed.",
		Remedy:     "Run the workload to completion on every side.",
	})
	WorkloadVersion = define(Kind{
		Code: "workload-version", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "the baseline ran version {baseline} of {workload}, not {version}: pin it with `benchctl run {workload}@{baseline}`",
		Meaning:    "The two sides ran different versions of a workload.",
		Effect:     "Different versions are never compared.",
		Remedy:     "Run the baseline's version, or record a new baseline.",
	})
	OneSided = define(Kind{
		Code: "one-sided", Scope: run, Severity: note,
		Prominence: Stated,
		Template:   "not compared, because only one side has these series: {series}",
		Meaning:    "Some setups were measured on only one side.",
		Effect:     "The comparison says nothing about those setups.",
		Remedy:     "Run the same setups on every side.",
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
		Prominence: Stated,
		Template:   "{baseline} and {side} also differ in {differences}",
		Meaning:    "The sides differ in settings other than those being compared.",
		Effect:     "The difference may come from any of those settings.",
		Remedy:     "Narrow the selection, or repeat the runs with only one setting changed.",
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

// RecipeNote is the counterpart of [NativeNote] for the generic recipe.
func RecipeNote(op string) string {
	return op + "s use the generic recipe (a queue of ephemeral sequential keys)"
}

// UnlikeWork reports whether a code means that the compared results did different work.
// Such a warning accompanies every ranking, whichever other warnings there are.
func UnlikeWork(code string) bool {
	return code == SyncedReads.Code || code == NativeLock.Code || code == BuiltByDriver.Code
}

// UnequalPremise reports whether a code means that only some results of a workload are not like for like.
func UnequalPremise(code string) bool {
	return code == UnequalSessionTimeouts.Code || code == UnequalLockStorage.Code
}
