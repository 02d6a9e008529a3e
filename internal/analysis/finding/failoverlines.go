package finding

import (
	"github.com/benchctl/benchctl/core/format"
)

// FailoverLine is one group of a store's clients in one failure. Tables have a row for it, and charts a line.
type FailoverLine struct {
	Store    int  // its index
	Remedied bool // the clients have the library's remedy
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
		if s.hasRemedy() {
			lines = append(lines, remedied)
		}
	}
	return lines
}

func (s FailingStore) hasRemedy() bool {
	return s.Crash != nil && s.Crash.Remedied != nil || s.Silence != nil && s.Silence.Remedied != nil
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

// Label states a line's figures for a chart.
func (f LeaderFailures) Label(l FailoverLine) string {
	name := f.Stores[l.Store].Name + textIf(l.Remedied, " with the remedy") + ": "
	switch {
	case l.Recovery == nil:
		return name + "not measured"
	case l.Recovery.Store.AtLeast:
		return name + "no failover within " + Wait{Time: l.Recovery.Store.Time}.String()
	}
	clients := "clients "
	if l.Library == nil {
		clients = ownClients + " "
	}
	return name + join(", ",
		textIf(!l.Remedied, "store "+l.Recovery.Store.String()),
		clients+l.Back().String(),
		textIf(l.Failed() != "", l.Failed()+" failed"),
		textIf(l.Lost() != "" && l.Lost()[0] != '0', l.Lost()+" members lost"),
	)
}
