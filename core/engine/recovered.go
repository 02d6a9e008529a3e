package engine

import (
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
)

// recoveredEvery is the interval at which a phase whose faults are over checks its threads.
const recoveredEvery = 5 * time.Millisecond

// backlog is how far a thread has come in a phase with [load.Phase.UntilRecovered]. It is nil in
// other phases. Its times are relative to the run start.
type backlog struct {
	due      atomic.Int64 // intended start of the earliest unfinished operation
	acked    atomic.Int64 // start of the latest acknowledged write
	answered atomic.Int64 // start of the latest write that the store acknowledged or rejected
	writes   bool         // the thread's mix has writes
	waiting  bool         // the latest write got no answer, so it counts as unfinished
}

// next notes the intended start of the thread's next operation.
func (b *backlog) next(at time.Duration) {
	if b != nil && !b.waiting {
		b.due.Store(int64(at))
	}
}

// done notes the outcome of an operation.
func (b *backlog) done(op sample.Op, status sample.Status, start time.Duration) {
	if b == nil || !op.Writes() {
		return
	}
	if b.waiting = status == sample.Timeout || status == sample.Unavailable; !b.waiting {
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
	if !l.active {
		b.due.Store(math.MaxInt64)
	}
	return b
}

// settled reports whether a phase may end. Its faults were over at the time `over`, and it must
// last until `least`. Every operation that was due by then must have finished, so that no stall is
// cut short, and a later write must have been acknowledged. A store that has rejected all writes
// for a whole timeout, as with a full quota, is not waited for.
func settled(threads []*backlog, now, over, least, timeout time.Duration) bool {
	least = max(least, over)
	writes, written := false, false
	for _, b := range threads {
		if b.due.Load() < int64(least) {
			return false
		}
		writes = writes || b.writes
		written = written || b.acked.Load() >= int64(over) || b.answered.Load() >= int64(over) && now >= over+timeout
	}
	return now >= least && (written || !writes)
}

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
	zero, least := e.zero, e.began+phase.For
	done, result := make(chan struct{}), make(chan bool, 1)
	wait := func() bool {
		for of := -1; of != stage; { // the report for an earlier stage may have come too late
			select {
			case of = <-e.Recovered:
			case <-done:
				return false
			}
		}
		tick := time.NewTicker(recoveredEvery)
		defer tick.Stop()
		for over := time.Since(zero); !settled(threads, time.Since(zero), over, least, e.Setup.Timeout); {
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
