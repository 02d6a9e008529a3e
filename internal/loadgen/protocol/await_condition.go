package protocol

// Condition is a state of a node that the call Operate can wait for.
type Condition string

// The conditions.
const (
	AwaitWrite   Condition = "await-write"    // see driver.WriteAwaiter
	AwaitCatchUp Condition = "await-catch-up" // see driver.CatchUpAwaiter
)

// The conditions of the probe that times a failover. A plugin with load.FeatureFailover serves them
// for any driver. Their endpoint is that of the failing leader.
const (
	ProbeOpened  Condition = "probe-opened"  // the probe has written to the healthy cluster
	ProbeWritten Condition = "probe-written" // the store has acknowledged a new write
	ProbeClosed  Condition = "probe-closed"
)

// The conditions of the clients of a driver.LibraryOpener. They have arguments instead of an endpoint.
const (
	LibraryOpened Condition = "library-opened" // the clients send requests to the healthy cluster
	// LibraryObserved holds once the clients have recovered, or their sessions could have expired. It needs
	// the open probe, closes the clients, and has their report as its result.
	LibraryObserved Condition = "library-observed"
)

// The conditions that ask the driver a question. They have no endpoint and no arguments.
const (
	LeaderFound     Condition = "leader-found"     // the result is the index that a driver.LeaderFinder returns
	InterfacesFound Condition = "interfaces-found" // the result is an Interfaces
)

// Interfaces reports the optional interfaces that only an open store or client reveals.
type Interfaces struct {
	Versioner     bool `json:"versioner"`      // false if the version is empty
	LibraryMember bool `json:"library_member"` // false on an existing cluster, where no such client is opened
}
