package load

import "slices"

// Group is a range of a run's threads that has its own keys and values. Thread numbers are
// assigned to the groups in order. [Phase.Groups] specifies what each group does in a
// phase.
type Group struct {
	Name    string `json:"name"`
	Threads int    `json:"threads"` // 0 turns the group off
	Keys    Keys   `json:"keys"`
	// Owner names the group that declares this group's keys. It is empty if the keys are
	// declared at the top level of the workload. Groups with the same owner use the same
	// shared keys.
	Owner  string `json:"owner,omitempty"`
	Values Values `json:"values"`
	Target Aim    `json:"target,omitempty"` // empty means AimAny
	// Connection names the session that the group's threads and watchers share, also with
	// other groups. If it is empty, they have their own sessions.
	Connection string `json:"connection,omitempty"`
	// Pooled means that the threads share one [Schedule]. Otherwise each has its own arrivals.
	Pooled bool `json:"pooled,omitempty"`
}

// Pooled reports whether the threads of the load, or of any group, share a [Schedule].
func (l *Load) Pooled() bool {
	return l.Pool > 0 || slices.ContainsFunc(l.Groups, func(g Group) bool { return g.Pooled && g.Threads > 0 })
}

// Aim selects the nodes to which a group's sessions connect.
type Aim string

// The values of Aim.
const (
	AimAny       Aim = "any"
	AimLeader    Aim = "leader"
	AimFollowers Aim = "followers"
)

// Aims lists the values of Aim.
var Aims = Words[Aim]{AimAny, AimLeader, AimFollowers}

// Aimed reports whether the group has sessions that must connect to certain nodes.
func (g Group) Aimed() bool {
	return g.Threads > 0 && (g.Target == AimLeader || g.Target == AimFollowers)
}

// Members is a group together with its thread and watcher numbers, which are the same in
// every phase. In samples, watcher n appears as thread n + T, where T is the number of
// threads in the run.
type Members struct {
	Group
	First                  int // number of the first thread
	FirstWatcher, Watchers int // the most watchers that the group has in any phase
}

// Has reports whether a thread belongs to the group.
func (m Members) Has(thread int) bool { return thread >= m.First && thread < m.First+m.Threads }

// GroupThreads returns the total number of threads in the load's groups. It is 0 for a load
// without groups, which runs with any number of threads.
func (l *Load) GroupThreads() (n int) {
	for _, g := range l.Groups {
		n += g.Threads
	}
	return n
}

// Members returns the groups that have threads. For a load without groups, it returns one
// unnamed group that has all of the run's threads.
func (l *Load) Members(threads int) []Members {
	if len(l.Groups) == 0 {
		return []Members{{Threads: threads, Keys: l.Keys, Values: l.Values, Pooled: l.Pool > 0, Watchers: l.Watchers()}}
	}
	var all []Members
	thread, watcher := 0, 0
	for _, g := range l.Groups {
		if g.Threads == 0 {
			continue
		}
		m := Members{Group: g, First: thread, FirstWatcher: watcher}
		for _, phase := range l.Phases {
			for _, own := range phase.Groups {
				if own.Name == g.Name {
					m.Watchers = max(m.Watchers, own.Watchers)
				}
			}
		}
		all = append(all, m)
		thread, watcher = thread+m.Threads, watcher+m.Watchers
	}
	return all
}

// GroupOf returns the element of [Load.Members] that contains the given thread.
func (l *Load) GroupOf(thread, threads int) Members {
	all := l.Members(threads)
	return all[max(slices.IndexFunc(all, func(m Members) bool { return m.Has(thread) }), 0)]
}

// Of returns the phase as the named group executes it, and reports whether that group
// takes part. If the group does not take part, the returned phase has an empty mix. A
// phase without groups is returned unchanged.
func (p Phase) Of(group string) (Phase, bool) {
	if len(p.Groups) == 0 {
		return p, true
	}
	var own Phase
	i := slices.IndexFunc(p.Groups, func(phase Phase) bool { return phase.Name == group })
	if i >= 0 {
		own = p.Groups[i]
	}
	own.Name = p.Name
	own.Warmup = p.Warmup
	own.For = p.For
	own.Ops = p.Ops
	own.Fill = p.Fill
	own.Auto = p.Auto
	own.Native = p.Native
	own.Faults = p.Faults
	own.Faulty = p.Faulty
	own.CompactEvery, own.LiveClients = p.CompactEvery, p.LiveClients
	own.UntilRecovered = p.UntilRecovered
	return own, i >= 0
}

// Each returns [Phase.Of] for each group in the phase. If the phase has no groups, Each
// returns only the phase itself.
func (p Phase) Each() []Phase {
	if len(p.Groups) == 0 {
		return []Phase{p}
	}
	each := make([]Phase, len(p.Groups))
	for i, phase := range p.Groups {
		each[i], _ = p.Of(phase.Name)
	}
	return each
}

// WithGroups returns a copy of the phase that has the given groups. The copy's mix
// combines the groups' mixes, and its watcher count is the total of all groups.
func (p Phase) WithGroups(groups []Phase) Phase {
	p.Groups = groups
	p.Mix = nil
	p.Watchers = 0
	for _, phase := range groups {
		p.Watchers += phase.Watchers
		for _, share := range phase.Mix {
			i := slices.IndexFunc(p.Mix, func(s Share) bool { return s.Op == share.Op })
			if i < 0 {
				i = len(p.Mix)
				p.Mix = append(p.Mix, Share{Op: share.Op})
			}
			p.Mix[i].Weight += share.Weight / float64(len(groups))
		}
	}
	return p
}

// Of returns the part of the load that group g executes. The result has no groups.
func (l *Load) Of(g Group) *Load {
	if len(l.Groups) == 0 {
		return l
	}
	own := &Load{Name: l.Name, Version: l.Version, Keys: g.Keys, Values: g.Values, FullSpeed: l.FullSpeed}
	for _, phase := range l.Phases {
		phase, _ = phase.Of(g.Name)
		own.Phases = append(own.Phases, phase)
	}
	return own
}

// Each returns [Load.Of] for each group that has threads, or the load itself if it has no
// groups.
func (l *Load) Each() []*Load {
	var each []*Load
	for _, m := range l.Members(1) {
		each = append(each, l.Of(m.Group))
	}
	return each
}

// Offered returns the mean total arrival rate of a phase, in operations per second. It is 0
// if any of the phase's threads run in a closed loop.
func (l *Load) Offered(p Phase, threads int) (rate float64) {
	for _, m := range l.Members(threads) {
		switch own, present := p.Of(m.Name); {
		case !present:
		case own.Rate == 0:
			return 0
		default:
			rate += own.Offered(m.Threads)
		}
	}
	return rate
}

// Shares reports whether two groups use the same shared keys.
func (g Group) Shares(other Group) bool {
	return g.Keys.Space == SpaceShared && other.Keys.Space == SpaceShared && g.Owner == other.Owner
}

// filler is a thread's rank among the threads that fill its shared keys in a phase.
type filler struct{ rank, of int64 }

func (l *Load) filler(p Phase, thread, threads int) (f filler) {
	own := l.GroupOf(thread, threads)
	for _, m := range l.Members(threads) {
		if _, present := p.Of(m.Name); present && m.Shares(own.Group) {
			f.rank += int64(min(max(thread-m.First, 0), m.Threads))
			f.of += int64(m.Threads)
		}
	}
	return f
}
