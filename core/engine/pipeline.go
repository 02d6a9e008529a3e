package engine

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
)

// Distant is a store whose driver is another process.
type Distant interface {
	// Hop is how long the way there and back takes when nothing is done there.
	Hop() time.Duration
	// Hops is how often that way was made.
	Hops() int64
	// OnFault is called once, before any session is opened. The store then tells the
	// first fault of that process, which ends the run, before it returns the error of
	// the operation that has met it.
	OnFault(tell func(error))
}

// Fault is an error of the process that a driver is in, and not of its store.
type Fault struct {
	Text string
	Gone bool // there is none any more, as far as is known
}

func (f *Fault) Error() string { return f.Text }

// Ahead is a session of such a store that is sent operations ahead of their turn. Its
// driver executes them one after the other, as the thread would, and times them itself,
// so that the way there is no part of what they take.
type Ahead interface {
	// Ahead is how many operations can be sent at once; 1: each waits for its turn.
	Ahead() int
	// Add adds an operation to those that Execute sends. It is to begin when the one
	// before has ended, and not before it is due; the zero time: at once. There is room
	// for another one if it says so.
	Add(op sample.Op, due time.Time, key, value []byte) (room bool)
	// Execute has them executed, and returns what came of each that was: the first in
	// any case, and others if they could begin before a time. It is valid until the
	// next call.
	Execute(ctx context.Context, until time.Time) ([]Executed, error)
}

// Executed is what came of an operation.
type Executed struct {
	Start   time.Time
	Latency time.Duration
	Data    []byte // of a get the value, of a create-sequential the key
	Err     error
}

// What is sent at once. A phase that ends meanwhile goes on for as long as that lasts.
const (
	aheadFirst = 16 // operations, of a thread that begins a phase
	aheadLasts = 20 * time.Millisecond
)

// canBeSentAhead reports whether each operation of a phase is one request that follows
// from the seed alone, and nothing is to happen between two of them.
func canBeSentAhead(p load.Phase) bool {
	return p.Think == 0 && !slices.ContainsFunc(p.Mix, func(s load.Share) bool {
		return recipes[s.Op] != nil || s.Op.Several() || s.Op == sample.OpReadModifyWrite
	})
}

// runAhead executes a phase whose operations are sent ahead. A second generator makes
// them; the thread's own follows with those that were executed, so that all that is
// noted of an operation finds it there.
func (w *worker) runAhead(ctx context.Context, l *phaseLoop) {
	w.coming.Follow(w.operations)
	due := dues{loop: l}
	size := int64(aheadFirst)
	for done := int64(0); done != l.ops || l.ops == 0; {
		if l.stop.Load() || l.arrivals != nil && !w.awaitArrival(ctx, l, &due) {
			return
		}
		until := max(time.Since(w.zero), due.first()) + aheadLasts
		if l.deadline > 0 {
			until = min(until, l.deadline)
		}
		if l.ops > 0 {
			size = min(size, l.ops-done)
		}
		sent := w.send(&due, int(size), until)
		if sent == 0 {
			if !l.fill {
				l.stop.Store(true) // as in next
			}
			return
		}
		executed, err := w.ahead.Execute(ctx, w.zero.Add(until))
		if err != nil {
			return // the run is being stopped
		}
		var end time.Duration
		status := sample.OK
		for i, x := range executed {
			end, status = w.settle(ctx, due.at(i), x)
		}
		n := int64(len(executed))
		w.prime(ctx)
		done += n
		due.pass(len(executed))
		if l.arrivals == nil && l.deadline > 0 && end >= l.deadline {
			return
		}
		if size = 2 * n; len(executed) < sent {
			w.coming.Follow(w.operations)
			size = n
		}
		if status == sample.Unavailable {
			size = 1
			time.Sleep(unavailablePause)
		}
	}
}

// awaitArrival waits until the next arrival is near. It returns false if there is none,
// or the phase has ended.
func (w *worker) awaitArrival(ctx context.Context, l *phaseLoop, due *dues) bool {
	if !due.has(0) {
		return false
	}
	if l.deadline > 0 && time.Since(w.zero) >= l.deadline {
		l.unstarted = int64(len(due.waiting)) + remaining(l.arrivals)
		return false
	}
	return w.sleepUntil(ctx, due.first()-aheadLasts/2, l.bounds)
}

// send adds the next operations to those that are to be executed, and returns their
// number.
func (w *worker) send(due *dues, most int, until time.Duration) (n int) {
	for room := true; room && n < most && due.has(n) && (n == 0 || due.at(n) < until); n++ {
		op, ok := w.coming.Next()
		if !ok {
			break
		}
		var at time.Time
		if due.loop.arrivals != nil {
			at = w.zero.Add(due.at(n))
		}
		room = w.ahead.Add(op, at, w.coming.Key(), w.coming.Value())
	}
	return n
}

// settle records the thread's next operation, which was executed; intended is 0 in a
// closed loop.
func (w *worker) settle(ctx context.Context, intended time.Duration, x Executed) (end time.Duration, status sample.Status) {
	op, _ := w.operations.Next()
	w.executed++
	start := x.Start.Sub(w.zero)
	if intended == 0 {
		intended = start
	}
	switch op {
	case sample.OpGet:
		w.noteRead(x.Data, x.Err)
	case sample.OpCreateSequential:
		w.numbered = string(x.Data)
	}
	end = start + x.Latency
	status, _ = w.record(ctx, op, intended, start, end, x.Err)
	w.account(op, status, start, end)
	w.note(op, status, start, end)
	return end, status
}

// dues are the intended starts of operations that were not executed yet, from the run's
// zero. In a closed loop there is one for each, which is 0.
type dues struct {
	loop    *phaseLoop
	waiting []time.Duration // of an open loop
}

// has reports whether the phase has another operation after so many.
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

// pass forgets those of operations that were executed.
func (d *dues) pass(n int) {
	if d.loop.arrivals != nil {
		d.waiting = d.waiting[:copy(d.waiting, d.waiting[n:])]
	}
}
