package zookeeper

import (
	"errors"
	"runtime"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
)

// CheckProfile accepts all kinds, because a flight recording has CPU samples, allocations,
// lock contention and waits.
func (zookeeper) CheckProfile(setup driver.Setup) error {
	switch {
	case slices.Contains(setup.NodeHosts, "network"): // JVMs on different networks could have the same socket
		return errors.New("flight recordings are not available on an emulated network")
	case len(setup.NodeHosts) == 0 && runtime.GOOS != "linux":
		return errors.New("flight recordings need nodes on Linux")
	}
	return nil
}

// profileFlags prepare a JVM for flight recordings. They start a short recording, so that
// the JVM loads the recorder at startup. Loading it later would take about a second of the
// first measured phase.
var profileFlags = []string{
	"-XX:+StartAttachListener",
	"-XX:FlightRecorderOptions=repository=jfr",
	"-XX:StartFlightRecording=settings=profile,duration=1s,filename=startup.jfr",
}
