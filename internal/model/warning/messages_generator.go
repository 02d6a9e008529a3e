package warning

// Warnings about the load generators.
var (
	GeneratorStalled = define(Kind{
		Code: "generator-stalled", Scope: phase, Severity: caution, Grade: Grade{By: "fraction", Invalid: 0.25}, Rank: "duration_ns",
		Template: "the load generator stalled for {duration_ns} at t={at_ns}[, the longest of {stalls} stalls] (suspended or starved of CPU)",
		Meaning: "In a stall, no operation finishes and the load generator's own timers do not fire for at least 50 ms. " +
			"One stall lasted 1 s or more, or all stalls together took at least 200 ms and at least 1 % of a measured phase. " +
			"`t` is the start of the longest stall, counted from the start of the run. `fraction` is the part of the phase that all stalls took.",
		Effect: "Nothing was measured in that time. The measured throughput is too low, and the latency of the operations in flight includes the stall.",
		Remedy: "Find out why the process was suspended (swapping, a paused VM, a CPU limit), and repeat the run.",
	})
	GeneratorSaturated = define(Kind{
		Code: "generator-saturated", Scope: run, Severity: caution, Rank: "fraction",
		Template: "the load generator[ {name}] used {fraction} of {cores} and may have limited throughput",
		Meaning: "The load generator used over 90 % of the cores available to it: " +
			"on average over the measured phases or, on a remote host, in at least one second.",
		Effect: "Throughput may be limited by the load generator rather than by the store.",
		Remedy: "Give the load generator more cores, or spread the load over several hosts.",
	})
	EncoderBacklog = define(Kind{
		Code: "encoder-backlog", Scope: run, Severity: note, Grade: Grade{By: "fraction", Caution: 0.01, Invalid: 0.25}, Rank: "fraction",
		Template: "threads waited {waited_ns} in total ({fraction} of their time) for samples to be encoded, so throughput is understated",
		Meaning:  "The machine was too busy to encode samples as fast as they were produced, for over 0.1 % of the threads' time.",
		Effect:   "The measured throughput is too low by about that fraction. No sample is lost.",
		Remedy:   "Give the load generator more CPU.",
	})
	RateNotReached = define(Kind{
		Code: "rate-not-reached", Scope: phase, Severity: note, Grade: Grade{By: "fraction", Caution: 0.01}, Rank: "fraction",
		Template: "the threads did not keep up with the rate: {unstarted} of {arrivals} had not started when the phase ended",
		Meaning: "In an open loop, operations became due faster than the threads could execute them. " +
			"`fraction` is the part of the due operations that never started.",
		Effect: "Latency is measured from the intended start, so it includes queueing and grows with the length of the phase.",
		Remedy: "Lower the rate, or add threads if the store is not saturated.",
	})
	PerThreadArrivals = define(Kind{
		Code: "per-thread-arrivals", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "plugin {plugin} gives each thread its own arrivals and session, so latency includes waiting for a busy thread",
		Meaning:    "The workload has `threads: auto` or `clients`, and the plugin was built with an SDK that predates these fields.",
		Effect: "Tail latency is too high, and the store has more sessions than the workload has clients. " +
			"A missed latency target is not judged if the service time meets it.",
		Remedy: "Rebuild the plugin with the current SDK.",
	})
	IPCLatency = define(Kind{
		Code: "ipc-latency", Scope: operation, Severity: caution,
		Template: "IPC with the driver's process accounts for more than {fraction} of the median latency of {ops}",
		Meaning:  "The driver runs in a separate process from the load generator, so each call needs inter-process communication (IPC).",
		Effect:   "Latency is too high by the IPC overhead, which benchctl prints with the store's guarantees.",
		Remedy:   "Allow for the overhead when comparing with drivers written in Go.",
	})
	IPCThroughput = define(Kind{
		Code: "ipc-throughput", Scope: operation, Severity: caution,
		Template: "throughput is understated: " +
			"between operations, threads wait for IPC with the driver's process for more than {fraction} of the median latency of {ops}",
		Meaning: "The driver runs in a separate process from the load generator, " +
			"and threads wait for inter-process communication (IPC) between their operations.",
		Effect: "The measured throughput is too low. Latency is not affected.",
		Remedy: "Add threads, or compare latency instead.",
	})
	ThreadsHung = define(Kind{
		Code: "threads-hung", Scope: run, Severity: caution, Rank: "threads",
		Template: "{threads} ({detail}) did not stop within {grace_ns}; the operations in flight are not counted",
		Meaning:  "Driver calls did not return after they were cancelled.",
		Effect:   "The slowest operations are missing from the latencies, and the stored data was not verified.",
		Remedy:   "Make the driver honour the cancellation of its context.",
	})
	GeneratorsStartSkew = define(Kind{
		Code: "start-skew", Scope: phase, Severity: caution, Rank: "fraction",
		Template: "the load generators started up to {skew_ns} apart ({fraction} of the phase)",
		Meaning:  "The start times of the load generators may differ by more than 1 % of a measured phase, allowing for the uncertainty of their clocks.",
		Effect:   "Throughput is computed over the whole time, so it is slightly too low.",
		Remedy:   "Lengthen the phase, or use hosts with a shorter RTT to benchctl.",
	})
	GeneratorsStopSkew = define(Kind{
		Code: "stop-skew", Scope: phase, Severity: caution, Rank: "fraction",
		Template: "a thread ran out of keys, and the last load generator stopped {skew_ns} later ({fraction} of the phase)",
		Meaning: "The phase had to end because one thread had used up its keys, for example by deleting them all. " +
			"The other load generators kept running for more than 1 % of the phase after that.",
		Effect: "Throughput is computed over the whole time, so it is slightly too low.",
		Remedy: "Create more keys, or use hosts with a shorter RTT to benchctl.",
	})
	WatchClockOffset = define(Kind{
		Code: "watch-clock-offset", Scope: operation, Severity: caution, Grade: Grade{By: "fraction", Invalid: 1}, Rank: "fraction",
		Template: "clock offsets between load generators may distort watch delays by {offset_ns}; the median delay is {median_ns}",
		Meaning: "A watch delay is the time from a write until a watcher receives its event. " +
			"Writer and watcher ran on load generators with different clocks. " +
			"`fraction` is the uncertainty of the clock offset divided by the median delay, and is over 0.1.",
		Effect: "Watch delays may be too high or too low by up to the uncertainty of the clock offset.",
		Remedy: "Use one load generator, or hosts with a shorter RTT to benchctl.",
	})
)
