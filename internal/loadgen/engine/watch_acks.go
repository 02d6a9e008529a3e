package engine

import (
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	acksTotal      = 1 << 20 // maximum number of acknowledgement times kept across all threads
	maxAcks        = 1 << 14 // maximum kept per thread
	minAcks        = 1 << 8  // minimum kept per thread; a watcher that lags by more writes than are kept cannot measure its latency
	unacknowledged = -1
)

// acks is a ring buffer of the times of a thread's writes, from which watchers compute their
// delay. Only the thread writes to it, and any number of watchers read it.
type acks struct {
	slots []ack
	first atomic.Int64 // number of the thread's first write in the phase
	next  atomic.Int64 // number of the first write that is not published yet
	changes

	skipsDeletions bool // see audience.skipsDeletions
}

// changes counts the changes that threads have made in a phase.
type changes struct{ Acknowledged, Doubtful int64 } // Doubtful changes failed, but may have taken effect

func (c *changes) add(other changes) {
	c.Acknowledged += other.Acknowledged
	c.Doubtful += other.Doubtful
}

// changesOf sums the changes of threads that have finished a phase.
func changesOf(workers []*worker) (all changes) {
	for _, w := range workers {
		all.add(w.acks.changes)
	}
	return all
}

type ack struct {
	write        atomic.Int64 // the write's number + 1
	intended     atomic.Int64
	acknowledged atomic.Int64
}

// writeTimes holds the times of a write, since the run start.
type writeTimes struct {
	Intended     time.Duration
	Acknowledged time.Duration // the constant [unacknowledged] if the write failed
}

// noTimes stands for a write that failed, or whose times are lost.
var noTimes = writeTimes{Acknowledged: unacknowledged}

func (t writeTimes) succeeded() bool { return t.Acknowledged != unacknowledged }

// newAcks returns a thread's buffer for up to `size` writes. The buffer is smaller if
// there are many threads.
func newAcks(threads, size int) *acks {
	for size > minAcks && size*threads > acksTotal {
		size /= 2
	}
	return &acks{slots: make([]ack, size)}
}

func (a *acks) slot(write int64) *ack { return &a.slots[write&int64(len(a.slots)-1)] }

// tell publishes the outcome of the thread's last write, or of all writes of its last
// transaction.
func (a *acks) tell(op sample.Op, g *load.Generator, status sample.Status, intended, end time.Duration) {
	if op.Effect() == sample.EffectNone {
		return
	}
	steps, last := 1, g.LastWrite()
	if op.Several() {
		steps = len(g.Keys())
	}
	for i := range steps {
		step, times := op, noTimes
		if op.Several() {
			step = g.Step(op, i)
		}
		switch effect := step.Effect(); {
		case effect == sample.EffectNone, effect == sample.EffectDelete && a.skipsDeletions:
		case status == sample.OK:
			a.Acknowledged++
			if step.TakesValue() {
				times = writeTimes{intended, end}
			}
		case uncertain(status):
			a.Doubtful++
		}
		if op.TakesValue() {
			a.put(last-int64(steps-1-i), times)
		}
	}
	if op.TakesValue() {
		a.next.Store(last + 1)
	}
}

// put stores the times of a write.
func (a *acks) put(write int64, times writeTimes) {
	slot := a.slot(write)
	slot.intended.Store(int64(times.Intended))
	slot.acknowledged.Store(int64(times.Acknowledged))
	slot.write.Store(write + 1)
}

// find returns the times of a write, or noTimes if it is in flight, has failed or has lost its
// slot. The result `known` is false while it is in flight.
func (a *acks) find(write int64) (times writeTimes, known bool) {
	slot := a.slot(write)
	switch number := slot.write.Load(); {
	case number < write+1:
		return noTimes, false
	case number > write+1:
		return noTimes, true
	}
	times = writeTimes{time.Duration(slot.intended.Load()), time.Duration(slot.acknowledged.Load())}
	if slot.write.Load() != write+1 {
		return noTimes, true
	}
	return times, true
}

// failed reports whether a write is known to have ended without an acknowledgement.
func (a *acks) failed(write int64) bool {
	times, known := a.find(write)
	return known && !times.succeeded() && a.slot(write).write.Load() == write+1
}
