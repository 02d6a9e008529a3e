package record

import "time"

// Proof is what runs have shown of a plugin's binary and its store.
type Proof struct {
	Store         string
	PluginVersion string
	PluginSHA256  string
	Runs          int
	Complete      int
	Failed        int
	Last          time.Time // when the last of them began

	Held, Violated, Undecided int // checks of what the store acknowledged
}

// Use is how many runs a store had of a workload.
type Use struct {
	WorkloadSHA256 string
	Store          string
	Runs           int
}
