package warning

// The values of `after` in [StillImproving]. It has none if the user chose the warm-up.
const (
	AfterDefaultWarmUp = "the default warm-up"
	AfterLongerWarmUp  = "a longer warm-up"
)

// Warnings about the warm-up and steady state.
var (
	WarmUpNotSteady = define(Kind{
		Code: "warmup-not-steady", Scope: run, Severity: caution,
		Template: "the warm-up was not steady {detail}",
		Meaning:  "An automatic warm-up ended before performance had settled.",
		Effect:   "A store that is still warming up, such as one on a JVM, looks slower than it is.",
		Remedy:   "Raise the maximum time of the warm-up.",
	})
	ColdStore = define(Kind{
		Code: "cold-store", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "{product} was measured cold: it needs a warm-up of {duration_ns} and {operations}",
		Meaning:    "A comparison or a sizing measured newly started JIT-compiled servers, such as ZooKeeper's, with less warm-up than their driver asks for.",
		Effect:     "The store looks slower than it is.",
		Remedy:     "Run the workload without choosing a warm-up, so that benchctl warms up the cluster at full speed.",
	})
	ThroughputRising = define(Kind{
		Code: "throughput-rising", Scope: phase, Severity: caution,
		Template: "throughput had not reached steady state: it rose during the measurement; warm up for longer",
		Meaning: "In a closed-loop phase of at least 2 s, throughput rose and then settled more than 5 % above its average for the whole phase. " +
			"In a paired run, a rise does not count if other clusters share it after a successful automatic warm-up, because the machine then became faster.",
		Effect: "Throughput is below its steady-state value.",
		Remedy: "Lengthen the warm-up.",
	})
	StillImproving = define(Kind{
		Code: "still-improving", Scope: phase, Severity: caution,
		Template: "the store was still improving[ after {after}]: {change} by a factor of {factor} during the measurement",
		Meaning: "Throughput or the workload's first latency was at least 1.5 times better in the last quarter of a phase than in the first, " +
			"and noise does not explain that. In a paired run, a gain that the other clusters shared does not count. " +
			"In another run, it takes a factor of 3 if other processes or the hypervisor disturbed the phase.",
		Effect: "The store looks slower than it is. Unless you chose the warm-up, the phase gives no lead if this happened after a longer warm-up, " +
			"or in at least half of a side's runs.",
		Remedy: "Lengthen the warm-up.",
	})
	WarmUpRepeated = define(Kind{
		Code: "warmup-repeated", Scope: run, Severity: invalid,
		Template: "the run is void, because its round needed a longer warm-up: {detail}",
		Meaning:  "A run of the round has the warning still-improving, and you had not chosen the warm-up.",
		Effect:   "The run is archived as interrupted, and counts in no result. benchctl repeats the round once with a longer warm-up.",
		Remedy:   "Resume the experiment if it stopped before the repeat.",
	})
	FixedWarmUp = define(Kind{
		Code: "fixed-warmup", Scope: run, Severity: note, Retired: true,
		Template: "plugin {plugin} cannot detect steady state, so it warmed up for a fixed {duration_ns}",
		Meaning:  "The plugin was built with an SDK that has no automatic warm-up.",
		Effect:   "A store that needs a longer warm-up looks slower than it is.",
		Remedy:   "Rebuild the plugin with the current SDK, or set a longer fixed warm-up.",
	})
	WarmUpFailed = define(Kind{
		Code: "warmup-failed", Scope: phase, Severity: caution, Rank: "failed",
		Template: "no operation succeeded[: {failed} failed, the first with {detail}]",
		Meaning:  "A warm-up phase executed no operation successfully.",
		Effect:   "The store was measured without a warm-up, and keys that the phase should have created are missing.",
		Remedy:   "Fix the cause of the error.",
	})
)

// Warnings that are computed when runs are compared. They are not archived.
var (
	ShortPhase = define(Kind{
		Code: "short-phase", Scope: phase, Severity: caution,
		Template: "{phases} ran for under 1 s, too short to check for warm-up or background load",
		Meaning:  "In most runs, a measured phase lasted less than a second.",
		Effect:   "The result may reflect a cold store or a brief disturbance.",
		Remedy:   "Lengthen the phase.",
	})
	NotSteady = define(Kind{
		Code: "not-steady", Scope: run, Severity: caution,
		Template: "not at steady state, so results and verdicts may change with a longer warm-up: {series}",
		Meaning:  "Some runs of these series have the warning warmup-not-steady, throughput-rising or still-improving.",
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
)
