package executor

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// pinsSessions reports whether a session stays at the node that its number selects, as long as
// that node works.
func pinsSessions(g driver.Guarantees) bool {
	return g.Connections > 0 && g.SharedConnections == 0 && g.HeldBy != driver.Primary
}

// outOfReach is a period in which clients could not reach a node.
type outOfReach struct {
	node        string
	from, until time.Duration
	silent      bool // the node was partitioned or paused, so its clients saw no error that told them to move
}

// cutOffNodes returns a function that reports whether the clients that first connected to a node
// were cut off from the store for over half of the lease time. They were if all nodes were out
// of reach, or if a node that they may have been using was paused or separated from them.
func cutOffNodes(phase load.Phase, faults []record.Fault, nodes []string, pinned bool, lease time.Duration) func(node int) bool {
	faults = moreslices.Filter(faults, func(f record.Fault) bool { return f.Phase == phase.Name })
	periods := periodsOutOfReach(phase, faults, lease)
	all := len(nodes) > 0 && longestOutOfReach(periods, nodes) > lease/2
	periods = slices.DeleteFunc(periods, func(r outOfReach) bool { return !r.silent })
	cut := map[string]bool{}
	for _, name := range nodes {
		if longestOutOfReach(periods, []string{name}) <= lease/2 {
			continue
		}
		// An earlier fault may have moved any client to this node. So may any fault that has
		// disconnected the clients of healthy nodes, as an election does in some stores.
		var last time.Duration
		for _, r := range periods {
			if r.node == name {
				last = max(last, r.from)
			}
		}
		moved := slices.ContainsFunc(faults, func(f record.Fault) bool { return f.Injected < last })
		cut[name] = true
		all = all || moved || !pinned
	}
	return func(node int) bool { return all || node < len(nodes) && cut[nodes[node]] }
}

func periodsOutOfReach(phase load.Phase, faults []record.Fault, lease time.Duration) (periods []outOfReach) {
	for _, f := range faults {
		silent := load.Action(f.Action) == load.Pause || slices.ContainsFunc(phase.Faults, func(planned load.PlannedFault) bool {
			return string(planned.Do) == f.Action && planned.Whom() == f.Target && blocksClients(planned, lease)
		})
		if !silent && !faultHandlers[load.Action(f.Action)].takesDown {
			continue
		}
		for _, node := range f.Nodes {
			periods = append(periods, outOfReach{node, f.Injected, cmp.Or(f.Undone, math.MaxInt64), silent})
		}
	}
	return periods
}

// blocksClients reports whether a network fault keeps renewals from arriving in time.
func blocksClients(f load.PlannedFault, lease time.Duration) bool {
	heavyLoss := f.Do == load.Loss && f.By.Share >= 0.5
	longDelay := f.Do == load.Delay && f.By.Time >= lease/4
	return f.From != load.FromNodes && (f.Do == load.Partition || heavyLoss || longDelay)
}

// longestOutOfReach returns the longest time in which all of the nodes were out of reach.
func longestOutOfReach(periods []outOfReach, nodes []string) (longest time.Duration) {
	// back returns the first time from `at` on at which a node was within reach.
	back := func(node string, at time.Duration) time.Duration {
		for {
			i := slices.IndexFunc(periods, func(r outOfReach) bool { return r.node == node && r.from <= at && at < r.until })
			if i < 0 {
				return at
			}
			at = periods[i].until
		}
	}
	for _, r := range periods {
		until := time.Duration(math.MaxInt64)
		for _, node := range nodes {
			until = min(until, back(node, r.from))
		}
		longest = max(longest, until-r.from)
	}
	return longest
}
