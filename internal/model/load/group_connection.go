package load

import (
	"cmp"
	"slices"
)

// Connections returns the names of the connections that the load's groups share, in order of
// first use.
func (l *Load) Connections() (names []string) {
	for _, g := range l.Groups {
		if g.Threads > 0 && g.Connection != "" && !slices.Contains(names, g.Connection) {
			names = append(names, g.Connection)
		}
	}
	return names
}

// connectionsBreach validates the groups that name a connection, and returns the first error,
// or nil.
func (l *Load) connectionsBreach() *Breach {
	for _, g := range l.Groups {
		if g.Connection == "" {
			continue
		}
		own := l.Of(g)
		native := slices.ContainsFunc(own.Phases, func(p Phase) bool { return p.Native && p.HasLocks() })
		first := l.Groups[slices.IndexFunc(l.Groups, func(other Group) bool { return other.Connection == g.Connection })]
		sameTarget := cmp.Or(g.Target, AimAny) == cmp.Or(first.Target, AimAny)
		if broken := cmp.Or(
			rule(own.InFlight() == 1, "connection", "group %s has both `connection` and `in-flight`: remove one", g.Name),
			rule(!native, "connection", "group %s has native locks or elections, which need one session per thread: remove `connection` or `native`", g.Name),
			rule(sameTarget, "connection", "groups %s and %s share a connection, so they need the same `target`", first.Name, g.Name),
		); broken != nil {
			return broken
		}
	}
	return nil
}
