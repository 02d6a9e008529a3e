package warning

// Warnings about live clients.
var (
	LiveClients = define(Kind{
		Code: "live-clients", Scope: phase, Severity: note, Rank: "clients",
		Template: "{clients} held one ephemeral key each[, on {connections}][, with a session timeout of {lease_ns}]; opening them took {opening_ns}",
		Meaning: "A live client is a session that renews a lease and holds one ephemeral key, which the store deletes if the lease ends. " +
			"If a phase has faults but no field `live-clients`, the threads' own sessions serve as live clients. " +
			"Stores differ in the number of connections that these sessions use, and in the session timeout.",
		Effect: "With a shorter timeout, clients renew more often and lose their leases sooner.",
		Remedy: "To compare stores, give them the same `session-timeout` option.",
	})
	LeasesLost = define(Kind{
		Code: "leases-lost", Scope: phase, Severity: caution, Rank: "fraction",
		Template: "the store ended {lost} of {leases} ({fraction}) although their clients were alive and renewing them",
		Meaning: "Clients kept renewing their leases, but the keys attached to those leases were gone after the phase. " +
			"Neither a stall of the load generator nor a fault that cut the clients off explains that.",
		Effect: "The loss is real, and the metric `lost-leases` reports it. Applications would have lost their locks and registrations.",
		Remedy: "Look for a stall or an election in the run's timeline. Use fewer clients or a longer session timeout.",
	})
	LeasesCutOff = define(Kind{
		Code: "leases-cut-off", Scope: phase, Severity: note, Rank: "ended",
		Template: "a fault cut {clients} off from the store, and {ended} of their leases ended; these clients are not counted in lost-leases",
		Meaning: "For over half of the session timeout, these clients could not renew their leases, " +
			"because their node was paused or unreachable, or all nodes were down.",
		Effect: "`lost-leases` covers only the other clients, and has no value if there are none.",
		Remedy: "Shorten the fault, or partition the node only from the other nodes.",
	})
	LeasesNotMeasured = define(Kind{
		Code: "leases-not-measured", Scope: phase, Severity: caution,
		Prominence: Essential,
		Template:   "lost-leases has no value: {detail}",
		Meaning: "The phase or one of its faults was shorter than the session timeout, the timeout is unknown, " +
			"the keys could not be read, faults cut off all clients, or a fault was not injected. " +
			"In the structured warning, `reason` is respectively short-phase, short-fault, unknown-timeout, unreadable, cut-off or no-fault.",
		Effect: "A target or threshold for `lost-leases` cannot pass.",
		Remedy: "Remove the cause that the message names. A phase should last at least twice the session timeout.",
	})
	SessionsRefused = define(Kind{
		Code: "sessions-refused", Scope: phase, Severity: invalid,
		Template: "the store accepted only {opened} of {clients}: {detail}",
		Meaning: "A live client (a session that only renews a lease) could not open its session or create its key, " +
			"and no limit of the load generator explains that.",
		Effect: "The run fails before the phase.",
		Remedy: "Use fewer clients, or raise the store's limit of connections.",
	})
	GeneratorLimit = define(Kind{
		Code: "generator-limit", Scope: phase, Severity: invalid,
		Template: "the load generator, not the store, was the limit ({resource}): {detail}",
		Meaning: "In a phase with live clients (sessions that only renew a lease), the load generator ran out of file descriptors, " +
			"ephemeral ports, memory or CPU. CPU is the limit if leases ended after the load generator had stalled for a third of the session timeout, " +
			"or if its waits for a CPU explain the tail latency.",
		Effect: "The run says nothing about how many clients the store can carry. If the clients could not be opened, the run fails.",
		Remedy: "Raise the limit that the message names, or spread the load over more hosts.",
	})
)
