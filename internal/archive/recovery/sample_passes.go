package recovery

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// timeline is a phase, divided into windows at the injection times.
type timeline struct {
	windows []*window
	threads map[int]*thread
	last    int64 // when the last operation ended
	written bool  // some thread attempted a write
	over    bool  // a window exceeds maxSteps
	watched bool  // there were watchers
	open    bool  // the phase is an open loop
	earlier bool  // see OfEarlier
	twice   bool  // see OfCountingTwice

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

// counts reports whether a successful operation belongs to the rates and latencies around a fault.
func (c *timeline) counts(op sample.Op) bool { return c.twice || op.InTotal() }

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
		end := s.End()
		write := writes[s.Op]
		if !c.open && !c.earlier {
			t.skipPause(s, c.windows[0].from)
		}
		t.noteSent(s)
		t.reach(end, c.windows, c.open)
		t.last = end
		t.written = t.written || write
		in := c.windows[t.in]
		if end-in.from >= maxSteps*step {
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
		if c.counts(s.Op) {
			at.ops++
		}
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
	c.last = max(c.last, t.last)
	c.written = c.written || t.written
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
		s.back = s.whenBack(before.rate)
		if s.back >= 0 {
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
		if s.Status != sample.OK || !c.counts(s.Op) {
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

// later returns the number of injections before the given time.
func (c *timeline) later(moment int64) int {
	i, _ := slices.BinarySearchFunc(c.windows[1:], moment, func(s *window, at int64) int { return cmp.Compare(s.from, at) })
	return i
}
