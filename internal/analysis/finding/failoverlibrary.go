package finding

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/execution/rerun"
)

// This file has the sentences on the clients of the stores' own libraries.

// Library describes what the clients of a store's own library went through in one failover.
type Library struct {
	Outage               int    // the index among the candidate's outages
	Name                 string // with its version
	Settings             string // "" at its defaults
	Remedy, RemedyOption string
	Back                 Wait
	Requests, Failed     int64
	Members              int
	MembersLost          *int // nil if unknown
}

// Worse returns the worse of two repeats of a failover. The receiver may be nil.
func (l *Library) Worse(other *Library) *Library {
	switch {
	case l == nil:
		return other
	case l.Back.AtLeast == other.Back.AtLeast && l.lost() != other.lost():
		return slices.MaxFunc([]*Library{l, other}, func(a, b *Library) int { return cmp.Compare(a.lost(), b.lost()) })
	case other.Back.compare(l.Back) > 0:
		return other
	}
	return l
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

func (l *Library) name() string { return l.Name + prefix(" with ", l.Settings) }

// FailedShare returns the share of the requests that failed, as in "33 %", or "" if none was due.
func (l *Library) FailedShare() string {
	switch {
	case l.Requests == 0:
		return ""
	case l.Failed > 0 && 100*l.Failed < l.Requests:
		return "< 1 %"
	}
	return fmt.Sprintf("%.0f %%", 100*float64(l.Failed)/float64(l.Requests))
}

func (l *Library) label() string {
	failing := textIf(l.Failed > 0, l.FailedShare()+" fail"+textIf(!l.Back.AtLeast, "ed"))
	return join(", ", l.Back.StateBack(), failing, stateLost(l.MembersLost, l.Members))
}

// clearlyBelow returns the time below which another recovery is clearly shorter.
func (w Wait) clearlyBelow() time.Duration {
	if w.AtLeast {
		return w.Time - time.Second
	}
	return min(w.Time/clearLead, w.Time-time.Second)
}

func (l *Library) beats(other *Library) bool {
	return l != nil && other != nil && !l.Back.AtLeast && l.Back.Time < other.Back.clearlyBelow() && !exceeds(l.MembersLost, other.MembersLost)
}

// libraryFaresWorse reports whether the store was back, and the library's clients lost more members than
// benchctl's or were back clearly later.
func (r *Recovery) libraryFaresWorse() bool {
	const margin = 2 * time.Second // both kinds of client saw the same election
	if r == nil || r.Library == nil || r.Store.AtLeast {
		return false
	}
	back := r.Library.Back
	later := !r.Clients.AtLeast && (back.AtLeast || back.Time > r.Clients.Time+margin)
	return later || r.Library.lost() > *cmp.Or(r.MembersLost, new(0))
}

// library returns the figures of some failover with the store's library, or nil.
func (s FailingStore) library() *Library {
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
		if l := s.library(); l != nil && name != libraryClients {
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
		if l := s.library(); l != nil {
			each = append(each, s.Name+": "+l.name())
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
					names = append(names, s.Name)
					shortest = slices.MinFunc([]Wait{shortest, r.Library.Back}, Wait.compare)
				}
			}
			if names == nil {
				continue
			}
			what := "lose members"
			if shortest.AtLeast {
				what = "are " + shortest.StateBack()
			}
			return "When " + StateFailure(silence) + ", " + those.NameClients() + " of " + joinFewNames(names) + " " + what + "."
		}
	}
	return ""
}

// Warnings returns, for each store whose library's clients fared worse than benchctl's, what they went
// through and the client setting that helps.
func (f LeaderFailures) Warnings() (sentences []string) {
	for _, s := range f.Stores {
		i := slices.IndexFunc(silenceFirst, func(silence bool) bool { return s.After(silence).libraryFaresWorse() })
		if i < 0 {
			continue
		}
		r := s.After(silenceFirst[i])
		l := r.Library
		effects := nonEmpty(
			textIf(l.Failed > 0, l.FailedShare()+" of their requests failed"),
			textIf(l.MembersLost != nil, stateLost(l.MembersLost, l.Members)+" (session timeout "+r.sessionTimeout()+")"),
		)
		text := fmt.Sprintf("When %s, %s of %s (%s) are %s%s.",
			StateFailure(silenceFirst[i]), l.kind(), s.Name, l.name(), l.Back.StateBack(), prefix(", with ", List(effects)))
		sentences = append(sentences, join(" ", text, s.remedy()))
	}
	return sentences
}

// Remedies returns the client settings that [LeaderFailures.Warnings] names.
func (f LeaderFailures) Remedies() (sentences []string) {
	for _, s := range f.Stores {
		sentences = append(sentences, s.remedy())
	}
	return nonEmpty(sentences...)
}

func (s FailingStore) remedy() string {
	for _, r := range s.recoveries() {
		if l := r.Library; r.libraryFaresWorse() && l.Remedy != "" {
			var flags []string
			for option := range strings.FieldsSeq(l.RemedyOption) {
				flags = append(flags, rerun.OptionFlag(option))
			}
			return "In " + s.Name + " clients, set " + l.Remedy + textIf(flags != nil, " (measure with "+strings.Join(flags, " ")+")") + "."
		}
	}
	return ""
}
