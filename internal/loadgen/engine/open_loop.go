package engine

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// phaseLoop is one thread's schedule for a phase.
type phaseLoop struct {
	bounds
	began        time.Duration // since the run start
	active       bool          // the thread takes part in this phase
	ahead        bool          // operations can be pipelined
	stays        bool          // the thread waits for the deadline, so that a low rate does not shorten the phase
	begins, ends time.Duration // the thread's active period, relative to the phase start
	arrivals     *load.Arrivals
	token        turnToken // nil unless the thread is in a pool during a failover
	unstarted    int64     // arrivals that were due and were not started
}

// newLoop returns a thread's schedule for the load's phase with the given index.
func (e *engine) newLoop(w *worker, index int, phase load.Phase, stop *atomic.Bool) *phaseLoop {
	own, present := phase.Of(w.group.Name)
	thread, threads := w.thread-w.group.First, w.group.Threads
	limits := bounds{ops: own.OpsOf(thread, threads), fill: own.Fill, meets: own.HasBarrier(), think: own.Think, quantum: quantum(own, threads), stop: stop}
	l := &phaseLoop{bounds: limits}
	l.begins, l.ends, l.active = own.Activity(thread, threads)
	present = present && (own.TotalOps == 0 || l.ops > 0)
	l.active = l.active && present
	l.ahead = canBeSentAhead(own) && w.versions == nil // a batch returns no versions
	if own.Rate > 0 && !w.group.Pooled {               // otherwise see shareSchedules
		// Each group needs its own seed, or the Poisson arrivals of two groups would coincide.
		l.arrivals = load.NewArrivals(own, e.Seed^uint64(w.group.First)<<32, index, thread, threads)
	}
	return l
}

// begin sets the start time and the deadline of a phase that begins now.
func (l *phaseLoop) begin(now time.Duration, phase load.Phase) {
	l.began = now
	if length := phase.Longest(); length > 0 {
		l.deadline = now + min(l.ends, length)
	}
}

// Wake-up times are rounded up to a quantum, so that the kernel wakes several threads with
// one interrupt. Wake-ups are the main cost of an open loop. At low arrival rates the
// quantum shrinks until the rounding is negligible.
const (
	maxQuantum  = 80 * time.Microsecond
	quantumRate = 50_000 // arrivals per second at which the quantum reaches maxQuantum
)

// quantum returns the wake-up quantum of a phase. A closed loop uses the largest quantum,
// because think time is not measured.
func quantum(p load.Phase, threads int) time.Duration {
	if p.Rate == 0 {
		return maxQuantum
	}
	rate := max(p.Rate, p.RateTo)
	if p.Per == load.PerThread {
		rate *= float64(threads)
	}
	return time.Duration(float64(maxQuantum)*min(rate/quantumRate, 1)) + 1
}

func roundUp(d, to time.Duration) time.Duration { return (d + to - 1) / to * to }

// through executes a phase with the matching loop: pipelined, open or closed.
func (w *worker) through(ctx context.Context, l *phaseLoop) {
	switch {
	case !l.active || l.begins > 0 && !w.sleepUntil(ctx, l.began+l.begins, l.bounds):
	case w.phase.Bulk:
		w.runBulk(ctx, l)
	case w.ahead != nil && l.ahead:
		w.runAhead(ctx, l)
	case l.arrivals != nil:
		w.runOpen(ctx, l)
	default:
		w.run(ctx, l.bounds)
	}
	if l.stays {
		w.sleepUntil(ctx, l.deadline, l.bounds)
	}
}

// runOpen executes a phase in an open loop. Each operation starts at its arrival time, or
// as soon as the thread is free after that. Latency is measured from the intended start,
// which avoids coordinated omission.
func (w *worker) runOpen(ctx context.Context, l *phaseLoop) {
	for n := int64(0); n != l.ops || l.ops == 0; n++ {
		intended, ok := w.takeArrival(ctx, l, n)
		if !ok || l.stop.Load() {
			return
		}
		op, ok := w.next(l.bounds)
		if !ok {
			return
		}
		_, status, ok := w.execute(ctx, op, intended, time.Since(w.zero))
		if !ok {
			return
		}
		w.prime(ctx)
		if status == sample.Unavailable {
			time.Sleep(unavailablePause)
		}
	}
}

// takeArrival waits until the thread's next operation is due, and returns its intended start. It
// returns false if the phase ends first. The thread has executed `done` operations.
func (w *worker) takeArrival(ctx context.Context, l *phaseLoop, done int64) (time.Duration, bool) {
	if l.token != nil {
		return w.takeInTurn(ctx, l, done)
	}
	intended, ok := w.claimArrival(l, done)
	return intended, ok && w.sleepUntil(ctx, intended, l.bounds)
}

// claimArrival is like takeArrival, but does not wait.
func (w *worker) claimArrival(l *phaseLoop, done int64) (time.Duration, bool) {
	arrival, ok := l.arrivals.Next()
	if !ok {
		w.backlog.next(l.deadline)
		return 0, false
	}
	intended := l.began + arrival
	w.backlog.next(intended)
	if l.deadline > 0 && time.Since(w.zero) >= l.deadline {
		l.abandon(1, done)
		return 0, false
	}
	return intended, true
}

// abandon counts the arrivals that the deadline has cut off. The thread has executed `done`
// operations, and has drawn `waiting` more arrivals.
func (l *phaseLoop) abandon(waiting, done int64) {
	l.unstarted = waiting + remaining(l.arrivals)
	if l.ops > 0 {
		l.unstarted = min(l.unstarted, l.ops-done)
	}
}

// remaining counts the arrivals that are left until the phase's end.
func remaining(arrivals *load.Arrivals) (n int64) {
	for {
		if _, ok := arrivals.Next(); !ok {
			return n
		}
		n++
	}
}
