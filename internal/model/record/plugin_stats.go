package record

import "time"

// Proof summarizes the runs and verification results of one plugin binary.
type Proof struct {
	Store         string
	PluginVersion string
	PluginSHA256  string
	Runs          int
	Complete      int
	Failed        int
	Last          time.Time // start time of the latest run

	Held, Violated, Undecided int // numbers of verification checks, by result
}

// Use is the number of runs of a workload on a store.
type Use struct {
	WorkloadSHA256 string
	Store          string
	Runs           int
}
