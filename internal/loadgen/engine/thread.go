package engine

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ophistory"
	"github.com/benchctl/benchctl/internal/model/load"
)

// unavailablePause is how long a thread waits after an operation that no node
// could serve, so that a dead store is not hammered with failing requests.
const unavailablePause = 10 * time.Millisecond

// worker is the state of one thread: its session, the operations that it will execute, and
// the samples of the operations that it has executed.
type worker struct {
	store   driver.Store
	setup   driver.Setup
	session driver.Session
	borrows bool // the session belongs to an earlier thread or to a client
	unowned bool // it is the client's session itself, not a handle that must be closed
	able    abilities
	group   load.Members
	number  int // the number with which the thread opens sessions
	opened  int // the number with which its own session was opened, unless it borrows one

	operations *load.Generator
	samples    *ring
	zero       time.Time // the run start
	alarm      alarm     // nil if the workload never sleeps
	meeting    *meeting  // state shared with the other threads
	unreleased *claim    // see recipe.withdraw

	ahead    Ahead           // the session if it supports pipelining, otherwise nil
	coming   *load.Generator // generates the pipelined operations
	reserved int64           // space for the operations of the batch that have not been settled

	executed int64 // operations so far; a recipe counts once

	acks *acks // the times of writes for watchers; nil if there are no watchers

	versions *versions     // nil unless the load has versioned writes
	steps    []driver.Step // reused by multi

	guard  *spaceGuard // nil unless the cluster is an existing one
	writes []write     // of the current operation; only with a guard

	// State of the current phase.
	phase          load.Phase // as the thread's group executes it
	conflicts      int64      // versioned writes that were repeated
	worked         uint64     // a bit for each kind of operation that has succeeded
	failed         failures
	failedCleanups failures // see recipe.noteCleanup
	backlog        *backlog
	bulk           bulkFill
	onFailure      func(error) // may be nil

	priming priming

	memory
	remembers bool            // the current phase is recorded for verification
	read      ophistory.Value // the value that the current operation read, if verification needs it
}

// abilities holds a session's optional interfaces. Unsupported ones are nil.
type abilities struct {
	putter              driver.Putter
	ephemeral           driver.EphemeralCreator
	sequential          driver.SequentialCreator
	ephemeralSequential driver.EphemeralSequentialCreator
	compareAndSetter    driver.CompareAndSetter
	transactor          driver.Transactor
	awaiter             driver.Awaiter
	watcher             driver.Watcher
	locker              driver.Locker
	elector             driver.Elector
	ranger              driver.RangeReader
	versioned           driver.VersionedWriter
	leased              driver.LeasedCreator
	multi               driver.MultiWriter
	leasedUpdater       driver.LeasedUpdater
}

func abilitiesOf(s driver.Session) (a abilities) {
	a.putter, _ = s.(driver.Putter)
	a.ephemeral, _ = s.(driver.EphemeralCreator)
	a.sequential, _ = s.(driver.SequentialCreator)
	a.ephemeralSequential, _ = s.(driver.EphemeralSequentialCreator)
	a.compareAndSetter, _ = s.(driver.CompareAndSetter)
	a.transactor, _ = s.(driver.Transactor)
	a.awaiter, _ = s.(driver.Awaiter)
	a.watcher, _ = s.(driver.Watcher)
	a.locker, _ = s.(driver.Locker)
	a.elector, _ = s.(driver.Elector)
	a.ranger, _ = s.(driver.RangeReader)
	a.versioned, _ = s.(driver.VersionedWriter)
	a.leased, _ = s.(driver.LeasedCreator)
	a.multi, _ = s.(driver.MultiWriter)
	a.leasedUpdater, _ = s.(driver.LeasedUpdater)
	return a
}

// check returns an error for the first operation that a session does not support.
func check(s driver.Session, ops []sample.Op) error {
	for _, op := range ops {
		if !driver.Can(s, op) {
			return fmt.Errorf("the driver's sessions do not support the operation %s", op)
		}
	}
	return nil
}

// close closes the thread's session, and wakes the thread if it is sleeping.
func (w *worker) close() error {
	if w.alarm != nil {
		w.alarm.close()
	}
	if w.unowned {
		return nil
	}
	return w.session.Close()
}

// bounds holds the conditions that end a phase for a thread.
type bounds struct {
	ops      int64         // operations for this thread; 0 means no limit
	deadline time.Duration // since the run start; 0 means none
	fill     bool
	meets    bool // the threads wait for each other in every operation
	pooled   bool // the threads share their arrivals, and each sleeps until the one that it has claimed
	think    time.Duration
	quantum  time.Duration // wake-up times are rounded up to a multiple of this
	stop     *atomic.Bool  // set when the phase ends for all threads
}

// run executes one phase in a closed loop. Between two operations it allocates
// nothing, takes no lock and makes no system call; it returns when the phase
// has ended for this thread.
func (w *worker) run(ctx context.Context, b bounds) {
	for n := int64(0); n != b.ops || b.ops == 0; n++ {
		if b.stop.Load() {
			return
		}
		op, ok := w.next(b)
		if !ok {
			return
		}
		start := time.Since(w.zero)
		end, status, ok := w.execute(ctx, op, start, start)
		w.prime(ctx)
		w.backlog.next(end + b.think)
		over := b.deadline > 0 && end >= b.deadline
		if b.meets {
			over = w.meeting.lastRoundDone(n+1, over)
		}
		if !ok || over {
			return
		}
		if status == sample.Unavailable {
			time.Sleep(unavailablePause)
		}
		if b.think > 0 && !w.sleepUntil(ctx, end+b.think, b) {
			return
		}
	}
}

// next chooses the next operation, and ends the phase if there is none.
func (w *worker) next(b bounds) (sample.Op, bool) {
	op, ok := w.operations.Next()
	if !ok && !b.fill {
		// Without this thread the others would be measured at a lower concurrency, so the
		// phase ends for all threads.
		b.stop.Store(true)
	}
	return op, ok
}

// execute does one operation and records it. It returns false if the operation
// was cut short because the run is being stopped.
func (w *worker) execute(ctx context.Context, op sample.Op, intended, start time.Duration) (end time.Duration, status sample.Status, ok bool) {
	guarded := w.guard != nil && op.Writes()
	if guarded && !w.guard.admit(w.price(w.operations, op)) {
		return start, sample.Other, false
	}
	w.executed++
	if recipes[op] != nil {
		end, status, ok = w.compose(ctx, op, intended, start)
		w.account(op, status, start, end)
	} else {
		err := w.call(ctx, op)
		end = time.Since(w.zero)
		status, ok = w.record(ctx, op, intended, start, end, err)
		w.account(op, status, start, end)
		w.note(op, status, intended, start, end)
	}
	w.backlog.done(op, status, start)
	if guarded {
		w.guard.settle(w.writes, status)
	}
	return end, status, ok
}

// price notes the writes of a generator's latest operation, and returns the space to reserve
// for them.
func (w *worker) price(g *load.Generator, op sample.Op) int64 {
	w.writes = appendWrites(w.writes[:0], g, op)
	return w.guard.price(w.writes)
}

// note records an operation's effect for verification and for watchers.
func (w *worker) note(op sample.Op, status sample.Status, intended, start, end time.Duration) {
	if w.remembers {
		w.remember(op, status, start, end)
		if w.history != nil {
			w.noteAnswer(op, status, start, end)
		}
	}
	if w.acks != nil {
		w.acks.tell(op, w.operations, status, intended, end)
	}
}

// record adds the sample of an executed operation. It returns false if the operation was
// cut short.
//
// An overdue success is sampled as a timeout. The returned status is still the store's answer,
// because verification must find a write that the store acknowledged, however late.
func (w *worker) record(ctx context.Context, op sample.Op, intended, start, end time.Duration, err error) (sample.Status, bool) {
	answer := driver.Classify(err)
	if err == nil && w.overdue(op, end-start) {
		err = errOverdue
	}
	status := driver.Classify(err)
	if err != nil {
		if ctx.Err() != nil {
			return answer, false // the run was stopped, so this is not a failure of the store
		}
		w.samples.failures.Add(1)
		w.failed.note(op, status, end, err)
		if w.guard != nil {
			w.guard.check(err)
		}
		if w.onFailure != nil {
			w.onFailure(err)
		}
	} else {
		w.worked |= 1 << op
	}
	w.samples.push(sample.Sample{
		Intended: int64(intended),
		Start:    int64(start),
		Latency:  int64(end - start),
		Op:       op,
		Status:   status,
	})
	return answer, true
}

// naps is the longest that a thread sleeps before it checks whether the phase has ended.
const naps = 50 * time.Millisecond

// wakeReason is why a thread has stopped sleeping.
type wakeReason int

const (
	timeReached wakeReason = iota
	phaseEnded
	checkNeeded // see checkIdleSessions
)

// sleepUntil sleeps until a time relative to the run start, and checks the session meanwhile if
// it is asked to. It returns false if the phase ends first.
func (w *worker) sleepUntil(ctx context.Context, at time.Duration, b bounds) bool {
	for {
		reason := w.sleep(ctx, at, b)
		if reason != checkNeeded {
			return reason == timeReached
		}
		w.checkSession(ctx, b)
	}
}

// sleep is like sleepUntil, but leaves the check of the session to its caller.
func (w *worker) sleep(ctx context.Context, at time.Duration, b bounds) wakeReason {
	for {
		left := at - time.Since(w.zero)
		if left <= 0 {
			return timeReached
		}
		if b.stop.Load() || ctx.Err() != nil {
			return phaseEnded
		}
		if w.mustCheckSession() {
			return checkNeeded
		}
		if b.deadline > 0 && at >= b.deadline {
			left = min(left, b.deadline-time.Since(w.zero))
			if left <= 0 {
				return phaseEnded
			}
		}
		if !b.pooled { // see wakeWhenStopped
			left = min(left, naps)
		}
		w.alarm.sleepUntil(roundUp(time.Since(w.zero)+left, b.quantum))
	}
}
