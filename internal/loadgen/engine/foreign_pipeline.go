package engine

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Distant is a store whose driver runs in another process.
type Distant interface {
	// Hop returns the IPC overhead: the time of an empty round trip to that process.
	Hop() time.Duration
	// Hops returns the number of round trips so far.
	Hops() int64
	// OnFault is called once, before any session is opened. The store must pass the first
	// failure of the driver's process to the callback `tell`, which ends the run. The
	// store must call `tell` before the affected operation returns its error.
	OnFault(tell func(error))
}

// Fault is a failure of the driver's process, as opposed to an error from the store.
type Fault struct {
	Text string
	Gone bool // the process appears to have exited
}

func (f *Fault) Error() string { return f.Text }

// Ahead is a session of a Distant store that accepts pipelined operations. The driver
// executes them one at a time, as the thread would, and times them itself, so that their
// latency excludes IPC overhead.
type Ahead interface {
	// Ahead returns the maximum batch size. 1 means no pipelining.
	Ahead() int
	// Add appends an operation to the next batch, and reports whether the batch can take
	// another. The operation starts when the previous operation has ended, but not before
	// the time `due`. If `due` is zero, there is no such wait.
	Add(op sample.Op, due time.Time, key, value []byte) (room bool)
	// Execute sends the batch and returns the results of the operations that were
	// executed. The first operation always runs. Each later operation runs only if it can
	// start before the time `until`. The results are valid until the next call.
	Execute(ctx context.Context, until time.Time) ([]Executed, error)
}

// Executed is the result of a pipelined operation.
type Executed struct {
	Start   time.Time
	Latency time.Duration
	Data    []byte // the value for a get, or the key for a create-sequential
	Err     error
}

// Limits of a batch. A phase that ends during a batch continues until the batch is done.
const (
	aheadFirst = 16 // operations in a thread's first batch of a phase
	aheadLasts = 20 * time.Millisecond
)

// canBeSentAhead reports whether a phase can be pipelined. Each operation must be a single
// request that depends only on the seed, and there must be no think time. A phase that
// waits for recovery must see each outcome immediately.
func canBeSentAhead(p load.Phase) bool {
	return p.Think == 0 && p.UntilRecovered == 0 && !slices.ContainsFunc(p.Mix, func(s load.Share) bool {
		return recipes[s.Op] != nil || s.Op.Several() || s.Op == sample.OpReadModifyWrite || s.Op == sample.OpRange
	})
}

// runAhead executes a pipelined phase. A second generator, w.coming, produces the batches.
// The thread's own generator then replays the executed operations, because the recording
// code reads their keys and values from that generator.
func (w *worker) runAhead(ctx context.Context, l *phaseLoop) {
	w.coming.Follow(w.operations)
	due := dues{loop: l}
	size := int64(aheadFirst)
	for done := int64(0); done != l.ops || l.ops == 0; {
		if l.stop.Load() || l.arrivals != nil && !w.awaitArrival(ctx, l, &due, done) {
			return
		}
		until := max(time.Since(w.zero), due.first()) + aheadLasts
		if l.deadline > 0 {
			until = min(until, l.deadline)
		}
		if l.ops > 0 {
			size = min(size, l.ops-done)
		}
		if l.pooled { // later arrivals belong to the idle threads
			size = 1
		}
		sent, cut := w.send(&due, int(size), until)
		if sent == 0 {
			if !l.fill {
				l.stop.Store(true) // end the phase for all threads, as worker.next does
			}
			return
		}
		executed, err := w.ahead.Execute(ctx, w.zero.Add(until))
		if err != nil {
			return // the run is being stopped
		}
		var end time.Duration
		status := sample.OK
		for i, e := range executed {
			end, status = w.settle(ctx, due.at(i), e)
		}
		if w.guard != nil {
			w.guard.release(w.reserved)
			w.reserved = 0
		}
		n := int64(len(executed))
		w.prime(ctx)
		done += n
		due.pass(len(executed))
		if l.arrivals == nil && l.deadline > 0 && end >= l.deadline {
			return
		}
		size = 2 * n
		if len(executed) < sent || cut {
			w.coming.Follow(w.operations)
			size = n
		}
		if status == sample.Unavailable {
			size = 1
			time.Sleep(unavailablePause)
		}
	}
}

// awaitArrival sleeps until shortly before the next arrival. It returns false if there are
// no more arrivals or the phase has ended.
func (w *worker) awaitArrival(ctx context.Context, l *phaseLoop, due *dues, done int64) bool {
	if !due.has(0) {
		return false
	}
	if l.deadline > 0 && time.Since(w.zero) >= l.deadline {
		l.abandon(int64(len(due.waiting)), done)
		return false
	}
	return w.sleepUntil(ctx, due.first()-aheadLasts/2, l.bounds)
}

// send fills the next batch and returns the number of operations in it. The result `cut`
// means that one more operation was generated, but there was no space for it.
func (w *worker) send(due *dues, maxOps int, until time.Duration) (n int, cut bool) {
	for room := true; room && n < maxOps && due.has(n); n++ {
		if n > 0 && due.at(n) >= until { // the first operation is sent however late it is due
			break
		}
		op, ok := w.coming.Next()
		if !ok {
			break
		}
		if w.guard != nil && op.Writes() && !w.reserveAhead(op, n == 0) {
			return n, true
		}
		var at time.Time
		if due.loop.arrivals != nil {
			at = w.zero.Add(due.at(n))
		}
		room = w.ahead.Add(op, at, w.coming.Key(), w.coming.Value())
	}
	return n, false
}

// reserveAhead reserves the space of a pipelined write. Only the first operation of a batch
// can stop the run, because the later ones can wait for the next batch.
func (w *worker) reserveAhead(op sample.Op, first bool) (ok bool) {
	amount := w.price(w.coming, op)
	if first {
		ok = w.guard.admit(amount)
	} else {
		ok = w.guard.admitAhead(w.reserved, amount)
	}
	if ok {
		w.reserved += amount
	}
	return ok
}

// settle records the result of the thread's next pipelined operation. The argument
// `intended` is 0 in a closed loop.
func (w *worker) settle(ctx context.Context, intended time.Duration, e Executed) (end time.Duration, status sample.Status) {
	op, _ := w.operations.Next()
	w.executed++
	start := e.Start.Sub(w.zero)
	if intended == 0 {
		intended = start
	}
	switch op {
	case sample.OpGet:
		w.noteRead(e.Data, e.Err)
	case sample.OpCreateSequential:
		w.numbered = string(e.Data)
	}
	end = start + e.Latency
	status, _ = w.record(ctx, op, intended, start, end, e.Err)
	w.account(op, status, start, end)
	w.note(op, status, intended, start, end)
	if w.guard != nil && op.Writes() {
		w.writes = appendWrites(w.writes[:0], w.operations, op)
		w.reserved -= w.guard.settle(w.writes, status)
	}
	return end, status
}

// dues holds the intended start times, relative to the run start, of operations that have
// not been executed yet. A closed loop has no schedule, so it behaves like an endless list
// of zeros.
type dues struct {
	loop    *phaseLoop
	waiting []time.Duration // used only in an open loop
}

// has reports whether the phase has more than n operations left.
func (d *dues) has(n int) bool {
	for d.loop.arrivals != nil && n >= len(d.waiting) {
		arrival, ok := d.loop.arrivals.Next()
		if !ok {
			return false
		}
		d.waiting = append(d.waiting, d.loop.began+arrival)
	}
	return true
}

func (d *dues) at(n int) time.Duration {
	if d.loop.arrivals == nil {
		return 0
	}
	return d.waiting[n]
}

func (d *dues) first() time.Duration { return d.at(0) }

// pass drops the first n start times, because their operations have been executed.
func (d *dues) pass(n int) {
	if d.loop.arrivals != nil {
		d.waiting = d.waiting[:copy(d.waiting, d.waiting[n:])]
	}
}
