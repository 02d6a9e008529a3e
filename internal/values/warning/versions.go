package warning

// Warnings of the check of remote hosts.
var (
	MixedVersions = define(Kind{
		Code: "mixed-versions", Scope: run, Severity: caution,
		Template: "the node hosts have different versions: {detail}",
		Meaning:  "The server, or a runtime such as Java, differs between the hosts of one cluster.",
		Effect:   "The results describe none of the versions, and may depend on which node leads.",
		Remedy:   "Install the same version on every node host.",
	})
)
