package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file has the sentences on the clients of the stores' own libraries.

// Library describes what the clients of one library went through in one failover.
type Library struct {
	Outage      int    // the index among the candidate's outages
	Adapter     string // as the user named it; "" for the driver's own library
	Unmeasured  string // the cause, if some repeat was not measured; the figures then mean nothing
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
	case l.Unmeasured != "":
		return l
	case other.Unmeasured != "":
		return other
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
	if other.Shortest > 0 {
		other = Wait{Time: other.Shortest}
	}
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

// HasLibrary reports whether some failover had clients of the store's library, even if they were not measured.
func (s FailingStore) HasLibrary() bool {
	return slices.ContainsFunc(s.recoveries(), (*Recovery).hasLibrary)
}

func (r *Recovery) hasLibrary() bool { return r.Library != nil || r.LibraryError != "" }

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
	if f.HasAdapters() {
		return "each library's clients"
	}
	name := OwnClients
	for _, s := range f.Stores {
		if l := s.Library(); l != nil && name != libraryClients {
			name = l.kind()
		}
	}
	if name == OwnClients && slices.ContainsFunc(f.Stores, FailingStore.HasLibrary) {
		return libraryClients // their settings are not known
	}
	return name
}

// Libraries names the library of each store, as in "default clients (etcd: clientv3 3.7.4)". It returns ""
// if none was measured.
func (f LeaderFailures) Libraries() string {
	var each []string
	for _, s := range f.Stores {
		if l := s.Library(); l != nil {
			each = append(each, s.Label+": "+l.Describe())
		}
	}
	name := f.NameClients()
	if f.HasAdapters() {
		name = driverLanguage + " clients"
	}
	own := format.If(each != nil, name+" ("+joinFewClauses(each)+")")
	return List(nonEmpty(append([]string{own}, f.describeAdapters()...)...))
}

// harm names the libraries' clients that were not back although their store was. If there are none,
// it names those that lost members, or else it returns "".
func (f LeaderFailures) harm() string {
	for _, harmed := range []func(FailoverLine) bool{FailoverLine.stuck, FailoverLine.LostSome} {
		for _, silence := range silenceFirst {
			lines := f.harmedLines(silence, harmed)
			if len(lines) == 0 {
				continue
			}
			shortest := shortestWait(lines)
			if shortest.AtLeast {
				return f.stateOutcome(silence, lines, "are "+shortest.StateBack())
			}
			return f.stateOutcome(silence, lines, "lose sessions")
		}
	}
	return ""
}

func (f LeaderFailures) harmedLines(silence bool, harmed func(FailoverLine) bool) []FailoverLine {
	return moreslices.Filter(f.measuredLines(silence), func(l FailoverLine) bool {
		return l.Library != nil && !l.Recovery.Store.AtLeast && harmed(l)
	})
}

func shortestWait(lines []FailoverLine) Wait {
	return slices.MinFunc(lines, func(a, b FailoverLine) int { return a.Back().compare(b.Back()) }).Back()
}

// stateOutcome returns a sentence on some groups of clients.
func (f LeaderFailures) stateOutcome(silence bool, lines []FailoverLine, outcome string) string {
	var those LeaderFailures
	var stores, groups []string
	for _, line := range lines {
		those.Stores = append(those.Stores, f.Stores[line.Store])
		stores = append(stores, f.Stores[line.Store].Label)
		groups = append(groups, f.nameGroup(line))
	}
	who := those.NameClients() + " of " + joinFewNames(stores)
	switch {
	case lines[0].Library == nil:
		who = OwnClients + " of " + joinFewNames(stores)
	case f.HasAdapters():
		who = joinFewNames(groups)
	}
	return "When " + those.StateFailure(silence) + ", " + who + " " + outcome + "."
}

// StateNeededRemedies names the stores whose default clients came back from a silence only with their library's remedy.
func (f LeaderFailures) StateNeededRemedies() (text string) {
	for _, s := range f.Stores {
		r := s.Silence
		if r != nil && r.Library != nil && r.Library.Back.AtLeast && r.Remedied != nil && !r.Remedied.Back.AtLeast {
			text = join(" ", text, "The clients of "+s.Label+" need "+r.Library.RemedyName+".")
		}
	}
	return text
}

// compareStuckClients gives the figures of both stores after a silence, if the clients of one of two are not back
// although their store is. Otherwise it returns "".
func (f LeaderFailures) compareStuckClients() string {
	var stuck, back []string
	for _, s := range f.Stores {
		r := s.Silence
		switch {
		case r == nil || r.Library == nil || r.Store.AtLeast || f.HasAdapters():
			return ""
		case r.Library.Back.AtLeast && r.Remedied != nil:
			stuck = append(stuck, s.Label+" are "+r.Library.Back.StateBack()+" ("+r.Remedied.Back.String()+" if busy and with "+r.Library.RemedyName+")")
		case r.Library.Back.AtLeast:
			stuck = append(stuck, s.Label+" are "+r.Library.Back.StateBack())
		default:
			back = append(back, s.Label+" are "+r.Library.Back.StateBack())
		}
	}
	if len(stuck) != 1 || len(back) != 1 {
		return ""
	}
	return "When " + f.StateFailure(true) + ", " + f.NameClients() + " of " + stuck[0] + ", and those of " + back[0] + "."
}

// stuckWorkload names the stores on which the workload's requests were not back although the store was, or
// returns "". A library's clients only read and write, so their figures would hide a lock that hangs.
func (f LeaderFailures) stuckWorkload() string {
	for _, silence := range silenceFirst {
		var stores []string
		var waits []Wait
		for _, s := range f.Stores {
			r := s.After(silence)
			if r != nil && r.Clients.AtLeast && !r.Store.AtLeast && r.hasOtherClients() {
				stores = append(stores, s.Label)
				waits = append(waits, r.Clients)
			}
		}
		if stores != nil {
			shortest := slices.MinFunc(waits, Wait.compare)
			return "When " + f.StateFailure(silence) + ", the workload itself on " + joinFewNames(stores) + " is " + shortest.StateBack() + "."
		}
	}
	return ""
}

func (r *Recovery) hasOtherClients() bool { return r.Library != nil || len(r.Adapters) > 0 }

// Warnings says which library's clients came to harm, and where the workload did.
func (f LeaderFailures) Warnings() []string { return nonEmpty(f.harm(), f.stuckWorkload()) }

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
			condition := remedied.Caveat
			if condition == "" || condition == l.Caveat {
				condition = "clients that only watch may wait longer"
			}
			sentences = append(sentences, "For "+s.Label+", "+l.RemedyName+" means "+l.Remedy+"; "+condition+".")
		case slices.ContainsFunc(s.recoveries(), (*Recovery).harmedOwnLibrary):
			clients := format.Capitalize(format.If(f.HasAdapters(), driverLanguage+" ") + "clients of ")
			sentences = append(sentences, clients+s.Label+" may recover sooner with "+l.Remedy+" (not measured).")
		}
	}
	return strings.Join(slices.Compact(sentences), " ") // the sizes of one store follow each other
}

func (r *Recovery) harmedOwnLibrary() bool {
	return r.Library != nil && !r.Store.AtLeast && (r.Library.Back.AtLeast || r.Library.lost() > 0)
}

// Caveats returns a clause for each condition of the failovers that favours or harms some store.
func (f LeaderFailures) Caveats() []string {
	var frozen, accepting, caveats []string
	for _, s := range f.Stores {
		if s.froze() {
			frozen = append(frozen, s.Label)
		}
		if s.froze() && s.Silence.LeaderAccepted {
			accepting = append(accepting, s.Label)
		}
		l := s.Library()
		if l != nil && !slices.Contains(caveats, l.Caveat) {
			caveats = append(caveats, l.Caveat)
		}
	}
	ofStores := format.If(len(frozen) < len(f.Stores), " of "+joinFewNames(frozen))
	return nonEmpty(slices.Concat([]string{
		format.If(frozen != nil, "without CAP_NET_ADMIN or the permission to trace it, a leader only freezes"),
		format.If(frozen != nil, "unlike a machine without power, the frozen leader"+ofStores+" still acknowledged packets"),
		format.If(accepting != nil, "the frozen leader of "+joinFewNames(accepting)+" still accepted connections"),
	}, caveats)...)
}
