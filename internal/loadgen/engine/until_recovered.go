package engine

import (
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// recoveredEvery is the interval at which a phase whose faults are over checks its threads.
const recoveredEvery = 5 * time.Millisecond

// backlog is how far a thread has come in a phase with [load.Phase.UntilRecovered]. It is nil in
// other phases. Its times are relative to the run start.
type backlog struct {
	due        atomic.Int64 // intended start of the earliest unfinished operation
	acked      atomic.Int64 // start of the latest acknowledged write
	answered   atomic.Int64 // start of the latest write that the store acknowledged or rejected
	failed     atomic.Int64 // start of the latest operation that got no answer
	writes     bool         // the thread's mix has writes
	background bool         // its writes are too rare to wait for the next after a failure
	waiting    bool         // the latest write got no answer, so it counts as unfinished

	heard     time.Duration // start of the latest operation that got an answer; only the thread uses it
	unchecked chan struct{} // see checkIdleSessions
}

// next notes the intended start of the thread's next operation.
func (b *backlog) next(at time.Duration) {
	if b != nil && !b.waiting {
		b.due.Store(int64(at))
	}
}

// done notes the outcome of an operation.
func (b *backlog) done(op sample.Op, status sample.Status, start time.Duration) {
	if b == nil {
		return
	}
	failed := status == sample.Timeout || status == sample.Unavailable
	if failed {
		b.failed.Store(int64(start))
	} else {
		b.heard = start
	}
	if !op.Writes() {
		return
	}
	b.waiting = failed && !b.background
	if !failed {
		b.answered.Store(int64(start))
	}
	if status == sample.OK {
		b.acked.Store(int64(start))
	}
}

// newBacklog returns the backlog of a thread that executes a phase with the given schedule.
func newBacklog(phase load.Phase, group string, l *phaseLoop) *backlog {
	if phase.UntilRecovered == 0 {
		return nil
	}
	own, _ := phase.Of(group)
	b := &backlog{writes: l.active && slices.ContainsFunc(own.Mix, func(s load.Share) bool { return s.Op.Writes() })}
	b.unchecked = make(chan struct{}, 1)
	b.background = phase.Failover && own.Background
	if !l.active {
		b.due.Store(math.MaxInt64)
	}
	return b
}

// settled reports whether a phase may end. Its faults were over at the time `over`, and it must
// last until `earliestEnd`. Every operation that was due by then must have finished, so that no stall is
// cut short, and a later write must have been acknowledged. A store that has rejected all writes
// for a whole timeout, as with a full quota, is not waited for.
func settled(threads []*backlog, now, over, earliestEnd, timeout time.Duration) bool {
	earliestEnd = max(earliestEnd, over)
	writes, written := false, false
	for _, b := range threads {
		if b.due.Load() < int64(earliestEnd) {
			return false
		}
		writes = writes || b.writes
		written = written || b.acked.Load() >= int64(over)
		written = written || b.answered.Load() >= int64(over) && now >= over+timeout // the store rejects the writes
	}
	return now >= earliestEnd && (written || !writes)
}

// lastDisruption returns `now` if an operation is stalled, and otherwise the start of the latest that failed.
func lastDisruption(threads []*backlog, now time.Duration) (last time.Duration) {
	for _, b := range threads {
		if b.due.Load() < int64(now-load.FailoverStall) {
			return now
		}
		last = max(last, time.Duration(b.failed.Load()))
	}
	return last
}

// failoverDrain is the time for threads to catch up after a failover, in addition to two timeouts. On an
// overloaded store they never do.
const failoverDrain = 10 * time.Second

// endWhenRecovered sets the flag `stop` once benchctl has reported that the faults of a stage are
// over, and the threads have settled. The returned function stops waiting, and reports whether
// the flag was set.
func (e *engine) endWhenRecovered(stage int, phase load.Phase, stop *atomic.Bool) (ended func() bool) {
	if phase.UntilRecovered == 0 {
		return func() bool { return false }
	}
	threads := make([]*backlog, len(e.workers))
	for i, w := range e.workers {
		threads[i] = w.backlog
	}
	zero := e.zero
	earliestEnd := e.began + phase.For
	done, result := make(chan struct{}), make(chan bool, 1)
	wait := func() bool {
		for of := -1; of != stage; { // the report for an earlier stage may have come too late
			select {
			case of = <-e.Recovered:
			case <-done:
				return false
			}
		}
		if phase.Failover {
			e.checkIdleSessions()
		}
		tick := time.NewTicker(recoveredEvery)
		defer tick.Stop()
		over := time.Since(zero)
		for {
			now := time.Since(zero)
			if phase.Failover {
				earliestEnd = max(earliestEnd, lastDisruption(threads, now)+load.FailoverCalm)
			}
			givesUp := phase.Failover && now > over+2*e.Setup.Timeout+failoverDrain
			if givesUp || settled(threads, now, over, earliestEnd, e.Setup.Timeout) {
				break
			}
			select {
			case <-tick.C:
			case <-done:
				return false
			}
		}
		return !stop.Swap(true)
	}
	go func() { result <- wait() }()
	return func() bool { close(done); return <-result }
}
