package hostcheck

import "time"

// These limits say how late a remote host may answer before its run is void. They are variables only so
// that a test binary can raise them while its hosts share a busy machine with other tests.
var (
	// StallLimit applies during the load. The controller starts phases and slices, drains the samples and
	// times the resource usage, so a longer stall could change a result.
	StallLimit = 2 * time.Second
	// FaultStallLimit applies in a phase with faults, because the controller injects and lifts them. In
	// a failover it applies only while the controller times the outage.
	FaultStallLimit = 500 * time.Millisecond
)
