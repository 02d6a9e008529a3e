package recovery

import (
	"math"
	"sort"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// The time between two acknowledged writes is an outage only as far as load was sent in it. A request
// that was already in flight at the first acknowledgement does not count: it may be lost, while the
// store serves all others.

const (
	// shortestPause separates think time from the delay between two operations of a busy thread.
	shortestPause = int64(50 * time.Millisecond)
	// established is how long a lull must have lasted at the end of the load to be more than the
	// wait for a last request.
	established = int64(100 * time.Millisecond)
)

// span is a time interval. It is empty unless `to` is after `from`.
type span struct{ from, to int64 }

func (s span) length() int64 { return max(s.to-s.from, 0) }

func (s span) within(other span) span { return span{max(s.from, other.from), min(s.to, other.to)} }

// cover returns the shortest span that contains both.
func (s span) cover(other span) span {
	switch {
	case s.length() == 0:
		return other
	case other.length() == 0:
		return s
	}
	return span{min(s.from, other.from), max(s.to, other.to)}
}

// lull is the time between two acknowledged writes, with the load that was sent in it.
type lull struct {
	span
	failing span // from the first write that failed to the last
	waiting span // for writes that were acknowledged in the end
	reading span // the longest time that a thread was kept from writing by its reads
	blocked bool // the last of those reads got no answer
}

// noteSent records an operation for timeline.endOfLoad.
func (t *thread) noteSent(s *sample.Sample) {
	t.sent = max(t.sent, s.Start)
	t.succeeded = s.Status == sample.OK
	if t.succeeded {
		t.sentSuccess = max(t.sentSuccess, s.Start)
	}
}

// skipPause keeps a pause before an operation of a closed loop out of the thread's outage, unless it
// lies between two failures.
func (t *thread) skipPause(s *sample.Sample, phaseStart int64) {
	last := max(t.last, phaseStart)
	if s.Intended-last >= shortestPause && (!t.failing || s.Status == sample.OK) {
		t.silent(last)
		t.since = s.Intended
	}
	if writes[s.Op] {
		t.failing = s.Status != sample.OK
	}
}

// endOfLoad returns the time after which the phase only waited for requests in flight.
func (tl *timeline) endOfLoad() int64 {
	var sent, sentSuccess int64
	for _, t := range tl.threads {
		sent = max(sent, t.sent)
		sentSuccess = max(sentSuccess, t.sentSuccess)
	}
	end := tl.last
	for _, t := range tl.threads {
		if t.succeeded && t.last > sentSuccess { // the thread was free to send more
			end = min(end, max(t.last, sent))
		}
	}
	return end
}

// findLulls lists the lulls that the first pass has found, and adds their load in a second pass.
func (tl *timeline) findLulls(all Samples) error {
	tl.loadEnd = tl.endOfLoad()
	last := tl.windows[0].from
	for _, w := range tl.windows {
		for i, at := range w.steps {
			if at.first > 0 {
				begin := w.from + int64(i)*step - 1
				tl.lulls = append(tl.lulls, lull{span: span{last, begin + int64(at.first)}})
				last = begin + int64(at.last)
			}
		}
	}
	tl.lulls = append(tl.lulls, lull{span: span{last, math.MaxInt64}})
	previousEnd := map[int]int64{}
	return all(func(number int, chunk []sample.Sample) {
		t, end := tl.threads[number], previousEnd[number]
		in := &tl.lulls[0]
		for i := range chunk {
			s := &chunk[i]
			if watches[s.Op] {
				continue
			}
			if s.Intended-end >= shortestPause {
				t.busySince = s.Intended
			}
			end = s.End()
			due := min(t.busySince, s.Intended)
			if tl.open {
				due = s.Intended
				in = tl.lullAt(due, in)
				tl.addLoad(in, s, due)
			}
			in = tl.lullAt(s.Start, in)
			tl.addLoad(in, s, due)
		}
		previousEnd[number] = end
	})
}

// lullAt returns the last lull that began by the given time. It tries `guess` first.
func (tl *timeline) lullAt(at int64, guess *lull) *lull {
	if at >= guess.from && at < guess.to {
		return guess
	}
	later := sort.Search(len(tl.lulls), func(i int) bool { return tl.lulls[i].from > at })
	return &tl.lulls[max(later-1, 0)]
}

// addLoad adds an operation that was due or sent during a lull.
func (tl *timeline) addLoad(to *lull, s *sample.Sample, due int64) {
	pending := span{due, s.End()}.within(to.span)
	switch {
	case writes[s.Op] && s.Status == sample.OK:
		to.waiting = to.waiting.cover(pending)
	case writes[s.Op]:
		to.failing = to.failing.cover(pending)
	case tl.open && (to.to < math.MaxInt64 || s.End() < tl.loadEnd || s.Latency < established):
		// The writes that a read delays in an open loop have their own samples, unless the load ends first.
	case pending.length() > to.reading.length():
		to.reading = pending
		to.blocked = s.Status == sample.Timeout || s.Status == sample.Unavailable
	}
}

// outage returns the part of a lull that counts within the given bounds.
func (l *lull) outage(bounds span, loadEnd int64) gap {
	last := l.to == math.MaxInt64
	loaded := l.failing.cover(l.waiting).cover(l.reading)
	if last || loadEnd-loaded.from < established {
		bounds.to = min(bounds.to, loadEnd)
	}
	failing, waiting := l.failing.within(bounds), l.waiting.within(bounds)
	whole := failing.cover(waiting)
	g := gap{from: whole.from, to: whole.from + whole.length()}
	g.idle = max(whole.length()-failing.length()-waiting.length(), 0)
	if reading := l.reading.within(bounds); reading.length() > g.length() {
		g = gap{from: reading.from, to: reading.to}
	}
	g.unended = last && g.length() >= established && (failing.length() > 0 || l.blocked)
	return g
}

// longest returns the longest outage in a window, starting at the step `from`.
func (tl *timeline) longest(in *window, from int) (longest gap) {
	if tl.earlier {
		return in.longestEarlier(from)
	}
	bounds := span{in.from + int64(from)*step, in.to}
	first := sort.Search(len(tl.lulls), func(i int) bool { return tl.lulls[i].to > bounds.from })
	for i := first; i < len(tl.lulls) && tl.lulls[i].from < bounds.to; i++ {
		if g := tl.lulls[i].outage(bounds, tl.loadEnd); g.length() > longest.length() {
			longest = g
		}
	}
	return longest
}

// silent records that the thread had no acknowledged write until the given time.
func (t *thread) silent(until int64) { t.outages[t.in] = max(t.outages[t.in], until-t.since) }

// gap is a time without an acknowledged write.
type gap struct {
	from, to int64
	idle     int64 // the part in which no load was sent
	unended  bool  // the load ended first
}

func (g gap) length() int64 { return g.to - g.from - g.idle }
