package load

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

var groupName = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)

// Breach validates the group's name, threads, target and connection, and returns the first error, or nil.
func (g Group) Breach() *Breach {
	_, notOp := sample.ParseOp(g.Name)
	return cmp.Or(
		rule(groupName.MatchString(g.Name) && len(g.Name) <= maxGroupName, "name",
			"a group's name should be at most %d lower-case letters, digits and hyphens, starting with a letter", maxGroupName),
		rule(notOp != nil, "name", "%s is the name of an operation: choose another name", g.Name),
		within("threads", g.Threads, Span[int64]{0, Limits.Active.Max}),
		rule(g.Target == "" || slices.Contains(Aims, g.Target), "target", "target: %q is not one of %s", g.Target, Aims),
		rule(g.Connection == "" || groupName.MatchString(g.Connection), "connection",
			"connection: %q should be lower-case letters, digits and hyphens, starting with a letter", g.Connection),
	)
}

// GroupsBreach validates the load's groups together, and returns the first error, or nil.
func (l *Load) GroupsBreach() *Breach {
	if len(l.Groups) > maxGroups {
		return rule(false, "", "too many groups: %d (the maximum is %d)", len(l.Groups), maxGroups)
	}
	for i, g := range l.Groups {
		broken := cmp.Or(g.Breach(), g.Keys.Breach(), g.Values.Breach(),
			rule(g.Owner == "" || l.group(g.Owner) >= 0, "keys", "there is no group %q", g.Owner),
			rule(l.group(g.Name) == i, "name", "the name is used twice"),
			rule(!slices.ContainsFunc(l.Groups, func(other Group) bool { return other.Owner == g.Owner && other.Keys != g.Keys }), "keys",
				"its keys differ from those of a group that shares them"),
		)
		if broken != nil {
			return rule(false, "", "group %s: %s", g.Name, broken.Problem)
		}
	}
	threads, watchers := l.GroupThreads(), l.Watchers()
	return cmp.Or(
		rule(threads > 0, "", "every group has 0 threads: give at least one group a thread"),
		rule(int64(threads) <= Limits.Active.Max, "", "the groups have %d threads in total, and the limit is %d", threads, Limits.Active.Max),
		rule(int64(watchers) <= Limits.Watchers.Max, "", "the groups have %d watchers in total, and the limit is %d", watchers, Limits.Watchers.Max),
	)
}

// group returns the index of the named group, or -1.
func (l *Load) group(name string) int {
	return slices.IndexFunc(l.Groups, func(g Group) bool { return g.Name == name })
}

// BreachIn validates what the group does in a phase, and returns the first error, or nil.
func (g Group) BreachIn(p Phase) *Breach {
	own, _ := p.Of(g.Name)
	return cmp.Or(
		rule(own.Until == nil && own.Groups == nil, "until", "a group cannot search for a rate: sweep its `rate` with a parameter"),
		rule(p.TotalOps == 0, "total-ops", "a phase with groups cannot have `total-ops`: use `ops`"),
		rule(p.TimeLimit == 0, "time-limit", "a phase with groups cannot have `time-limit`: use `for`"),
		rule(!own.HasBarrier(), "mix", "a barrier waits for all threads of the run, so a group cannot use it"),
		own.validatePool(g.Pooled),
		own.Breach(&Load{Keys: g.Keys, Values: g.Values}),
	)
}

// validateGroups validates a phase of a load that has groups.
func (p Phase) validateGroups(l *Load) *Breach {
	for i, own := range p.Groups {
		at := l.group(own.Name)
		if at < 0 || l.Groups[at].Threads == 0 || slices.ContainsFunc(p.Groups[:i], func(other Phase) bool { return other.Name == own.Name }) {
			return rule(false, "groups", "group %q is unknown, has no threads or is listed twice", own.Name)
		}
		if broken := l.Groups[at].BreachIn(p); broken != nil {
			return &Breach{broken.Field, fmt.Sprintf("group %s: %s", own.Name, broken.Problem)}
		}
	}
	summed := p.WithGroups(p.Groups)
	return cmp.Or(
		rule(len(p.Groups) > 0, "groups", "none of its groups has a thread"),
		rule(p.Warmup || slices.ContainsFunc(p.Groups, func(own Phase) bool { return !own.Background }), "groups",
			"there is no load to measure: give a rate or threads to a group that is not in the background"),
		rule(slices.Equal(p.Mix, summed.Mix) && p.Watchers == summed.Watchers, "groups", "its mix and watchers are not those of its groups"),
		rule(p.Rate == 0 && p.Think == 0 && p.Active == 0 && p.Until == nil, "groups", "only its groups can set the pace"),
	)
}
