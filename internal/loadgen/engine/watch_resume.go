package engine

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ledger"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// watchAgainAfter is the pause between attempts to re-establish a watch.
const watchAgainAfter = 20 * time.Millisecond

// watchResume is a watcher's extra state in a phase with fault injection. If a watch ends
// because its node fails, the watcher re-establishes the watch. Each event that the
// watcher misses is recorded as a failed watch operation.
type watchResume struct {
	renew func() (<-chan driver.WatchEvent, error)
	ended <-chan struct{} // closed when the watch is cancelled

	// next holds, for each thread, the number of its last recorded write plus one, or 0 if
	// no write has been recorded. The slice is nil if values do not identify their write.
	next     []int64
	received []atomic.Int64 // like the field `next`, but updated as soon as an event arrives
}

func (w *watcher) newWatchResume(ctx context.Context, keyPrefix []byte) *watchResume {
	r := &watchResume{ended: ctx.Done(), renew: func() (<-chan driver.WatchEvent, error) { return w.able.watcher.Watch(ctx, keyPrefix) }}
	if w.audience.stamped {
		r.next, r.received = make([]int64, w.engine.Threads), make([]atomic.Int64, w.engine.Threads)
	}
	return r
}

// markReceived records that the watcher has received the event for a write.
func (w *watcher) markReceived(thread int, write int64) {
	if w.watchResume != nil && w.watchResume.received != nil {
		received := &w.watchResume.received[thread]
		received.Store(max(received.Load(), write+1))
	}
}

// hasReceived reports whether, for every thread, the watcher has received writes[thread] or a
// later write.
func (w *watcher) hasReceived(writes []int64) bool {
	if w.watchResume == nil || w.watchResume.received == nil {
		return true
	}
	for thread, write := range writes {
		if w.audience.writers[thread] && w.watchResume.received[thread].Load() <= write {
			return false
		}
	}
	return true
}

// lastOf returns each thread's last acknowledged write in the phase, or -1 if it has none.
func lastOf(acks []*acks) []int64 {
	last := make([]int64, len(acks))
	for thread, a := range acks {
		last[thread] = -1
		for write := a.next.Load() - 1; write >= a.first.Load(); write-- {
			if times, _ := a.find(write); times.succeeded() {
				last[thread] = write
				break
			}
		}
	}
	return last
}

// watchAgain re-establishes a watch that has ended during fault injection. It retries
// until the store accepts the watch.
func (w *watcher) watchAgain() {
	if w.watchResume == nil {
		return
	}
	for {
		events, err := w.watchResume.renew()
		if err == nil {
			w.events = events
			return
		}
		select {
		case <-w.over:
			return
		case <-w.watchResume.ended:
			return
		case <-time.After(watchAgainAfter):
		}
	}
}

// missBefore is called when event t arrives. If the watcher has no event for an earlier
// write of the same thread, that write is recorded as missed. Its event cannot arrive
// later, because events are delivered in order.
func (w *watcher) missBefore(t told) {
	if w.watchResume == nil || w.watchResume.next == nil {
		return
	}
	if !w.engine.guarantees.WatchCoalesces {
		w.missUntil(t.thread, t.write, t.at)
	}
	w.watchResume.next[t.thread] = max(w.watchResume.next[t.thread], t.write+1)
}

// missUntil records a thread's unseen writes as missed, up to but excluding the write
// number `before`.
func (w *watcher) missUntil(thread int, before int64, at time.Duration) {
	for write := max(w.watchResume.next[thread], w.engine.acks[thread].first.Load()); write < before; write++ {
		w.miss(thread, write, at)
	}
}

var errNotTold = errors.New("the watcher did not receive the event")

// miss records that the watcher had not received the event for a write by the time
// `until`. It ignores writes that were not acknowledged.
func (w *watcher) miss(thread int, write int64, until time.Duration) {
	times, _ := w.engine.acks[thread].find(write)
	if !times.succeeded() {
		return
	}
	w.samples.failures.Add(1)
	w.failed.note(sample.OpWatch, sample.Timeout, until, errNotTold)
	w.record(times, until, sample.Timeout)
}

// missRest records the events that are still missing at the end of a phase. If watches
// coalesce, only the last change of each key is expected. Otherwise every change is
// expected.
func (on *watching) missRest(ended time.Duration) {
	acks, coalesces := on.engine.acks, on.engine.guarantees.WatchCoalesces
	var last map[string]ledger.Write
	if coalesces {
		last = ledger.Latest(on.ledgers())
	}
	for _, w := range on.watchers {
		until := max(ended, w.latest)
		for thread := range w.watchResume.next {
			if !coalesces && w.audience.writers[thread] {
				w.missUntil(thread, acks[thread].next.Load(), until)
			}
		}
		if w.last == nil || w.watchResume.next == nil {
			continue
		}
		for key, write := range last {
			if w.audience.writers[write.Thread] && write.Number >= acks[write.Thread].first.Load() && !w.toldSince(key, write) {
				w.miss(write.Thread, write.Number, until)
			}
		}
	}
}

// toldSince reports whether the watcher has received the event for the given write, or for
// another write to the same key that may have happened later.
func (w *watcher) toldSince(key string, write ledger.Write) bool {
	seen, ok := w.last[key]
	if !ok || seen == (stamp{write.Thread, write.Number}) {
		return ok
	}
	times, _ := w.engine.acks[seen.thread].find(seen.write)
	return !times.succeeded() || times.Acknowledged >= write.From
}

// whileFaultsEnd waits until the cluster is healthy again and the watchers have received
// the delayed events, so that verification does not count those events as lost. The wait
// is not measured.
func (on *watching) whileFaultsEnd(ctx context.Context) {
	for _, w := range on.watchers {
		on.following.Go(w.receiveUnmeasured)
	}
	on.engine.recovered(ctx)
	if len(on.watchers) > 0 {
		on.await(ctx, moreslices.Filter(on.watchers, func(w *watcher) bool { return !w.broke.Load() }))
	}
	on.cancel()
	on.following.Wait()
}

// receiveUnmeasured receives events without recording samples, until the watch ends.
func (w *watcher) receiveUnmeasured() {
	for {
		select {
		case <-w.watchResume.ended:
			return
		case e, ok := <-w.events:
			switch {
			case ok:
				w.take(e, 0)
				w.waiting = w.waiting[:0]
			case w.cancelled():
				return
			default:
				w.broke.Store(true)
				w.events = nil
			}
		}
	}
}

// cancelled reports whether the engine has ended the watch deliberately.
func (w *watcher) cancelled() bool {
	select {
	case <-w.watchResume.ended:
		return true
	default:
		return false
	}
}
