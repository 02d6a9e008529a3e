// Package hoststall holds how late a remote host may answer before its run is void. The limits are
// variables only so that a test binary can raise them, because its hosts share one busy machine.
package hoststall

import "time"

var (
	// Limit applies during the load. The controller starts phases and slices, drains the samples and
	// times the resource usage, so a longer stall could change a result.
	Limit = 2 * time.Second
	// FaultLimit applies in a phase with faults, because the controller injects and lifts them. In
	// a failover it applies only while the controller times the outage.
	FaultLimit = 500 * time.Millisecond
)
