// Package recovery tells what a fault cost the clients of a store, from the samples of
// the phase in which it was injected. It is pure, and knows nothing of what was done.
//
// Each fault has the time from its injection until the next one or, of the last one,
// until the last operation of the phase ended. What is said of it is of that time, and of
// the operations that threads execute; writes are those that change the store.
//
//   - The outage is the longest time in which no write was acknowledged. It begins with the
//     injection, or with an acknowledgement after it, so that it is told in a closed loop
//     too, where a store that does not answer makes few slow samples. It is exact from 10 ms
//     on; a shorter one is said to be at most as long as it is. Each thread has an outage of
//     its own, of which the longest is kept. In an open loop, which is a phase with an offered
//     rate, an outage begins no earlier than the intended start of a write.
//   - The first acknowledgement is that of a write that began after the injection: one that
//     was under way may have been answered by what the fault has ended.
//   - The rate before is the median, over all stretches of three seconds before the
//     injection, of the successful operations a second. Where less than three seconds lie
//     before it is that of all of them, and of less than one second there is none. What lies
//     before begins with the phase, or when the rate was back after the fault ahead of it; if
//     that did not happen, what was before that one counts.
//   - The rate is back at the first moment from which on, for three seconds, operations
//     succeed at 95 % of the rate before, and never fall behind three quarters of it. The
//     first alone would be true of three seconds that begin with a short outage; the second
//     has them begin behind it. Moments are 10 ms apart, from the injection on. It is not back if
//     less than three seconds follow.
//   - Operations that were lost are those that would have succeeded at the rate before until
//     it was back, less those that did: the area of the dip.
//   - Latencies count from when an operation should have started. Those before are of
//     operations that ended before the injection, those after of such as should have started
//     when the rate was back, and those during of all others: they met the fault.
//   - Of watchers it is told what became of the changes that were acknowledged in that time: how
//     many a watcher was never told of, how long it took at most until one was, and how many were
//     told later than any of the calm part before the injection, which is known to 1 %.
package recovery

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
)

// Samples hands all samples of a phase to take, a chunk at a time. The chunks of a thread
// come in their order; those of several threads may come in any.
type Samples func(take func(thread int, chunk []sample.Sample)) error

// Of returns what each of the faults cost that were injected in a phase. events are those
// of the run. The samples are asked for twice, and memory grows with the time that they
// cover, by 4 MB an hour (7 MB in an open loop), and not with their number. There is nil for a fault that nothing
// tells of: threads wrote nothing in the phase, no operation ended after it, or the phase
// lasted for more than 23 hours.
func Of(phase record.Phase, faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	costs := make([]*record.Recovery, len(faults))
	if len(faults) == 0 {
		return costs, nil
	}
	c := newCourse(phase, faults)
	if err := all(c.count); err != nil {
		return nil, err
	}
	if !c.written || c.over {
		return costs, nil
	}
	c.end()
	if err := all(c.time); err != nil {
		return nil, err
	}
	for i, f := range faults {
		costs[i] = c.cost(int64(f.Injected), events)
	}
	return costs, nil
}

// course is a phase, cut into stretches by the moments at which faults were injected.
type course struct {
	stretches []*stretch
	threads   map[int]*thread
	last      int64 // when the last operation ended
	written   bool  // threads have tried to write
	over      bool  // a stretch is too long to be counted
	watched   bool  // there were watchers
	open      bool  // the phase is an open loop
}

// thread is how far the samples of one have come.
type thread struct {
	in      int     // the stretch
	since   int64   // its last acknowledged write, or the begin of the stretch
	last    int64   // when its last operation ended
	written bool    // it has tried to write
	outages []int64 // by stretch

	// In an open loop: whether its last write failed, and when.
	failing bool
	failed  int64
}

func newCourse(phase record.Phase, faults []record.Fault) *course {
	begins := []int64{int64(phase.Started)}
	for _, f := range faults {
		begins = append(begins, int64(f.Injected))
	}
	slices.Sort(begins[1:])
	begins = append(begins[:1], slices.Compact(begins[1:])...)
	c := &course{threads: map[int]*thread{}, last: math.MinInt64, open: phase.Offered != nil}
	for i, begin := range begins {
		s := &stretch{from: begin, to: math.MaxInt64, firstAck: math.MaxInt64}
		if i+1 < len(begins) {
			s.to = begins[i+1]
		}
		c.stretches = append(c.stretches, s)
	}
	return c
}

// What is asked of the operation of every sample.
var writes, watches = func() (writes, watches [math.MaxUint8 + 1]bool) {
	for _, op := range sample.Ops() {
		writes[op], watches[op] = op.Writes(), op.Origin() == sample.FromWatcher
	}
	return writes, watches
}()

// count takes a chunk for all that can be told before it is known when the rate was back.
func (c *course) count(number int, chunk []sample.Sample) {
	t := c.threads[number]
	if t == nil {
		t = &thread{since: c.stretches[0].from, last: math.MinInt64, outages: make([]int64, len(c.stretches))}
		c.threads[number] = t
	}
	for i := range chunk {
		s := &chunk[i]
		if watches[s.Op] {
			continue
		}
		end, write := s.End(), writes[s.Op]
		t.reach(end, c.stretches, c.open)
		t.last, t.written = end, t.written || write
		in := c.stretches[t.in]
		if end-in.from >= mostSteps*step {
			c.over = true
			return
		}
		if c.open && write {
			in.noteDue(s)
			t.write(s, c.stretches)
		}
		if s.Status != sample.OK {
			in.fail(s.Status, write)
			continue
		}
		at := in.step(end)
		at.ops++
		if !write {
			continue
		}
		at.acknowledge(uint32((end - in.from) % step))
		if s.Start >= in.from {
			in.firstAck = min(in.firstAck, end)
		}
		if !c.open {
			t.silent(end)
			t.since = end
		}
	}
	c.last, c.written = max(c.last, t.last), c.written || t.written
}

// reach moves a thread on to the stretch in which a moment lies.
func (t *thread) reach(moment int64, stretches []*stretch, open bool) {
	for ; moment >= stretches[t.in].to; t.in++ {
		if to := stretches[t.in].to; !open {
			t.silent(to)
			t.since = to
		}
	}
}

// silent notes that no write of the thread was acknowledged until a moment.
func (t *thread) silent(until int64) { t.outages[t.in] = max(t.outages[t.in], until-t.since) }

// end computes what follows from the counts, one stretch after the other.
func (c *course) end() {
	final := c.stretches[len(c.stretches)-1]
	final.to = max(c.last, final.from)
	for _, t := range c.threads {
		if !t.written {
			continue
		}
		if !c.open {
			t.silent(t.last)
		}
		for i, outage := range t.outages {
			c.stretches[i].threadOutage = max(c.stretches[i].threadOutage, outage)
		}
	}
	if c.open {
		spreadDue(c.stretches)
	}
	first := c.stretches[0]
	first.calm(0)
	before := first
	for _, s := range c.stretches[1:] {
		s.before = before
		s.outage = s.longest(0)
		if s.back = s.whenBack(before.rate); s.back >= 0 {
			s.calm(s.back)
			before = s
		}
	}
}

// time takes a chunk for what depends on when the rate was back.
func (c *course) time(_ int, chunk []sample.Sample) {
	at := 0
	for i := range chunk {
		s := &chunk[i]
		if watches[s.Op] {
			c.tell(s)
			continue
		}
		if s.Status != sample.OK {
			continue
		}
		end := s.End()
		for at+1 < len(c.stretches) && end >= c.stretches[at].to {
			at++
		}
		in := c.stretches[at]
		if end > in.outage.from && end < in.outage.to && !writes[s.Op] {
			in.reads++
		}
		if in.isBack(s.Intended) {
			in.after.Add(end - s.Intended)
		} else {
			in.during.Add(end - s.Intended)
		}
	}
}

// tell takes a change that a watcher was to be told of. It counts in the stretch in which it
// was acknowledged.
func (c *course) tell(s *sample.Sample) {
	c.watched = true
	in := c.stretches[c.later(s.Start+1)]
	if s.Status != sample.OK {
		in.missed++
		return
	}
	in.told.Add(s.Latency)
	if in.isBack(s.Start) {
		in.usual = max(in.usual, s.Latency)
	}
}

// later is how many stretches behind the first begin before a moment.
func (c *course) later(moment int64) int {
	i, _ := slices.BinarySearchFunc(c.stretches[1:], moment, func(s *stretch, at int64) int { return cmp.Compare(s.from, at) })
	return i
}

// cost is what was lost from an injection until the next one.
func (c *course) cost(injected int64, events []record.Event) *record.Recovery {
	s := c.stretches[c.later(injected)+1]
	if c.last < s.from {
		return nil
	}
	r := &record.Recovery{
		Outage: time.Duration(s.outage.to - s.outage.from), ThreadOutage: time.Duration(s.threadOutage),
		OutageBefore: time.Duration(s.before.quiet.to - s.before.quiet.from),
		RateBefore:   s.before.rate, LostOps: s.lost(), Failed: s.failed, Unknown: s.unknown, Reads: s.reads,
		P99Before: p99(&s.before.after), P99During: p99(&s.during), P99After: p99(&s.after),
	}
	if s.firstAck < math.MaxInt64 {
		r.FirstAck = new(time.Duration(s.firstAck - s.from))
	}
	if s.back >= 0 {
		r.Recovered = new(time.Duration(int64(s.back) * step))
	}
	if c.watched {
		r.WatchesMissed, r.WatchesLate = new(s.missed), new(s.late())
		r.WatchDelay, r.WatchDelayBefore = new(time.Duration(s.told.Most())), new(time.Duration(s.before.usual))
	}
	for _, e := range events {
		switch at := int64(e.At); {
		case at < s.from || at >= s.to:
		case e.Kind == "session-lost":
			r.SessionsLost++
		case e.Kind == "session-expired":
			r.SessionsExpired++
		}
	}
	return r
}

func p99(h *stats.Histogram) time.Duration { return time.Duration(h.Percentile(99)) }
