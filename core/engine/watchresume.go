package engine

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/engine/internal/ledger"
	"github.com/benchctl/benchctl/core/sample"
)

// watchAgainAfter is how long a watcher pauses whose watch could not be begun anew.
const watchAgainAfter = 20 * time.Millisecond

// suffering is what a watcher needs in a phase in which the store suffers faults. Its watch
// may end with the node that serves it, and is then begun anew. What it was to be told of and
// was not are watches that failed.
type suffering struct {
	renew func() (<-chan driver.WatchEvent, error)
	ended <-chan struct{} // closed when nothing more is heard

	// next is by thread the write after those that the watcher was told of; 0: it was told of
	// none. nil: values do not tell which write they are of.
	next  []int64
	heard []atomic.Int64 // the same, as soon as it is told
}

func (w *watcher) suffer(ctx context.Context, folder []byte) *suffering {
	s := &suffering{ended: ctx.Done(), renew: func() (<-chan driver.WatchEvent, error) { return w.able.watcher.Watch(ctx, folder) }}
	if w.engine.Load.Values.Stamped() {
		s.next, s.heard = make([]int64, w.engine.Threads), make([]atomic.Int64, w.engine.Threads)
	}
	return s
}

// hearOf notes that a watcher is told of a write.
func (w *watcher) hearOf(thread int, write int64) {
	if w.suffering != nil && w.suffering.heard != nil {
		heard := &w.suffering.heard[thread]
		heard.Store(max(heard.Load(), write+1))
	}
}

// heardOf reports whether a watcher was told of writes, one of each thread, or of later ones.
func (w *watcher) heardOf(writes []int64) bool {
	if w.suffering == nil || w.suffering.heard == nil {
		return true
	}
	for thread, write := range writes {
		if w.suffering.heard[thread].Load() <= write {
			return false
		}
	}
	return true
}

// lastOf returns the last write of each thread that was acknowledged in a phase, and below 0
// where none was.
func lastOf(acks []*acks) []int64 {
	last := make([]int64, len(acks))
	for thread, a := range acks {
		last[thread] = -1
		for write := a.next.Load() - 1; write >= a.first.Load(); write-- {
			if at, known := a.find(write); known && at != unacknowledged {
				last[thread] = write
				break
			}
		}
	}
	return last
}

// watchAgain begins a watch anew that has ended, as soon as a store that suffers lets it.
func (w *watcher) watchAgain() {
	if w.suffering == nil {
		return
	}
	for {
		events, err := w.suffering.renew()
		if err == nil {
			w.events = events
			return
		}
		select {
		case <-w.over:
			return
		case <-w.suffering.ended:
			return
		case <-time.After(watchAgainAfter):
		}
	}
}

// missBefore takes down what a watcher that is told of a write will not be told of any more:
// earlier writes of the same thread, as changes are told in the order in which they took effect.
func (w *watcher) missBefore(t told) {
	if w.suffering == nil || w.suffering.next == nil {
		return
	}
	if !w.engine.guarantees.WatchCoalesces {
		w.missUntil(t.thread, t.write, t.at)
	}
	w.suffering.next[t.thread] = max(w.suffering.next[t.thread], t.write+1)
}

// missUntil takes down writes of a thread, before one, of which the watcher was not told.
func (w *watcher) missUntil(thread int, before int64, at time.Duration) {
	for write := max(w.suffering.next[thread], w.engine.acks[thread].first.Load()); write < before; write++ {
		w.miss(thread, write, at)
	}
}

var errNotTold = errors.New("the watcher was not told of the change")

// miss takes down that a watcher was not told of a write until a moment, if that was
// acknowledged.
func (w *watcher) miss(thread int, write int64, until time.Duration) {
	at, known := w.engine.acks[thread].find(write)
	if !known || at == unacknowledged {
		return
	}
	w.samples.failures.Add(1)
	w.failed.note(sample.OpWatch, sample.Timeout, until, errNotTold)
	w.record(time.Duration(at), until, sample.Timeout)
}

// missRest takes down what watchers have not been told of when a phase is over whose threads
// have ended: every change, or where watches coalesce, the last one of each key.
func (on *watching) missRest(ended time.Duration) {
	acks, coalesces := on.engine.acks, on.engine.guarantees.WatchCoalesces
	var last map[string]ledger.Write
	if coalesces {
		last = ledger.Latest(on.ledgers())
	}
	for _, w := range on.watchers {
		until := max(ended, w.latest)
		for thread := range w.suffering.next {
			if !coalesces {
				w.missUntil(thread, acks[thread].next.Load(), until)
			}
		}
		if w.last == nil || w.suffering.next == nil {
			continue
		}
		for key, write := range last {
			if write.Number >= acks[write.Thread].first.Load() && !w.toldSince(key, write) {
				w.miss(write.Thread, write.Number, until)
			}
		}
	}
}

// toldSince reports whether a watcher was told of a write, or of one to the same key that may
// have taken effect after it.
func (w *watcher) toldSince(key string, write ledger.Write) bool {
	seen, ok := w.last[key]
	if !ok || seen == (stamp{write.Thread, write.Number}) {
		return ok
	}
	at, known := w.engine.acks[seen.thread].find(seen.write)
	return !known || at == unacknowledged || time.Duration(at) >= write.From
}

// whileFaultsEnd waits until the store is whole again and watchers were told of what it had to
// leave out, so that it is not held against it. Nothing of that is measured.
func (on *watching) whileFaultsEnd(ctx context.Context) {
	for _, w := range on.watchers {
		on.following.Go(w.hear)
	}
	on.engine.recovered(ctx)
	if len(on.watchers) > 0 {
		on.await(ctx, slices.DeleteFunc(slices.Clone(on.watchers), func(w *watcher) bool { return w.broke.Load() }))
	}
	on.cancel()
	on.following.Wait()
}

// hear takes events that are no samples any more, until the watch is ended.
func (w *watcher) hear() {
	for {
		select {
		case <-w.suffering.ended:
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

// cancelled reports whether a watch that has ended was to.
func (w *watcher) cancelled() bool {
	select {
	case <-w.suffering.ended:
		return true
	default:
		return false
	}
}
