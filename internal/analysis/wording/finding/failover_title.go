package finding

import (
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// InWords returns a text such as "1.2 s" or "not within 22 s". It rounds such a bound down.
func (w Wait) InWords() string {
	if w.AtLeast && !w.NoFailover {
		return format.If(w.Shortest > 0, Wait{Time: w.Shortest}.String()+", or ") + "not " + w.within()
	}
	return w.String()
}

func (w Wait) within() string { return "within " + strconv.Itoa(int(w.Time.Seconds())) + " s" }

// SlideTitles name the clients that stand out after a silent leader, if any do. The best comes first.
func (f LeaderFailures) SlideTitles(likeForLike bool) []string {
	after := "After a silent leader, "
	if f.StateFailure(true) != StateFailure(true) {
		after = "After a frozen leader, "
	}
	for _, s := range f.Stores {
		r := s.Silence
		if r == nil || r.Library == nil || r.Store.AtLeast {
			return nil
		}
	}
	stuck := f.harmedLines(true, FailoverLine.stuck)
	switch {
	case len(stuck) == 1:
		return f.titlesOfStuck(after, stuck[0])
	case f.HasAdapters():
		return []string{f.countStuck(after, stuck)}
	}
	for _, s := range f.Stores {
		rival := func(other FailingStore) bool { return other.Name != s.Name && !s.Silence.beats(other.Silence) }
		if len(f.Stores) > 1 && likeForLike && f.Comparable(true) && !slices.ContainsFunc(f.Stores, rival) {
			return []string{after + s.Label + "'s clients recover first"}
		}
	}
	return nil
}

// stateNoRecovery returns the predicate of clients that were still stuck after this wait.
func (w Wait) stateNoRecovery() string { return "do not recover " + w.within() }

// titlesOfStuck names the only clients that did not recover. A remedy belongs to the driver's own library.
func (f LeaderFailures) titlesOfStuck(after string, stuck FailoverLine) []string {
	asSlow := func(l FailoverLine) bool { return l != stuck && !l.Back().ClearlyBefore(stuck.Back()) }
	standsOut := !slices.ContainsFunc(f.measuredLines(true), asSlow)
	clients := after + f.nameGroup(stuck) + " "
	remedied := stuck.Recovery.Remedied
	helps := stuck.First() && remedied != nil && remedied.Back.ClearlyBefore(stuck.Back())
	return []string{
		format.If(helps, clients+"need "+stuck.Library.RemedyName+" to recover quickly"),
		format.If(standsOut, clients+stuck.Back().stateNoRecovery()),
	}
}

// countStuck counts the libraries that were not back when the shortest observation of a stuck one ended.
func (f LeaderFailures) countStuck(after string, stuck []FailoverLine) string {
	if len(stuck) == 0 {
		return ""
	}
	limit := shortestWait(stuck)
	late := f.harmedLines(true, func(l FailoverLine) bool { return l.Back().Time >= limit.Time.Truncate(time.Second) })
	count := strconv.Itoa(len(late)) + " of " + strconv.Itoa(len(f.measuredLines(true)))
	return after + count + " measured libraries " + limit.stateNoRecovery()
}
