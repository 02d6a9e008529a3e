package executor

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// looksUpLeader reports whether a fault's target among the nodes depends on their roles.
func looksUpLeader(fault load.PlannedFault, nodes []string) bool {
	return len(nodes) > 1 && fault.To.ByRole()
}

// choose picks the target nodes of a fault and marks them as faulty. If no node can be
// picked, it returns the reason. The argument `before` is the number of earlier injections
// of this fault.
func (f *faults) choose(fault load.PlannedFault, names []string, leader string, order []int, before int) (nodes []string, why string) {
	if fault.To == "" {
		return nil, ""
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var from []string // candidates, in order of preference
	switch n := fault.To.Number(); {
	case n > 0:
		from = names[n-1 : n]
	case fault.To == load.ToLeader:
		from = []string{leader}
	case fault.To == load.ToEach:
		from = []string{names[before%len(names)]}
	default:
		for _, i := range order {
			if !fault.To.SparesLeader() || names[i] != leader {
				from = append(from, names[i])
			}
		}
		// Prefer nodes with fewer faults so far, so that two faults hit different nodes.
		slices.SortStableFunc(from, func(a, b string) int { return cmp.Compare(f.faultCounts[a], f.faultCounts[b]) })
	}
	from = moreslices.Filter(from, func(name string) bool { return !f.faulted[name] })
	count := fault.To.Count(len(names))
	if len(from) < count {
		return nil, "its target already had an active fault"
	}
	nodes = from[:count]
	slices.Sort(nodes)
	for _, name := range nodes {
		f.faulted[name] = true
		f.faultCounts[name]++
	}
	if faultHandlers[fault.Do].takesDown {
		f.downFaults++
	}
	return nodes, ""
}

// release marks nodes as free of faults, except for nodes that did not recover.
func (f *faults) release(nodes []string, takesDown bool) {
	f.mu.Lock()
	for _, name := range nodes {
		if f.store.runs(name) {
			delete(f.faulted, name)
		}
	}
	if takesDown {
		f.downFaults--
	}
	f.mu.Unlock()
	if takesDown {
		f.freed()
	}
}
