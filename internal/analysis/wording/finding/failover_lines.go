package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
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
	// Attempted means that the clients were to be measured, so that views state the cause if they were not.
	Attempted bool

	silence bool
}

// NoReport is the cause for clients on which a failover has recorded nothing.
const NoReport = "the failover has no report on these clients"

// Lines returns a line for each group of clients after a silent leader, or else after a crash. Both have the same groups.
func (f LeaderFailures) Lines(silence bool) (lines []FailoverLine) {
	for i, s := range f.Stores {
		r := s.After(silence)
		groups := cmp.Or(r, &Recovery{})
		label := format.If(f.HasAdapters() && s.HasLibrary(), driverLanguage)
		first := FailoverLine{Store: i, Label: label, silence: silence}.with(r, groups.Library).because(groups.LibraryError)
		if r != nil && !r.hasLibrary() {
			first = FailoverLine{Store: i, Recovery: r, silence: silence}
		}
		lines = append(lines, first)
		if s.hasRemedy() {
			line := FailoverLine{Store: i, Label: label, Remedied: true, Remedy: s.Library().RemedyName, silence: silence}
			lines = append(lines, line.with(r, groups.Remedied).because(groups.RemedyError))
		}
		for n, clients := range s.adapters() {
			line := FailoverLine{Store: i, Label: s.labelAdapter(n), Adapter: clients.Adapter, Attempted: true, silence: silence}
			if r != nil {
				clients = r.Adapters[n]
			}
			lines = append(lines, line.with(r, clients))
		}
	}
	return lines
}

// LinesWithWorkload is like [LeaderFailures.Lines], with a further line for each store that [LeaderFailures.ShowsWorkload].
func (f LeaderFailures) LinesWithWorkload(silence bool) []FailoverLine {
	lines := f.Lines(silence)
	for i, s := range f.Stores {
		if f.ShowsWorkload(s) {
			lines = append(lines, FailoverLine{Store: i, Label: "the workload", Recovery: s.After(silence), silence: silence})
		}
	}
	slices.SortStableFunc(lines, func(a, b FailoverLine) int { return a.Store - b.Store })
	return lines
}

// ShowsWorkload reports whether a view needs the workload's recovery in addition to that of a store's library. If some store
// has no library, the workload's clients are the only ones that all stores have in common.
func (f LeaderFailures) ShowsWorkload(s FailingStore) bool {
	return s.workloadLags() || s.HasLibrary() && f.MixesClients()
}

// MixesClients reports whether only some stores were measured with the clients of a library.
func (f LeaderFailures) MixesClients() bool {
	lacksLibrary := func(s FailingStore) bool { return !s.HasLibrary() }
	return slices.ContainsFunc(f.Stores, lacksLibrary) && slices.ContainsFunc(f.Stores, FailingStore.HasLibrary)
}

// workloadLags reports whether the library's clients would hide how late the workload was back after some failure.
// One timeout does not count, because benchctl's clients wait that long before they move to another node.
func (s FailingStore) workloadLags() bool {
	return slices.ContainsFunc(s.recoveries(), func(r *Recovery) bool {
		if r.Library == nil || r.Store.AtLeast {
			return false
		}
		return r.Clients.AtLeast || r.Library.Back.ClearlyBefore(Wait{Time: r.Clients.Time - s.Timeout})
	})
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

// because adds the cause, if there is one, to a line without figures.
func (l FailoverLine) because(cause string) FailoverLine {
	if l.Recovery == nil && cause != "" {
		l.Unmeasured = cause
		l.Attempted = true
	}
	return l
}

// measuredLines returns the lines that have figures, except those with a remedy.
func (f LeaderFailures) measuredLines(silence bool) []FailoverLine {
	return slices.DeleteFunc(f.Lines(silence), func(l FailoverLine) bool { return l.Recovery == nil || l.Remedied })
}

// HasFigures reports whether the clients of some line were measured.
func (f LeaderFailures) HasFigures() bool {
	return len(f.measuredLines(false)) > 0 || len(f.measuredLines(true)) > 0
}

// WithOwnClients returns a copy whose lines have benchctl's clients where those of the library were not measured.
func (f LeaderFailures) WithOwnClients() (own LeaderFailures) {
	withoutLibraryError := func(r *Recovery) *Recovery {
		if r == nil {
			return nil
		}
		copied := *r
		copied.LibraryError = ""
		return &copied
	}
	for _, s := range f.Stores {
		s.Crash = withoutLibraryError(s.Crash)
		s.Silence = withoutLibraryError(s.Silence)
		own.Stores = append(own.Stores, s)
	}
	return own
}

// First reports whether this is the first line of its store. The others share its failover.
func (l FailoverLine) First() bool { return !l.Remedied && l.Adapter == "" }

func (l FailoverLine) stuck() bool { return l.Back().AtLeast }

// nameGroup returns words such as "etcd's clients" or "ZooKeeper's kazoo clients".
func (f LeaderFailures) nameGroup(l FailoverLine) string {
	return f.Stores[l.Store].Label + "'s" + prefix(" ", l.Label) + " clients"
}

// hasRemedy reports whether the store has a line for clients with a remedy. Only a measured library names it.
func (s FailingStore) hasRemedy() bool {
	attempted := func(r *Recovery) bool { return r.Library != nil && r.RemedyError != "" }
	return s.remedied() != nil || slices.ContainsFunc(s.recoveries(), attempted)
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

// StoreBack returns the time until the store was back, with the timeout that governs it. The line's clients
// need not have been measured, but its failure must.
func (f LeaderFailures) StoreBack(l FailoverLine) string {
	s := f.Stores[l.Store]
	return s.After(l.silence).Store.String() + s.StateTimeout(l.silence)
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
	return format.If(l.Library.Back.AtLeast, "> ") + format.Integer(l.Library.Failed)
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
