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
	t := &timeline{threads: map[int]*thread{}, last: math.MinInt64, open: phase.Offered != nil}
	for i, begin := range begins {
		w := &window{from: begin, to: math.MaxInt64, firstAck: math.MaxInt64}
		if i+1 < len(begins) {
			w.to = begins[i+1]
		}
		t.windows = append(t.windows, w)
	}
	return t
}

// Lookup tables by operation, because every sample needs these properties.
var writes, watches = func() (writes, watches [math.MaxUint8 + 1]bool) {
	for _, op := range sample.Ops() {
		writes[op], watches[op] = op.Writes(), op.Origin() == sample.FromWatcher
	}
	return writes, watches
}()

// counts reports whether a successful operation belongs to the rates and latencies around a fault.
func (tl *timeline) counts(op sample.Op) bool { return tl.twice || op.InTotal() }

// count is the first pass over a chunk. It collects everything that does not depend on the
// recovery time.
func (tl *timeline) count(number int, chunk []sample.Sample) {
	t := tl.threads[number]
	if t == nil {
		t = &thread{since: tl.windows[0].from, last: math.MinInt64, outages: make([]int64, len(tl.windows))}
		tl.threads[number] = t
	}
	for i := range chunk {
		s := &chunk[i]
		if watches[s.Op] {
			continue
		}
		end := s.End()
		write := writes[s.Op]
		if !tl.open && !tl.earlier {
			t.skipPause(s, tl.windows[0].from)
		}
		t.noteSent(s)
		t.reach(end, tl.windows, tl.open)
		t.last = end
		t.written = t.written || write
		in := tl.windows[t.in]
		if end-in.from >= maxSteps*step {
			tl.over = true
			return
		}
		if tl.open && write && tl.earlier {
			in.noteDue(s)
		}
		if tl.open && write {
			t.write(s, tl.windows)
		}
		if s.Status != sample.OK {
			in.fail(s.Status, write)
			continue
		}
		at := in.step(end)
		if tl.counts(s.Op) {
			at.ops++
		}
		if !write {
			continue
		}
		at.acknowledge(uint32((end - in.from) % step))
		if s.Start >= in.from {
			in.firstAck = min(in.firstAck, end)
		}
		if !tl.open {
			t.silent(end)
			t.since = end
		}
	}
	tl.last = max(tl.last, t.last)
	tl.written = tl.written || t.written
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
func (tl *timeline) end() {
	final := tl.windows[len(tl.windows)-1]
	final.to = max(tl.last, final.from)
	for _, t := range tl.threads {
		if !t.written {
			continue
		}
		if !tl.open {
			t.silent(t.last)
		}
		for i, outage := range t.outages {
			tl.windows[i].threadOutage = max(tl.windows[i].threadOutage, outage)
		}
	}
	if tl.open && tl.earlier {
		spreadDue(tl.windows)
	}
	first := tl.windows[0]
	first.quiet = tl.longest(first, 0)
	first.calm(0)
	before := first
	for _, w := range tl.windows[1:] {
		w.before = before
		w.outage = tl.longest(w, 0)
		w.back = w.whenBack(before.rate)
		if w.back >= 0 {
			w.quiet = tl.longest(w, w.back)
			w.calm(w.back)
			before = w
		}
	}
}

// time is the last pass over a chunk. It collects the metrics that depend on the
// recovery time.
func (tl *timeline) time(_ int, chunk []sample.Sample) {
	at := 0
	for i := range chunk {
		s := &chunk[i]
		if watches[s.Op] {
			tl.tell(s)
			continue
		}
		if s.Status != sample.OK || !tl.counts(s.Op) {
			continue
		}
		end := s.End()
		for at+1 < len(tl.windows) && end >= tl.windows[at].to {
			at++
		}
		in := tl.windows[at]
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
func (tl *timeline) later(moment int64) int {
	i, _ := slices.BinarySearchFunc(tl.windows[1:], moment, func(w *window, at int64) int { return cmp.Compare(w.from, at) })
	return i
}
