package warning

// Warnings about existing clusters.
var (
	EffectOmitted = define(Kind{
		Code: "effect-omitted", Scope: run, Severity: caution,
		Prominence: NotAsAsked,
		Template:   "the workload runs without {effect}, which needs your consent because {detail}",
		Meaning:    "The workload includes background activity, such as compaction, that other clients of an existing cluster would notice.",
		Effect:     "The results lack the cost of the omitted background activity, so they form a separate series.",
		Remedy:     "Use a cluster that holds no other data, or give your consent with a flag such as `--allow compaction`.",
	})
	WatchesAffectOthers = define(Kind{
		Code: "watches-affect-others", Scope: run, Severity: note, Retired: true,
		Template: "the workload's watches and waits {effect}",
		Meaning:  "A run of 0.14.0 watched keys on an existing cluster, which can delay its other clients. Later releases need consent for it.",
		Effect:   "None on the results, but other applications may have been slower during the run.",
		Remedy:   "Run such workloads on a cluster that no other application uses, or outside its busy hours.",
	})
	ClusterDegraded = define(Kind{
		Code: "cluster-degraded", Scope: run, Severity: caution,
		Template: "you allowed degraded-cluster: {detail}",
		Meaning:  "An existing cluster had lost a member before the run, or could not show that all its members were up.",
		Effect:   "The results may not apply to the healthy cluster.",
		Remedy:   "Repair the cluster, and give one endpoint for each member.",
	})
	ClusterHealthUnknown = define(Kind{
		Code: "cluster-health-unknown", Scope: run, Severity: note,
		Template: "benchctl cannot tell whether the cluster has lost a member",
		Meaning:  "An existing cluster does not show its members' health to benchctl's user, or its plugin was built with an earlier SDK.",
		Effect:   "The load may reach a degraded cluster, and the results may describe one.",
		Remedy:   "Check the cluster with the store's own tools. Name the servers instead of a proxy, or rebuild the plugin.",
	})
	ClusterSizeUnknown = define(Kind{
		Code: "cluster-size-unknown", Scope: run, Severity: note,
		Template: "the cluster did not report its members[ ({detail})], so its size is assumed from {endpoints}",
		Meaning:  "The driver could not ask an existing cluster for its members.",
		Effect:   "The node count is wrong if an endpoint is a proxy, or a member has no endpoint.",
		Remedy:   "Give one endpoint for each member, or grant only benchctl's user read access to the list of members.",
	})
	MembersWithoutEndpoint = define(Kind{
		Code: "members-without-endpoint", Scope: run, Severity: note,
		Template: "the cluster has {members} but only {endpoints}, so server metrics and the storage guard may cover only some members",
		Meaning:  "An endpoint is a proxy or a load balancer, or some members have no endpoint.",
		Effect: "The load may be spread unevenly. Behind a load balancer, successive readings of server metrics may come from different members. " +
			"The storage guard, which stops a run before it fills the cluster, may miss a member that is nearly full.",
		Remedy: "Give one endpoint for each member.",
	})
	EndpointsNotReady = define(Kind{
		Code: "endpoints-not-ready", Scope: run, Severity: caution, Rank: "not_ready",
		Prominence: NotAsAsked,
		Template:   "{not_ready} of {endpoints} endpoints were not ready at the start, so the load went to the others: {detail}",
		Meaning:    "Some endpoints of an external cluster failed their check before the load began.",
		Effect:     "The results describe a degraded cluster, or fewer endpoints than intended.",
		Remedy:     "Repair those endpoints, or remove them from the list.",
	})
	StorageBudget = define(Kind{
		Code: "storage-budget", Scope: run, Severity: note,
		Template: "{detail}",
		Meaning: "An existing cluster has no storage limit, its limit or usage could not be read, " +
			"or the memory for its limit may not exist, so benchctl writes no more than a fixed number of bytes, its budget.",
		Effect: "Phases are shortened to fit the budget, and a plan that cannot fit is rejected. " +
			"A cluster with less free space than the budget can still fill up.",
		Remedy: "State the store's own limit with `--storage-limit NAME=SIZE`. A dry run prints the name, and how to look up the size.",
	})
	StorageAssumedFree = define(Kind{
		Code: "storage-assumed-free", Scope: run, Severity: note,
		Template: "the cluster's usage is unknown, so benchctl may write the whole limit of {limit_bytes} that you gave: " +
			"that much must be free, or the servers may fail",
		Meaning: "`--storage-limit` was given without a name, and benchctl cannot subtract the data that the cluster already holds.",
		Effect:  "None on the results. The run can fill the cluster.",
		Remedy:  "State the limit and its usage by name, with `--storage-limit NAME=SIZE,used-NAME=SIZE`.",
	})
	PhaseShortened = define(Kind{
		Code: "phase-shortened", Scope: phase, Severity: caution, Rank: "omitted_ns",
		Prominence: NotAsAsked,
		Template:   "the run was shortened to save the cluster's storage: {operations} in {duration_ns} instead of {planned_ns}",
		Meaning:    "benchctl limits how much it writes to an existing cluster, and the phase ended early because it had used its share.",
		Effect:     "The results are less precise than planned, and may miss periodic work such as snapshots. Only repeats show how much the results vary.",
		Remedy:     "Use smaller values. If a budget applies, raise it with `--storage-limit NAME=SIZE`.",
	})
	TLSUnverified = define(Kind{
		Code: "tls-unverified", Scope: run, Severity: note,
		Template: "the servers' certificates are not verified (tls-skip-verify), so an impostor could read the credentials",
		Meaning:  "The option `tls-skip-verify` accepts any certificate.",
		Effect:   "None on the results, if the endpoints are the intended servers.",
		Remedy:   "Set `tls-ca`, and `tls-server-name` if the certificates have another name.",
	})
	StoragePollsFailed = define(Kind{
		Code: "storage-polls-failed", Scope: run, Severity: note,
		Template: "reading the cluster's storage usage failed {times} ({detail})",
		Meaning:  "An existing cluster did not always report its storage usage during the run.",
		Effect:   "Meanwhile the run could use only the space that was free at the last reading, and growth from other clients went unnoticed.",
		Remedy:   "Check the cluster's health and the user's permissions.",
	})
	KeysLeft = define(Kind{
		Code: "keys-left", Scope: run, Severity: note,
		Template: "the run's keys are still in the cluster under {prefix} ({detail})",
		Meaning:  "benchctl could not remove its keys from an external cluster.",
		Effect:   "None on this run. The keys use space and may slow later runs.",
		Remedy:   "Remove them with `benchctl clean`.",
	})
	ResourcesLeft = define(Kind{
		Code: "resources-left", Scope: run, Severity: note,
		Template: "the run's keys were removed, but {detail}",
		Meaning:  "The driver could not remove something else that it had created in an external cluster.",
		Effect:   "None on this run.",
		Remedy:   "Use the store's own client to remove the objects named in the message.",
	})
)

// NotAllowed says that something is omitted for lack of consent, and how to give it. The effects are separated by commas.
func NotAllowed(effects string) string { return "you have not passed --allow " + effects }
