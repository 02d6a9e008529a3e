package experiment

import (
	"cmp"
	"time"
)

// defaultTimeout returns the longest timeout that any of an experiment's workloads would have alone.
func defaultTimeout(workloads []Workload, usual time.Duration) (longest time.Duration) {
	for _, w := range workloads {
		if w.Definition != nil { // an invalid workload has its own error
			longest = max(longest, cmp.Or(w.Definition.Timeout, usual))
		}
	}
	return cmp.Or(longest, usual)
}
