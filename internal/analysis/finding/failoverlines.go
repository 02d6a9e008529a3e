package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/format"
)

// FailoverLine is one group of a store's clients in one failure. Tables have a row for it, and charts a line.
type FailoverLine struct {
	Store    int    // its index
	Remedied bool   // the clients have the library's remedy
	Remedy   string // its name, if so
	Adapter  string // as the user named it, if one supplied the clients
	// Label tells the libraries of a store apart, as in "Go" or "kazoo". It is "" if no store has an adapter.
	Label string
	// Library is nil if these are benchctl's clients, because the driver has no others.
	Library *Library
	// Recovery is nil if the failure was not measured with these clients. Unmeasured then has the cause.
	Recovery   *Recovery
	Unmeasured string
}

// NoReport is the cause for clients on which a failover has recorded nothing.
const NoReport = "the failover has no report on these clients"

// Lines returns the same groups of clients for either failure.
func (f LeaderFailures) Lines(silence bool) (lines []FailoverLine) {
	for i, s := range f.Stores {
		r := s.After(silence)
		groups := cmp.Or(r, &Recovery{})
		label := textIf(f.HasAdapters() && s.Library() != nil, driverLanguage)
		first := FailoverLine{Store: i, Label: label}.with(r, groups.Library)
		if r != nil && r.Library == nil {
			first = FailoverLine{Store: i, Recovery: r}
		}
		lines = append(lines, first)
		if s.remedied() != nil {
			line := FailoverLine{Store: i, Label: label, Remedied: true, Remedy: s.Library().RemedyName}
			lines = append(lines, line.with(r, groups.Remedied))
		}
		for n, clients := range s.adapters() {
			line := FailoverLine{Store: i, Label: s.labelAdapter(n), Adapter: clients.Adapter}
			if r != nil {
				clients = r.Adapters[n]
			}
			lines = append(lines, line.with(r, clients))
		}
	}
	return lines
}

// with adds the figures of some clients, or the reason why there are none.
func (l FailoverLine) with(r *Recovery, clients *Library) FailoverLine {
	switch {
	case r == nil:
		l.Unmeasured = "no clients were observed in this failure"
	case clients == nil:
		l.Unmeasured = NoReport
	case clients.Unmeasured != "":
		l.Unmeasured = clients.Unmeasured
	default:
		l.Recovery = r
		l.Library = clients
	}
	return l
}

// measuredLines returns the lines that have figures, except those with a remedy.
func (f LeaderFailures) measuredLines(silence bool) []FailoverLine {
	return slices.DeleteFunc(f.Lines(silence), func(l FailoverLine) bool { return l.Recovery == nil || l.Remedied })
}

// First reports whether this is the first line of its store. The others share its failover.
func (l FailoverLine) First() bool { return !l.Remedied && l.Adapter == "" }

func (l FailoverLine) stuck() bool { return l.Back().AtLeast }

// nameGroup returns words such as "etcd's clients" or "ZooKeeper's kazoo clients".
func (f LeaderFailures) nameGroup(l FailoverLine) string {
	return f.Stores[l.Store].label() + "'s" + prefix(" ", l.Label) + " clients"
}

// remedied returns the figures of some failover with the library's remedy, or nil.
func (s FailingStore) remedied() *Library {
	for _, r := range s.recoveries() {
		if r.Library != nil && r.Remedied != nil {
			return r.Remedied
		}
	}
	return nil
}

// StoreBack returns the time until the store was back, with the timeout that governs it.
func (f LeaderFailures) StoreBack(l FailoverLine) string {
	s := f.Stores[l.Store]
	return l.Recovery.Store.String() + s.StateTimeout(l.Recovery == s.Silence)
}

// Back returns the time until the clients were back.
func (l FailoverLine) Back() Wait {
	if l.Library != nil {
		return l.Library.Back
	}
	return l.Recovery.Clients
}

// Failed returns the number of the library's failed requests, which all stores get at the same rate.
func (l FailoverLine) Failed() string {
	if l.Library == nil {
		return ""
	}
	return textIf(l.Library.Back.AtLeast, "> ") + format.Integer(l.Library.Failed)
}

// Lost returns words such as "22 of 50", or "" if the lost members are unknown.
func (l FailoverLine) Lost() string {
	lost, members := l.Recovery.MembersLost, l.Recovery.Members
	if l.Library != nil {
		lost, members = l.Library.MembersLost, l.Library.Members
	}
	if lost == nil {
		return ""
	}
	return format.Integer(*lost) + " of " + format.Integer(members)
}

// LostSome reports whether these clients are known to have lost a session.
func (l FailoverLine) LostSome() bool {
	if l.Library != nil {
		return l.Library.lost() > 0
	}
	return l.Recovery.MembersLost != nil && *l.Recovery.MembersLost > 0
}
