package experiment

import (
	"cmp"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/workload"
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

// Defaults returns a Spec with the default settings and no stores or workloads.
func Defaults() Spec {
	return Spec{
		Labels: map[string]string{}, Timeout: 5 * time.Second, ReadyTimeout: node.ReadyWithin, Verify: load.VerifyReadBack,
		Setups:  []Setup{{Nodes: []int{1, 3}}},
		Threads: []int{workload.DefaultThreads},
		Fair:    true,
	}
}

// readModes returns the setup's read modes, or the default.
func (s Setup) readModes() []driver.Consistency {
	if len(s.Reads) == 0 {
		return []driver.Consistency{driver.Linearizable}
	}
	return s.Reads
}
