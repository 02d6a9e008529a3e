package finding

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Wait is the time from a leader's failure until something had recovered.
type Wait struct {
	Time    time.Duration
	AtLeast bool // it had not recovered by then
}

// String returns the time in seconds, as in "1.2 s" or "> 30.0 s".
func (w Wait) String() string {
	digits := 1
	if w.Time < 950*time.Millisecond {
		digits = 2
	}
	return phrase.If(w.AtLeast, "> ") + strconv.FormatFloat(w.Time.Seconds(), 'f', digits, 64) + " s"
}

// Brief returns the seconds for a narrow column, as in "1.2" or ">30".
func (w Wait) Brief() string {
	text := strconv.FormatFloat(w.Time.Seconds(), 'f', 1, 64)
	if w.Time >= 9950*time.Millisecond {
		text = strconv.FormatFloat(w.Time.Seconds(), 'f', 0, 64)
	}
	if w.AtLeast {
		return ">" + strings.TrimSuffix(text, ".0")
	}
	return text
}

// Recovery describes one failover.
type Recovery struct {
	Store, Clients Wait
	Failed         int64
	Hung           int64          // the requests that waited for their timeout although the store was back
	WithoutReads   *time.Duration // nil if the load has no reads
	ReadsTimedOut  int64
	MembersLost    *int // nil if unknown
}

// FailingStore is a store with its failovers. One that was not measured is nil.
type FailingStore struct {
	Name           string
	Setting        string // that governs the wait for a silent leader, such as "election timeout 1s"
	Option         string // that changes it, such as "etcd.election=1s"
	Crash, Silence *Recovery
}

// LeaderFailures holds the failovers of some stores under one load.
type LeaderFailures struct {
	Stores  []FailingStore
	Timeout time.Duration // of the clients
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
func (r *Recovery) beats(other *Recovery) bool {
	switch {
	case r == nil || other == nil || r.Clients.AtLeast || r.Failed > other.Failed:
		return false
	case r.WithoutReads != nil && other.WithoutReads != nil && *r.WithoutReads > max(*other.WithoutReads, noticeable):
		return false
	case r.MembersLost != nil && other.MembersLost != nil && *r.MembersLost > *other.MembersLost:
		return false
	}
	return clearLead*r.Store.Time < other.Store.Time && r.Clients.Time < other.Clients.Time
}

// Headline names a store only if it leads in every figure of both failures.
func (f LeaderFailures) Headline() string {
	if len(f.Stores) == 1 {
		return "What the clients of " + f.Stores[0].Name + " see when its leader fails."
	}
	for _, s := range f.Stores {
		rival := func(other FailingStore) bool {
			return other.Name != s.Name && (!s.Crash.beats(other.Crash) || !s.Silence.beats(other.Silence))
		}
		if !slices.ContainsFunc(f.Stores, rival) {
			return s.Name + " recovers first, whether the leader crashes or goes silent."
		}
	}
	return "When the leader fails, no store is clearly ahead in every respect."
}

// Sentences returns the headline, and a sentence for each store and failure unless they are too many for a slide.
func (f LeaderFailures) Sentences() []string {
	const mostStores = 3
	sentences := []string{f.Headline()}
	if len(f.Stores) > mostStores {
		return sentences
	}
	for _, s := range f.Stores {
		if s.Crash != nil {
			sentences = append(sentences, s.Name+", crash: "+s.Crash.describe()+".")
		}
		if s.Silence != nil {
			sentences = append(sentences, s.Name+", silent: "+s.Silence.describe()+".")
		}
	}
	return sentences
}

func (r *Recovery) describe() string {
	if r.Store.AtLeast {
		return "no failover within " + Wait{Time: r.Store.Time}.String()
	}
	clauses := []string{
		"store back in " + r.Store.String() + ", all clients in " + r.Clients.String(),
		format.Count(int(r.Failed), "failed request"),
	}
	if r.WithoutReads != nil {
		clauses = append(clauses, "reads "+StateReads(Wait{Time: *r.WithoutReads}, r.ReadsTimedOut))
	}
	if r.MembersLost != nil && *r.MembersLost > 0 {
		clauses = append(clauses, format.Count(*r.MembersLost, "membership")+" lost")
	}
	return strings.Join(clauses, "; ")
}

// KeptMembers returns a sentence if every client is known to have kept its membership.
func (f LeaderFailures) KeptMembers() []string {
	for _, s := range f.Stores {
		for _, r := range []*Recovery{s.Crash, s.Silence} {
			if r != nil && (r.MembersLost == nil || *r.MembersLost > 0) {
				return nil
			}
		}
	}
	return []string{"No client lost its membership."}
}

// Advice states the clients' timeout, whether a shorter one would help, and the stores' own settings.
func (f LeaderFailures) Advice() []string {
	var hanging, settings []string
	for _, s := range f.Stores {
		if s.Crash != nil && s.Crash.Hung > 0 || s.Silence != nil && s.Silence.Hung > 0 {
			hanging = append(hanging, s.Name)
		}
		if s.Setting != "" {
			setting, _, _ := strings.Cut(s.Setting, " (")
			settings = append(settings, s.Name+"'s "+setting+phrase.If(s.Option != "", " (option "+s.Option+")"))
		}
	}
	timeout := "The clients' timeout is " + format.ExactDuration(f.Timeout)
	if len(hanging) > 0 {
		timeout += "; a shorter one would help with " + joinFewNames(hanging) + ", where requests still hang after the store is back"
	}
	if len(settings) == 0 {
		return []string{timeout + "."}
	}
	return []string{timeout + ".", "The wait for a silent leader is set by " + List(settings) + "."}
}
