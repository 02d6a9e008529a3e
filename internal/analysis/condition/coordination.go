package condition

import (
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// coordination counts what a measured phase has besides its threads.
type coordination struct{ watchers, locks, liveClients int }

// describeCoordination states the numbers of watchers, locks and live clients that all runs have in common. It
// takes them from the workload's phases, because a parameter may have any name.
func describeCoordination(l *comparison.Workload) string {
	if l.Details.Definition == nil {
		return ""
	}
	var common coordination
	seen := map[string]bool{} // by parameters, because binding them is slow
	for i, r := range l.Runs {
		if r.Origin != nil || r.WorkloadSHA256 != l.Runs[0].WorkloadSHA256 {
			return ""
		}
		id := format.Pairs(r.Params)
		if seen[id] {
			continue
		}
		seen[id] = true
		bound, _, err := l.Details.Definition.Bind(r.Params)
		if err != nil {
			return ""
		}
		own := coordinationOf(bound)
		if i == 0 {
			common = own
		}
		common = common.sharedWith(own)
		if common == (coordination{}) {
			return ""
		}
	}
	count := func(n int, noun string) string { return phrase.If(n > 0, format.Count(n, noun)) }
	return phrase.JoinNames(count(common.watchers, "watcher"), count(common.locks, "lock"), count(common.liveClients, "live client"))
}

// sharedWith sets the numbers that differ to 0.
func (c coordination) sharedWith(other coordination) coordination {
	shared := func(a, b int) int {
		if a != b {
			return 0
		}
		return a
	}
	return coordination{shared(c.watchers, other.watchers), shared(c.locks, other.locks), shared(c.liveClients, other.liveClients)}
}

// coordinationOf returns the highest numbers of any measured phase.
func coordinationOf(l *load.Load) (most coordination) {
	takesLock := func(s load.Share) bool { return s.Weight > 0 && s.Op.Target() == sample.TargetLock }
	for _, phase := range l.Phases {
		if phase.Warmup {
			continue
		}
		var own coordination
		counted := map[string]bool{} // groups with the same owner share their locks
		for _, group := range l.Members(1) {
			p, _ := phase.Of(group.Name)
			own.watchers += p.Watchers
			if slices.ContainsFunc(p.Mix, takesLock) && !counted[group.Owner] {
				counted[group.Owner] = true
				own.locks += group.Keys.Count
			}
		}
		most.watchers = max(most.watchers, own.watchers)
		most.locks = max(most.locks, own.locks)
		most.liveClients = max(most.liveClients, phase.LiveClients)
	}
	return most
}
