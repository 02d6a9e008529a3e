package engine

import (
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	acksTotal      = 1 << 20 // maximum number of acknowledgement times kept across all threads
	acksMost       = 1 << 14 // maximum kept per thread
	acksLeast      = 1 << 8  // minimum kept per thread; a watcher that lags by more writes than are kept cannot measure its latency
	unacknowledged = -1
)

// acks is a ring buffer of the times at which a thread's writes were acknowledged, from
// which watchers compute their latency. Only the thread writes to it, and any number of
// watchers read it.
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
	write atomic.Int64 // the write's number + 1
	at    atomic.Int64 // time since the run start, or the constant [unacknowledged] if the write failed
}

// newAcks returns a thread's buffer for up to `size` writes. The buffer is smaller if
// there are many threads.
func newAcks(threads, size int) *acks {
	for size > acksLeast && size*threads > acksTotal {
		size /= 2
	}
	return &acks{slots: make([]ack, size)}
}

func (a *acks) slot(write int64) *ack { return &a.slots[write&int64(len(a.slots)-1)] }

// tell publishes the outcome of the thread's last write, or of all writes of its last
// transaction.
func (a *acks) tell(op sample.Op, g *load.Generator, status sample.Status, end time.Duration) {
	if op.Effect() == sample.EffectNone {
		return
	}
	steps, last := 1, g.LastWrite()
	if op.Several() {
		steps = len(g.Keys())
	}
	for i := range steps {
		step, at := op, int64(unacknowledged)
		if op.Several() {
			step = g.Step(op, i)
		}
		switch effect := step.Effect(); {
		case effect == sample.EffectNone, effect == sample.EffectDelete && a.skipsDeletions:
		case status == sample.OK:
			if a.Acknowledged++; step.TakesValue() {
				at = int64(end)
			}
		case uncertain(status):
			a.Doubtful++
		}
		if op.TakesValue() {
			a.put(last-int64(steps-1-i), at)
		}
	}
	if op.TakesValue() {
		a.next.Store(last + 1)
	}
}

// put stores the time at which a write was acknowledged.
func (a *acks) put(write, at int64) {
	slot := a.slot(write)
	slot.at.Store(at)
	slot.write.Store(write + 1)
}

// find returns the time at which a write was acknowledged. The result `known` is false
// while the write is still in flight. The result `at` is the constant [unacknowledged] if
// the write failed or its slot has been reused.
func (a *acks) find(write int64) (at int64, known bool) {
	slot := a.slot(write)
	switch number := slot.write.Load(); {
	case number < write+1:
		return 0, false
	case number > write+1:
		return unacknowledged, true
	}
	at = slot.at.Load()
	if slot.write.Load() != write+1 {
		return unacknowledged, true
	}
	return at, true
}

// failed reports whether a write is known to have ended without an acknowledgement.
func (a *acks) failed(write int64) bool {
	at, known := a.find(write)
	return known && at == unacknowledged && a.slot(write).write.Load() == write+1
}
