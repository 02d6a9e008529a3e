package executor

import (
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// groupsOf returns the client groups that take part in a phase, as the archive stores them.
func groupsOf(l *load.Load, phase load.Phase, threads int) []record.Group {
	if len(l.Groups) == 0 {
		return nil
	}
	var groups []record.Group
	for _, m := range l.Members(threads) {
		if own, present := phase.Of(m.Name); present {
			groups = append(groups, record.Group{
				Name: m.Name, FirstThread: m.First, Threads: m.Threads,
				FirstWatcher: threads + m.FirstWatcher, Watchers: m.Watchers, OfferedRate: own.Offered(m.Threads),
			})
		}
	}
	if len(groups) > 1 { // the time of a single group is that of the phase
		for i := range groups {
			groups[i].OwnTime = true
			groups[i].Planned = max(phase.For, phase.UntilRecovered)
		}
	}
	return groups
}
