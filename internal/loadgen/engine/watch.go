package engine

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ledger"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

const (
	watchGrace    = 5 * time.Second // how long to wait for events still in flight after the threads have finished
	watchPoll     = time.Millisecond
	passedPoll    = 20 * time.Millisecond // poll interval with several load generators, whose writes are relayed less often
	watchLastKeys = 1 << 20               // most keys whose last write is tracked, across all watchers
	propertyWatch = "watch"
)

// watcher is a session that watches the keys that threads share.
type watcher struct {
	engine   *engine
	number   int
	audience *audience
	session  driver.Session
	unowned  bool // see worker.unowned
	able     abilities
	samples  *ring

	events       <-chan driver.WatchEvent
	watching     context.Context // ends with the watch; nil unless the watch is established
	cancel       context.CancelFunc
	over         chan struct{} // closed when no more events are wanted
	told, missed atomic.Int64
	waiting      []told           // events whose write has not been acknowledged yet
	last         map[string]stamp // last write seen per key; nil if not tracked
	disorder     string
	broke        atomic.Bool // the watch ended unexpectedly

	watchResume *watchResume // nil unless the phase injects faults
	latest      time.Duration
	failed      failures
}

// told is a received event.
type told struct {
	stamp
	at time.Duration
}

// stamp identifies the write that caused an event.
type stamp struct {
	thread int
	write  int64
}

// watch establishes the watch, unless a warm-up has left it in place. It is called before the threads of a phase start.
func (w *watcher) watch(ctx context.Context, hasFaults bool) error {
	keyPrefix := w.audience.keyPrefix
	established := w.watching != nil
	if !established {
		w.watching, w.cancel = context.WithCancel(ctx)
	}
	ctx = w.watching
	w.told.Store(0)
	w.missed.Store(0)
	w.broke.Store(false)
	w.waiting = nil
	w.disorder = ""
	w.last = nil
	w.over = make(chan struct{})
	w.latest = 0
	w.watchResume = nil
	if hasFaults {
		w.watchResume = w.newWatchResume(ctx, keyPrefix)
	}
	if keys := w.audience.Keys.Count; keys*len(w.engine.watchers) <= watchLastKeys {
		w.last = make(map[string]stamp, keys)
	}
	if established {
		return nil
	}
	var err error
	if w.events, err = w.able.watcher.Watch(ctx, keyPrefix); err != nil {
		w.end()
		return fmt.Errorf("watcher %d: watch %s: %w", w.number, keyPrefix, err)
	}
	return nil
}

// end cancels the watch, if it is established.
func (w *watcher) end() {
	if w.watching != nil {
		w.cancel()
		w.watching = nil
	}
}

// follow receives events until w.over is closed, and then records those still pending.
func (w *watcher) follow() {
	poll := watchPoll
	if w.engine.Lead != nil {
		poll = passedPoll
	}
	tick := time.NewTicker(poll)
	defer tick.Stop()
	for {
		var settling <-chan time.Time
		if len(w.waiting) > 0 {
			settling = tick.C
		}
		select {
		case e, ok := <-w.events:
			if !ok { // events that were already received are still recorded
				w.broke.Store(true)
				w.events = nil
				w.watchAgain()
				continue
			}
			w.take(e, time.Since(w.engine.zero))
		case <-settling:
		case <-w.over:
			w.settle(true)
			return
		}
		w.settle(false)
	}
}

func (w *watcher) take(e driver.WatchEvent, at time.Duration) {
	w.missed.Add(int64(e.Missed))
	if e.Type == driver.Deleted && w.audience.skipsDeletions {
		return
	}
	w.told.Add(1)
	thread, write, ok := load.ReadStamp(e.Value)
	if !ok || thread >= len(w.engine.acks) {
		return // a deletion, or a value too small to identify its write
	}
	w.markReceived(thread, write)
	now := stamp{thread, write}
	w.waiting = append(w.waiting, told{now, at})
	if w.last == nil {
		return
	}
	before, seen := w.last[e.Key]
	// A write that timed out may take effect after later ones, for example when a paused node resumes.
	overtaken := before.write > write && !w.engine.acks[thread].failed(write)
	outOfOrder := before.thread == thread && (overtaken || before.write == write)
	if seen && outOfOrder && w.disorder == "" {
		w.disorder = fmt.Sprintf("%s: thread %d's write %d was received after that thread's write %d", e.Key, thread, write, before.write)
	}
	w.last[e.Key] = now
}

// settle records the events whose write was acknowledged, in order of arrival.
func (w *watcher) settle(all bool) {
	done := 0
	for _, t := range w.waiting {
		times, known := w.engine.acks[t.thread].find(t.write)
		if !known && !all && time.Since(w.engine.zero)-t.at < w.engine.Setup.Timeout+StopGrace {
			break
		}
		done++
		w.missBefore(t)
		if times.succeeded() {
			w.record(times, t.at, sample.OK)
		}
	}
	if done > 0 {
		w.waiting = w.waiting[:copy(w.waiting, w.waiting[done:])]
	}
}

// record adds a watch sample, which ends when the watcher received the event or found it to be
// missing. Its delay counts from the write's intended start, so that a store gains nothing by
// holding back the write. Its service time counts from the acknowledgement, which the event may
// overtake. Only a clock offset can put the event before the intended start.
func (w *watcher) record(write writeTimes, end time.Duration, status sample.Status) {
	end = max(end, w.engine.began)
	start := min(write.Acknowledged, end)
	w.samples.push(sample.Sample{
		Intended: int64(min(write.Intended, start)),
		Start:    int64(start),
		Latency:  int64(end - start),
		Op:       sample.OpWatch,
		Status:   status,
	})
	w.latest = end
}

// setWatches establishes the watches of a phase's local watchers. They see every change
// made after it returns.
func (e *engine) setWatches(ctx context.Context, phase load.Phase) error {
	n, room := phase.Watchers, maxAcks
	if phase.Faulty { // watchers may lag far behind
		room = acksTotal
	}
	e.acks, e.relay = nil, nil
	if n > 0 {
		e.acks = make([]*acks, e.Threads)
	}
	for thread := range e.acks {
		e.acks[thread] = newAcks(e.Threads, room)
	}
	for _, w := range e.workers {
		w.acks = nil
		if n > 0 {
			w.acks = e.acks[w.thread]
			w.acks.skipsDeletions = e.Load.LeasesAmong(w.group.Group)
			w.acks.first.Store(w.operations.LastWrite() + 1)
		}
	}
	if n > 0 && e.Lead != nil {
		e.relay = newRelay(e.workers, e.acks)
	}
	var group errgroup.Group
	group.SetLimit(openAtOnce)
	watchers := e.watchersOf(phase)
	for _, w := range e.watchers {
		if !w.takesPartIn(phase) { // its watch may have been handed over to a stage that was skipped
			w.end()
		}
	}
	for _, w := range watchers {
		group.Go(func() error { return w.watch(ctx, phase.Faulty) })
	}
	err := group.Wait()
	if err != nil {
		for _, w := range watchers {
			w.end()
		}
	}
	return err
}

// watching is the group of running watchers in a phase.
type watching struct {
	engine    *engine
	watchers  []*watcher
	following sync.WaitGroup
	hasFaults bool // the phase injects faults
}

// startWatching starts receiving events on the established watches of a phase.
func (e *engine) startWatching(phase load.Phase) *watching {
	on := &watching{engine: e, watchers: e.watchersOf(phase), hasFaults: phase.Faulty}
	e.received = nil
	for _, w := range on.watchers {
		on.following.Go(w.follow)
	}
	return on
}

// cancel ends the watches.
func (on *watching) cancel() {
	for _, w := range on.watchers {
		w.end()
	}
}

// handOver takes the watches that the next stage can continue out of the group, so that they are not cancelled. Those
// have received exactly the changes of this phase. On any other, a late event would be counted in the wrong phase.
func (on *watching) handOver(next load.Phase) {
	continued := map[*watcher]bool{}
	for _, watchers := range byAudience(on.engine.watchersOf(next)) {
		all := on.changes(watchers[0].audience)
		for _, w := range watchers {
			continued[w] = all.Doubtful == 0 && !w.broke.Load() && w.told.Load()+w.missed.Load() == all.Acknowledged
		}
	}
	on.watchers = slices.DeleteFunc(on.watchers, func(w *watcher) bool { return continued[w] })
}

// stop waits for events in flight after the threads of a phase have finished, and records
// the last watch samples.
func (on *watching) stop(ctx context.Context, ended time.Duration) {
	if on.engine.relay != nil {
		select {
		case <-on.engine.relay.complete:
		case <-ctx.Done():
		}
	}
	if !on.engine.atFullSpeed { // its events are not verified
		on.await(ctx, on.watchers)
	}
	for _, w := range on.watchers {
		close(w.over)
	}
	on.following.Wait()
	if on.hasFaults && ctx.Err() == nil && len(on.engine.hung) == 0 {
		on.missRest(ended)
	}
}

// await waits for the watchers to receive all changes, for up to watchGrace. Without faults, that
// time starts again with each event, because an overloaded store is late but has lost nothing.
func (on *watching) await(ctx context.Context, watchers []*watcher) {
	deadline := time.Now().Add(watchGrace)
	for _, watchers := range byAudience(watchers) {
		deadline = on.awaitAudience(ctx, watchers, deadline)
	}
}

// byAudience splits watchers, which are in order, by their group.
func byAudience(watchers []*watcher) (groups [][]*watcher) {
	for i, w := range watchers {
		if i == 0 || w.audience != watchers[i-1].audience {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], w)
	}
	return groups
}

// awaitAudience waits for the watchers of one group, and returns the extended deadline.
func (on *watching) awaitAudience(ctx context.Context, watchers []*watcher, deadline time.Time) time.Time {
	all := on.changes(watchers[0].audience)
	changes := all.Acknowledged
	var last []int64 // by thread, the last acknowledged write
	switch {
	case on.hasFaults && on.engine.guarantees.WatchCoalesces:
		changes += all.Doubtful // otherwise events of uncertain changes could be mistaken for events that are still in flight
	case on.hasFaults:
		last = lastOf(on.engine.acks)
	}
	complete := func(w *watcher) bool { return w.told.Load()+w.missed.Load() >= changes && w.hasReceived(last) }
	for _, w := range watchers {
		for told := w.told.Load(); !complete(w) && time.Now().Before(deadline) && ctx.Err() == nil; {
			time.Sleep(watchPoll)
			if now := w.told.Load(); now > told && !on.hasFaults {
				told, deadline = now, time.Now().Add(watchGrace)
			}
		}
	}
	return deadline
}

// changes returns the changes that each watcher of a group should receive, summed over the
// threads that have finished the phase. Only a load without groups has a relay.
func (on *watching) changes(a *audience) changes {
	all := changesOf(moreslices.Filter(on.engine.workers, func(w *worker) bool { return a.writers[w.thread] }))
	if on.engine.relay != nil {
		on.engine.relay.mu.Lock()
		defer on.engine.relay.mu.Unlock()
		all.add(on.engine.relay.written)
	}
	return all
}

// ledgers returns the ledgers of all threads, by thread number.
func (on *watching) ledgers() []*ledger.Ledger {
	all := make([]*ledger.Ledger, on.engine.Threads)
	if on.engine.relay != nil {
		copy(all, on.engine.relay.ledgers)
	}
	for _, w := range on.engine.workers {
		all[w.thread] = w.written
	}
	return all
}
