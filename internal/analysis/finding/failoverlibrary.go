package finding

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
)

// This file has the sentences on the clients of the stores' own libraries.

// Library describes what the clients of a store's own library went through in one failover.
type Library struct {
	Outage      int    // the index among the candidate's outages
	Name        string // with its version
	Settings    string // "" at its defaults
	Remedy      string
	RemedyName  string // such as "keepalive"
	Caveat      string
	Rate        float64 // in requests per second; 0 if unknown
	Repeats     int     // the failovers of which this is the worst
	Back        Wait
	Failed      int64
	Members     int
	MembersLost *int // nil if unknown
}

// Worse returns the worse of two repeats of a failover. Either may be nil.
func (l *Library) Worse(other *Library) *Library {
	switch {
	case l == nil || other == nil:
		return cmp.Or(l, other)
	case l.Back.AtLeast == other.Back.AtLeast && l.lost() != other.lost():
		return slices.MaxFunc([]*Library{l, other}, func(a, b *Library) int { return cmp.Compare(a.lost(), b.lost()) })
	case other.Back.compare(l.Back) > 0:
		return other
	}
	return l
}

// Repeated is like [Library.Worse], and counts the repeats of both.
func (l *Library) Repeated(other *Library) *Library {
	if l == nil || other == nil {
		return cmp.Or(l, other)
	}
	worse := *l.Worse(other)
	worse.Repeats = l.Repeats + other.Repeats
	return &worse
}

// lost returns the number of members that are known to be lost.
func (l *Library) lost() int { return *cmp.Or(l.MembersLost, new(0)) }

const (
	defaultClients = "default clients"
	libraryClients = "library clients"
)

func (l *Library) kind() string {
	if l.Settings != "" {
		return libraryClients
	}
	return defaultClients
}

// Describe names the library, and any departures from its defaults.
func (l *Library) Describe() string { return l.Name + prefix(" with ", l.Settings) }

// ClearlyBefore reports whether one recovery was shorter than another by more than chance.
func (w Wait) ClearlyBefore(other Wait) bool {
	limit := other.Time - time.Second
	if !other.AtLeast {
		limit = min(limit, other.Time/clearLead)
	}
	return !w.AtLeast && w.Time < limit
}

func (l *Library) beats(other *Library) bool {
	return l != nil && other != nil && l.Back.ClearlyBefore(other.Back) && !exceeds(l.MembersLost, other.MembersLost)
}

// Library returns the figures of some failover with the store's library, or nil.
func (s FailingStore) Library() *Library {
	for _, r := range s.recoveries() {
		if r.Library != nil {
			return r.Library
		}
	}
	return nil
}

// LibraryBack returns the longer recovery of the library's clients. It is unknown unless they were observed
// after both failures, and the store was back.
func (s FailingStore) LibraryBack() (longest Wait, known bool) {
	for _, r := range []*Recovery{s.Crash, s.Silence} {
		if r == nil || r.Library == nil || r.Store.AtLeast {
			return Wait{}, false
		}
		longest = slices.MaxFunc([]Wait{longest, r.Library.Back}, Wait.compare)
	}
	return longest, true
}

// NameClients names the kind of client with which the answer leads.
func (f LeaderFailures) NameClients() string {
	name := ownClients
	for _, s := range f.Stores {
		if l := s.Library(); l != nil && name != libraryClients {
			name = l.kind()
		}
	}
	return name
}

// Libraries names the library of each store, as in "default clients (etcd: clientv3 3.7.4)". It returns ""
// if none was measured.
func (f LeaderFailures) Libraries() string {
	var each []string
	for _, s := range f.Stores {
		if l := s.Library(); l != nil {
			each = append(each, s.label()+": "+l.Describe())
		}
	}
	return textIf(each != nil, f.NameClients()+" ("+joinFewClauses(each)+")")
}

// harm names the stores whose library's clients were not back although the store was. If there are none,
// it names those whose library's clients lost members, or else it returns "".
func (f LeaderFailures) harm() string {
	stuck := func(l *Library) bool { return l.Back.AtLeast }
	lostMembers := func(l *Library) bool { return l.lost() > 0 }
	for _, harmed := range []func(*Library) bool{stuck, lostMembers} {
		for _, silence := range silenceFirst {
			var those LeaderFailures
			var names []string
			shortest := Wait{Time: math.MaxInt64, AtLeast: true}
			for _, s := range f.Stores {
				if r := s.After(silence); r != nil && r.Library != nil && !r.Store.AtLeast && harmed(r.Library) {
					those.Stores = append(those.Stores, s)
					names = append(names, s.label())
					shortest = slices.MinFunc([]Wait{shortest, r.Library.Back}, Wait.compare)
				}
			}
			if names == nil {
				continue
			}
			what := "lose sessions"
			if shortest.AtLeast {
				what = "are " + shortest.StateBack()
			}
			return "When " + those.StateFailure(silence) + ", " + those.NameClients() + " of " + joinFewNames(names) + " " + what + "."
		}
	}
	return ""
}

// compareStuckClients gives the figures of both stores after a silence, if the clients of one of two are not back
// although their store is. Otherwise it returns "".
func (f LeaderFailures) compareStuckClients() string {
	var stuck, back []string
	for _, s := range f.Stores {
		r := s.Silence
		switch {
		case r == nil || r.Library == nil || r.Store.AtLeast:
			return ""
		case r.Library.Back.AtLeast && r.Remedied != nil:
			stuck = append(stuck, s.label()+" are "+r.Library.Back.StateBack()+" ("+r.Remedied.Back.String()+" if busy and with "+r.Library.RemedyName+")")
		case r.Library.Back.AtLeast:
			stuck = append(stuck, s.label()+" are "+r.Library.Back.StateBack())
		default:
			back = append(back, s.label()+" are "+r.Library.Back.StateBack())
		}
	}
	if len(stuck) != 1 || len(back) != 1 {
		return ""
	}
	return "When " + f.StateFailure(true) + ", " + f.NameClients() + " of " + stuck[0] + ", and those of " + back[0] + "."
}

// Warnings says which library's clients came to harm, if any did.
func (f LeaderFailures) Warnings() []string { return nonEmpty(f.harm()) }

// Remedies spells out the client settings that were measured, with the condition under which their figures hold.
// If a plugin could not measure one, it is named only for clients that came to harm.
func (f LeaderFailures) Remedies() string {
	var sentences []string
	for _, s := range f.Stores {
		l := s.Library()
		remedied := s.remedied()
		switch {
		case l == nil || l.Remedy == "":
		case remedied != nil:
			condition := cmp.Or(textIf(remedied.Caveat != l.Caveat, remedied.Caveat), "clients that only watch may wait longer")
			sentences = append(sentences, "For "+s.label()+", "+l.RemedyName+" means "+l.Remedy+"; "+condition+".")
		case LeaderFailures{Stores: []FailingStore{s}}.harm() != "":
			sentences = append(sentences, "Clients of "+s.label()+" may recover sooner with "+l.Remedy+" (not measured).")
		}
	}
	return strings.Join(slices.Compact(sentences), " ") // the sizes of one store follow each other
}

// Caveats returns a clause for each condition of the failovers that favours or harms some store.
func (f LeaderFailures) Caveats() []string {
	var frozen, accepting, caveats []string
	for _, s := range f.Stores {
		if s.froze() {
			frozen = append(frozen, s.label())
		}
		if s.froze() && s.Silence.LeaderAccepted {
			accepting = append(accepting, s.label())
		}
		l := s.Library()
		if l != nil && !slices.Contains(caveats, l.Caveat) {
			caveats = append(caveats, l.Caveat)
		}
	}
	return nonEmpty(slices.Concat([]string{
		textIf(frozen != nil, "without CAP_NET_ADMIN or the permission to trace it, a leader only freezes"),
		textIf(frozen != nil, "unlike a machine without power, the frozen leader"+textIf(len(frozen) < len(f.Stores), " of "+joinFewNames(frozen))+" still acknowledged packets"),
		textIf(accepting != nil, "the frozen leader of "+joinFewNames(accepting)+" still accepted connections"),
	}, caveats)...)
}
