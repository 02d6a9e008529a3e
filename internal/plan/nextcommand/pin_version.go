package nextcommand

// These functions say how to keep measuring what a command measured before an upgrade.

// PinHardware is for a release in which named hardware set a fixed delay of syncs.
func PinHardware(fsync, distance string) string {
	flags := "--fsync " + fsync
	if distance != "" {
		flags += " --distance " + distance
	}
	return "measure with `" + flags + "` instead of naming the hardware"
}

// PinSuite is for an earlier version of a suite.
func PinSuite(ref string) string { return "measure with `suite run " + ref + "`" }

// PinWorkload is for an earlier version of a built-in workload.
func PinWorkload(ref string) string { return "name the workload as `" + ref + "`" }
