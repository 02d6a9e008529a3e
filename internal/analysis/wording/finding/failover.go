package finding

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Wait is the time from a leader's failure until something had recovered.
type Wait struct {
	Time    time.Duration
	AtLeast bool // it had not recovered by then
	// NoFailover means that the store does not fail over by itself. Time then only says how long benchctl waited.
	NoFailover bool
	// Shortest is the least time in several experiments, of which Time is the worst. Otherwise it is 0.
	Shortest time.Duration
}

// Spanning extends the range of a wait to another experiment's.
func (w Wait) Spanning(other Wait) Wait {
	if !other.AtLeast && other.compare(w) < 0 && (w.Shortest == 0 || other.Time < w.Shortest) {
		w.Shortest = other.Time
	}
	return w
}

// ranged words both ends of a wait that has a range.
func (w Wait) ranged(word func(Wait) string) string {
	return Between(word(Wait{Time: w.Shortest}), word(Wait{Time: w.Time, AtLeast: w.AtLeast}))
}

// NoFailover is the predicate of a store that has declared it, and NoFailoverCell stands in place of its times.
const (
	NoFailover     = "does not fail over by itself"
	NoFailoverCell = "no failover"
)

// StateNoFailover returns the clause on a store that does not fail over.
func StateNoFailover(name string) string { return name + " " + NoFailover }

// String returns the time in seconds, as in "1.2 s" or "> 30.0 s".
func (w Wait) String() string {
	if w.NoFailover {
		return NoFailoverCell
	}
	if w.Shortest > 0 {
		return w.ranged(Wait.String)
	}
	digits := 1
	if w.Time < 950*time.Millisecond { // a longer time rounds to at least 1.0 s
		digits = 2
	}
	return format.If(w.AtLeast, "> ") + strconv.FormatFloat(w.Time.Seconds(), 'f', digits, 64) + " s"
}

// Brief returns the seconds for a narrow column, as in "1.2" or ">30".
func (w Wait) Brief() string {
	if w.Shortest > 0 {
		return w.ranged(Wait.Brief)
	}
	text := strconv.FormatFloat(w.Time.Seconds(), 'f', 1, 64)
	if w.Time >= 9950*time.Millisecond { // it would round to at least 10.0
		text = strconv.FormatFloat(w.Time.Seconds(), 'f', 0, 64)
	}
	if w.AtLeast {
		return ">" + strings.TrimSuffix(text, ".0")
	}
	return text
}

// StateBack returns words such as "back in 1.2 s".
func (w Wait) StateBack() string {
	if w.NoFailover {
		return "not back without the old leader"
	}
	if w.AtLeast {
		return "not back after " + Wait{Time: w.Time.Truncate(time.Second)}.Brief() + " s" // a bound is rounded down
	}
	return "back in " + w.String()
}

// compare orders waits by their length. One that had not ended is longer than any that had.
func (w Wait) compare(other Wait) int {
	switch {
	case w.AtLeast == other.AtLeast:
		return cmp.Compare(w.Time, other.Time)
	case w.AtLeast:
		return 1
	}
	return -1
}

// Recovery describes the worst failover after one kind of failure. Apart from Store and Library, its
// figures are those of benchctl's clients.
type Recovery struct {
	Store, Clients Wait
	Repeats        int // the failovers of this kind
	Failed         int64
	WithoutReads   *time.Duration // nil if the load has no reads
	Members        int
	MembersLost    *int          // nil if unknown
	SessionTimeout time.Duration // 0 if unknown
	Library        *Library      // nil if it was not measured
	Remedied       *Library      // likewise; these clients have the library's remedy
	Adapters       []*Library    // the same ones after either failure, in the user's order
	// LibraryError and RemedyError say why some repeat did not measure these clients. Another repeat may have.
	LibraryError, RemedyError string
	// Frozen means that a silent leader's packets were not dropped. It may then have accepted connections too.
	Frozen, LeaderAccepted bool
	Loopback               bool // the leader went silent on a loopback interface
}

// FailingStore is a store with its failovers. One that was not measured is nil.
type FailingStore struct {
	Name           string
	Label          string        // the name for a reader
	Setting        string        // that governs the wait for a silent leader, such as "election timeout 1s"
	Detection      time.Duration // the length of that setting, or 0 if the driver did not declare it
	Option         string        // that changes it, such as "etcd.election=1s"
	Timeout        time.Duration // of the clients
	Disturbed      bool          // a busy machine may have prolonged a failover
	Survives       bool          // a failed node
	Crash, Silence *Recovery
}

// After returns the failover after a silence, or else after a crash.
func (s FailingStore) After(silence bool) *Recovery {
	if silence {
		return s.Silence
	}
	return s.Crash
}

// LosesMembersInACrash reports whether the library's clients are known to have lost an ephemeral key in a crash.
func (s FailingStore) LosesMembersInACrash() bool {
	return s.Crash != nil && s.Crash.Library != nil && s.Crash.Library.lost() > 0
}

// silenceFirst lists the arguments of [FailingStore.After], the harder failure first.
var silenceFirst = []bool{true, false}

func (s FailingStore) recoveries() []*Recovery {
	return slices.DeleteFunc([]*Recovery{s.Silence, s.Crash}, func(r *Recovery) bool { return r == nil })
}

// Freeze is the name, in tables and charts, of a silence in which some packets were not dropped.
const Freeze = "freeze"

// StateFailure returns a failure as in "the leader crashes".
func StateFailure(silence bool) string {
	if silence {
		return "the leader goes silent"
	}
	return "the leader crashes"
}

// LeaderFailures holds the failovers of some stores under one load.
type LeaderFailures struct{ Stores []FailingStore }

// StateFailure is like the function, but names a silence in which some packets were not dropped as what it was.
func (f LeaderFailures) StateFailure(silence bool) string {
	if silence && slices.ContainsFunc(f.Stores, FailingStore.froze) {
		return "the leader's process freezes"
	}
	return StateFailure(silence)
}

func (s FailingStore) froze() bool { return s.Silence != nil && s.Silence.Frozen }

// Failing lets a public type carry a [FailingStore] without exporting it: see [FailuresOf].
type Failing struct{ store FailingStore }

// NewFailing wraps the failovers of a store.
func NewFailing(store FailingStore) Failing { return Failing{store} }

func (f Failing) failingStore() FailingStore { return f.store }

// FailuresOf returns the failovers of values that embed [Failing], in their order.
func FailuresOf[T interface{ failingStore() FailingStore }](values []T) (f LeaderFailures) {
	for _, v := range values {
		f.Stores = append(f.Stores, v.failingStore())
	}
	return f
}

// noticeable is the shortest time without reads that counts as a stop.
const noticeable = 250 * time.Millisecond

// StateReads says whether reads went on, without the subject.
func StateReads(without Wait, timedOut int64) string {
	switch {
	case without.Time >= noticeable:
		return "stop " + without.String()
	case timedOut > 0:
		return "partly hang"
	}
	return "go on"
}

// clearLead is the factor by which a store must lead. Randomized election timeouts span a factor of two.
const clearLead = 2

// beats reports whether a failover was clearly shorter than another, and no worse in any other respect.
// If either has the figures of a library, only those count.
func (r *Recovery) beats(other *Recovery) bool {
	switch {
	case r == nil || other == nil:
		return false
	case r.hasLibrary() || other.hasLibrary():
		return r.Library.beats(other.Library)
	case r.Clients.AtLeast || r.Failed > other.Failed || exceeds(r.MembersLost, other.MembersLost):
		return false
	case r.WithoutReads != nil && other.WithoutReads != nil && *r.WithoutReads > max(*other.WithoutReads, noticeable):
		return false
	}
	return clearLead*r.Store.Time < other.Store.Time && r.Clients.Time < other.Clients.Time
}

func exceeds(count, other *int) bool { return count != nil && other != nil && *count > *other }

// Headline says which library's clients came to harm, or else where the workload did. Otherwise it names a store only if it leads in
// every figure of both failures.
func (f LeaderFailures) Headline() string {
	harm := f.harm()
	if harm != "" {
		return cmp.Or(f.compareStuckClients(), harm)
	}
	if stuck := f.stuckWorkload(); stuck != "" {
		return stuck
	}
	if len(f.Stores) == 1 || f.HasAdapters() {
		return f.slowest()
	}
	for _, s := range f.Stores {
		rival := func(other FailingStore) bool {
			return other.Name != s.Name && (!s.Crash.beats(other.Crash) || !s.Silence.beats(other.Silence))
		}
		if !slices.ContainsFunc(f.Stores, rival) {
			return "With " + f.NameClients() + ", " + s.Label + " recovers first, in both failures of the leader."
		}
	}
	return "When the leader fails, no store is clearly ahead in every respect."
}

// slowest states the failover after which some clients were back last.
func (f LeaderFailures) slowest() (sentence string) {
	var longest Wait
	for _, silence := range silenceFirst {
		for _, line := range f.measuredLines(silence) {
			if sentence == "" || line.Back().compare(longest) > 0 {
				longest = line.Back()
				sentence = f.stateOutcome(silence, []FailoverLine{line}, "are "+longest.StateBack())
			}
		}
	}
	return cmp.Or(sentence, "The clients of "+f.Stores[0].Label+" were not observed in its longest failover.")
}

// OwnClients names benchctl's clients.
const OwnClients = "benchctl's clients"

// OwnClients names benchctl's clients with the condition under which their figures hold.
func (f LeaderFailures) OwnClients() string {
	return OwnClients + ", which move to another node after a timeout of " + format.ExactDuration(f.Stores[0].Timeout)
}

// Sessions states the session timeouts behind the counts of lost members, or returns "" if there is no count.
func (f LeaderFailures) Sessions() string {
	each, timeouts := f.sessionTimeouts()
	switch len(timeouts) {
	case 0:
		return ""
	case 1:
		return "Each session holds an ephemeral key, and has a timeout of " + timeouts[0] + "."
	}
	return "Lost sessions are not like for like: their timeouts are " + List(each) + "."
}

// SessionsDiffer reports whether the counts of lost members rest on several session timeouts.
func (f LeaderFailures) SessionsDiffer() bool {
	_, timeouts := f.sessionTimeouts()
	return len(timeouts) > 1
}

func (f LeaderFailures) sessionTimeouts() (each, timeouts []string) {
	for _, s := range f.Stores {
		counted := slices.IndexFunc(s.recoveries(), func(r *Recovery) bool {
			return r.MembersLost != nil || r.Library != nil && r.Library.MembersLost != nil
		})
		if counted >= 0 {
			timeout := s.recoveries()[counted].sessionTimeout()
			timeouts = append(timeouts, timeout)
			each = append(each, s.Label+" "+timeout)
		}
	}
	return each, slices.Compact(timeouts)
}

func (r *Recovery) sessionTimeout() string {
	if r.SessionTimeout == 0 {
		return "unknown"
	}
	return format.ExactDuration(r.SessionTimeout)
}

// Advice states the stores' own settings.
func (f LeaderFailures) Advice() []string { return nonEmpty(stateSettings(f.Stores)) }
