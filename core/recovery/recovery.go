// Package recovery computes the impact of faults on a store's clients from the samples of
// a phase. It is pure and does not depend on the kind of fault.
//
// Each fault has a window from its injection to the next injection or, for the last fault,
// to the end of the phase's last operation. The metrics cover the operations that threads
// execute in that window. A write is any operation that changes the store.
//
//   - The outage is the longest time in which load was sent and no write was acknowledged.
//     It starts with the first request after an acknowledgement, or at the injection, so it
//     can also be measured in a closed loop, where an unresponsive store produces few slow
//     samples. In an open loop (a phase with an offered rate), it starts with the intended
//     start of a write. Outages of 10 ms or more are exact, and shorter ones may be
//     underestimated. The longest outage of any single thread is recorded too.
//   - The load ends when a thread leaves the phase after a successful operation and no thread
//     sends another. If all threads are blocked, it ends with their last operation.
//   - The first acknowledgement counts only writes that started after the injection,
//     because a write in flight may have been answered before the fault took effect. There is
//     none if the outage lasted until the end of the load, which makes it a lower bound.
//   - The baseline rate is the median successful throughput over all three-second periods
//     before the injection. With less than three seconds of data it is the mean, and with
//     less than one second there is none. The baseline period starts with the phase, or at
//     the recovery from the previous fault. If throughput did not recover from that fault,
//     its baseline is reused.
//   - Throughput has recovered at the start of the first three-second period in which it
//     averages at least 95% of the baseline, and its running average never falls below 75%.
//     The second condition excludes periods that begin with a short outage. Candidate
//     periods start every 10 ms from the injection, and must fit in the window.
//   - Lost operations are the area of the dip: the operations expected at the baseline rate
//     until recovery or the end of the load, minus those that succeeded.
//   - Latency is measured from the intended start. "Before" covers operations that ended
//     before the injection, "after" those due to start after recovery, and "during" the rest.
//   - Watch metrics cover the changes acknowledged in the window: the number of events that
//     watchers missed, the longest delivery delay, and the number of events delivered later
//     than any in the baseline period (to within 1%).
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

// Samples passes all samples of a phase to take, one chunk at a time. Each thread's chunks
// arrive in order, but threads may be interleaved.
type Samples func(take func(thread int, chunk []sample.Sample)) error

// Of returns the impact of each fault injected in a phase. `events` holds the run's
// events. Of reads the samples three times. Its memory use grows with the duration of the phase,
// not the number of samples: 30 MB per hour. A fault's result is
// nil if the phase has no writes, no operation ended after the injection, or the phase
// lasted more than 23 hours.
func Of(phase record.Phase, faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	return newTimeline(phase, faults).impacts(faults, events, all)
}

func (c *timeline) impacts(faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	costs := make([]*record.Recovery, len(faults))
	if len(faults) == 0 {
		return costs, nil
	}
	if err := all(c.count); err != nil {
		return nil, err
	}
	if !c.written || c.over {
		return costs, nil
	}
	c.loadEnd = math.MaxInt64
	if !c.earlier {
		if err := c.findLulls(all); err != nil {
			return nil, err
		}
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

// timeline is a phase, divided into windows at the injection times.
type timeline struct {
	windows []*window
	threads map[int]*thread
	last    int64 // when the last operation ended
	written bool  // some thread attempted a write
	over    bool  // a window exceeds mostSteps
	watched bool  // there were watchers
	open    bool  // the phase is an open loop
	earlier bool  // see OfEarlier

	loadEnd int64
	lulls   []lull
}

// thread is the scan state of one thread's samples.
type thread struct {
	in      int     // index of the current window
	since   int64   // time of the last acknowledged write, or the start of the window
	last    int64   // when the last operation ended
	written bool    // the thread attempted a write
	outages []int64 // longest outage in each window

	failing bool  // the last write failed
	failed  int64 // when it did; only in an open loop

	sent        int64 // latest start of an operation
	sentSuccess int64 // latest start of a successful operation
	succeeded   bool  // the last operation was successful
	busySince   int64 // start of the operations that have followed each other without a pause
}

func newTimeline(phase record.Phase, faults []record.Fault) *timeline {
	begins := []int64{int64(phase.Started)}
	for _, f := range faults {
		begins = append(begins, int64(f.Injected))
	}
	slices.Sort(begins[1:])
	begins = append(begins[:1], slices.Compact(begins[1:])...)
	c := &timeline{threads: map[int]*thread{}, last: math.MinInt64, open: phase.Offered != nil}
	for i, begin := range begins {
		s := &window{from: begin, to: math.MaxInt64, firstAck: math.MaxInt64}
		if i+1 < len(begins) {
			s.to = begins[i+1]
		}
		c.windows = append(c.windows, s)
	}
	return c
}

// Lookup tables by operation, because every sample needs these properties.
var writes, watches = func() (writes, watches [math.MaxUint8 + 1]bool) {
	for _, op := range sample.Ops() {
		writes[op], watches[op] = op.Writes(), op.Origin() == sample.FromWatcher
	}
	return writes, watches
}()

// count is the first pass over a chunk. It collects everything that does not depend on the
// recovery time.
func (c *timeline) count(number int, chunk []sample.Sample) {
	t := c.threads[number]
	if t == nil {
		t = &thread{since: c.windows[0].from, last: math.MinInt64, outages: make([]int64, len(c.windows))}
		c.threads[number] = t
	}
	for i := range chunk {
		s := &chunk[i]
		if watches[s.Op] {
			continue
		}
		end, write := s.End(), writes[s.Op]
		if !c.open && !c.earlier {
			t.skipPause(s, c.windows[0].from)
		}
		t.noteSent(s)
		t.reach(end, c.windows, c.open)
		t.last, t.written = end, t.written || write
		in := c.windows[t.in]
		if end-in.from >= mostSteps*step {
			c.over = true
			return
		}
		if c.open && write && c.earlier {
			in.noteDue(s)
		}
		if c.open && write {
			t.write(s, c.windows)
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

// reach advances a thread to the window that contains the given time.
func (t *thread) reach(moment int64, windows []*window, open bool) {
	for ; moment >= windows[t.in].to; t.in++ {
		if to := windows[t.in].to; !open {
			t.silent(to)
			t.since = max(t.since, to)
		}
	}
}

// silent records that the thread had no acknowledged write until the given time.
func (t *thread) silent(until int64) { t.outages[t.in] = max(t.outages[t.in], until-t.since) }

// end derives each window's outage, baseline and recovery time from the passes so far.
func (c *timeline) end() {
	final := c.windows[len(c.windows)-1]
	final.to = max(c.last, final.from)
	for _, t := range c.threads {
		if !t.written {
			continue
		}
		if !c.open {
			t.silent(t.last)
		}
		for i, outage := range t.outages {
			c.windows[i].threadOutage = max(c.windows[i].threadOutage, outage)
		}
	}
	if c.open && c.earlier {
		spreadDue(c.windows)
	}
	first := c.windows[0]
	first.quiet = c.longest(first, 0)
	first.calm(0)
	before := first
	for _, s := range c.windows[1:] {
		s.before = before
		s.outage = c.longest(s, 0)
		if s.back = s.whenBack(before.rate); s.back >= 0 {
			s.quiet = c.longest(s, s.back)
			s.calm(s.back)
			before = s
		}
	}
}

// time is the last pass over a chunk. It collects the metrics that depend on the
// recovery time.
func (c *timeline) time(_ int, chunk []sample.Sample) {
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
		for at+1 < len(c.windows) && end >= c.windows[at].to {
			at++
		}
		in := c.windows[at]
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

// tell records a watch sample in the window in which its change was acknowledged.
func (c *timeline) tell(s *sample.Sample) {
	c.watched = true
	in := c.windows[c.later(s.Start+1)]
	if s.Status != sample.OK {
		in.missed++
		return
	}
	in.told.Add(s.Latency)
	if in.isBack(s.Start) {
		in.usual = max(in.usual, s.Latency)
	}
}

// later returns the number of injections before the given time.
func (c *timeline) later(moment int64) int {
	i, _ := slices.BinarySearchFunc(c.windows[1:], moment, func(s *window, at int64) int { return cmp.Compare(s.from, at) })
	return i
}

// cost returns the impact of the fault injected at the given time.
func (c *timeline) cost(injected int64, events []record.Event) *record.Recovery {
	s := c.windows[c.later(injected)+1]
	if c.last < s.from {
		return nil
	}
	r := &record.Recovery{
		Outage: time.Duration(s.outage.length()), ThreadOutage: time.Duration(s.threadOutage),
		OutageBefore: time.Duration(s.before.quiet.length()),
		RateBefore:   s.before.rate, LostOps: s.lost(c.loadEnd), Failed: s.failed, Unknown: s.unknown, Reads: s.reads,
		P99Before: p99(&s.before.after), P99During: p99(&s.during), P99After: p99(&s.after),
	}
	if s.firstAck < math.MaxInt64 && !s.outage.unended {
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
