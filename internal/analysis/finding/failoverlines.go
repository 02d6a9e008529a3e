package finding

import (
	"github.com/benchctl/benchctl/core/format"
)

// FailoverLine is one group of a store's clients in one failure. Tables have a row for it, and charts a line.
type FailoverLine struct {
	Store    int    // its index
	Remedied bool   // the clients have the library's remedy
	Remedy   string // its name, if so
	// Library is nil if these are benchctl's clients, because the driver has no others.
	Library *Library
	// Recovery is nil if the failure was not measured with these clients.
	Recovery *Recovery
}

// Lines returns the same groups of clients for either failure.
func (f LeaderFailures) Lines(silence bool) (lines []FailoverLine) {
	for i, s := range f.Stores {
		r := s.After(silence)
		line := FailoverLine{Store: i, Recovery: r}
		remedied := FailoverLine{Store: i, Remedied: true}
		if r != nil {
			line.Library = r.Library
		}
		if r != nil && r.Remedied != nil {
			remedied.Recovery = r
			remedied.Library = r.Remedied
		}
		lines = append(lines, line)
		if s.remedied() != nil {
			remedied.Remedy = s.Library().RemedyName
			lines = append(lines, remedied)
		}
	}
	return lines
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
