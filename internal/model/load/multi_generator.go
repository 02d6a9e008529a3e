package load

import (
	"fmt"

	"github.com/benchctl/benchctl/core/sample"
)

// Undivided returns why the load's threads cannot be divided among several load
// generators, or "" if they can. Load generators do not communicate during a phase.
func (l *Load) Undivided() string {
	if l.Clients > 0 {
		return "the threads share the sessions of `clients`, so only one load generator can execute them"
	}
	for _, phase := range l.Phases {
		why := l.undividedGroups(phase)
		if phase.Searches() {
			why = "has a rate search, which needs the latencies of all threads"
		}
		for _, share := range phase.Mix {
			switch target := share.Op.Target(); {
			case target == sample.TargetElection:
				why = "measures the time from one thread's resignation until another thread becomes leader"
			case target == sample.TargetBarrier && phase.For > 0:
				why = "uses a barrier and ends after a duration (`for`) instead of an operation count (`ops`)"
			}
		}
		if why != "" {
			return fmt.Sprintf("phase %s %s, so only one load generator can execute it", phase.Name, why)
		}
	}
	return ""
}

// undividedGroups returns why the groups of a phase cannot be divided among several load
// generators, or "" if they can.
func (l *Load) undividedGroups(p Phase) string {
	switch {
	case len(p.Groups) == 0:
		return ""
	case p.Watchers > 0:
		return "has groups with watchers"
	case !p.Fill && len(p.Groups) < len(l.Members(1)):
		return "leaves a group idle"
	}
	return ""
}
