package engine

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
)

const openAtOnce = 32 // sessions that are opened concurrently

// open connects, and opens a session for every thread.
func (e *engine) open(ctx context.Context) (driver.Store, error) {
	ctx, cancel := context.WithTimeout(ctx, e.StartTimeout)
	defer cancel()
	store, err := e.Driver.Open(ctx, e.Setup)
	if err != nil {
		return nil, fmt.Errorf("open the store: %w", err)
	}
	if e.guarantees, err = e.Driver.Guarantees(ctx, e.Setup); err != nil {
		e.close(store)
		return nil, err
	}
	e.guarantees.WatchCoalesces = e.guarantees.WatchCoalesces || e.Driver.Info().WatchCoalesces
	if err := e.findLeader(ctx); err != nil {
		e.close(store)
		return nil, err
	}
	if v, ok := store.(driver.Versioner); ok {
		if e.version, err = v.Version(ctx); err != nil {
			e.close(store)
			return nil, fmt.Errorf("ask the store for its version: %w", err)
		}
	}
	if n, ok := store.(driver.Notifier); ok {
		n.Notify(e.incidents.tell)
	}
	if d, ok := store.(Distant); ok {
		d.OnFault(e.cancel)
		e.hops.store = d
	}
	if e.Lead != nil {
		if e.starter, err = newAlarm(); err != nil {
			e.close(store)
			return nil, err
		}
	}
	e.workers = make([]*worker, e.own.Threads)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(openAtOnce)
	for i := range e.workers {
		group.Go(func() error {
			thread := e.own.First + i
			session, err := store.Session(ctx, e.sessionNumber(e.Load.GroupOf(thread, e.Threads).Target, thread))
			if err != nil {
				return fmt.Errorf("open the session of thread %d: %w", thread, err)
			}
			e.workers[i], err = e.newWorker(store, thread, session)
			return err
		})
	}
	firstWatcher, watchers := e.Watchers()
	audiences := e.audiences()
	e.watchers = make([]*watcher, watchers)
	for i := range e.watchers {
		group.Go(func() error {
			number := firstWatcher + i
			session, err := store.Session(ctx, e.sessionNumber(audiences[number].Target, e.Threads+number))
			if err != nil {
				return fmt.Errorf("open the session of watcher %d: %w", number, err)
			}
			e.watchers[i] = &watcher{engine: e, number: number, audience: audiences[number], session: session, able: abilitiesOf(session), samples: newRing(len(e.workers) + len(e.watchers))}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		e.close(store)
		return nil, err
	}
	if e.Verify != load.VerifyNone || e.Load.Watchers() > 0 {
		e.remembering()
	}
	return store, nil
}

// newWorker creates a thread. It fails if the session does not support every operation of
// the workload.
func (e *engine) newWorker(store driver.Store, thread int, session driver.Session) (*worker, error) {
	w := &worker{
		store: store, setup: e.Setup, session: session, able: abilitiesOf(session),
		operations: load.NewGenerator(e.Load, e.Seed, thread, e.Threads, e.KeyPrefix),
		samples:    newRing(e.own.Threads + e.Load.Watchers()),
	}
	w.memory, w.group = memory{thread: thread}, e.Load.GroupOf(thread, e.Threads)
	w.number = e.sessionNumber(w.group.Target, thread)
	if a, ok := session.(Ahead); ok && a.Ahead() > 1 {
		w.ahead, w.coming = a, load.NewGenerator(e.Load, e.Seed, thread, e.Threads, e.KeyPrefix)
	}
	if err := check(session, e.Load.Ops()); err != nil || !paced(e.Load.Of(w.group.Group)) {
		return w, err
	}
	var err error
	w.alarm, err = newAlarm()
	return w, err
}

// close closes the sessions and the store. It waits only about one operation timeout, so
// that a hung driver cannot hold back the measurements.
func (e *engine) close(store driver.Store) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		var group errgroup.Group
		group.SetLimit(openAtOnce)
		for _, w := range e.workers {
			if w != nil {
				group.Go(w.close)
			}
		}
		for _, w := range e.watchers {
			if w != nil {
				group.Go(w.session.Close)
			}
		}
		if e.starter != nil {
			e.starter.close()
		}
		_ = group.Wait() // the run is over, so nobody could act on the error
		_ = store.Close()
	}()
	select {
	case <-done:
	case <-time.After(StopGrace + e.Setup.Timeout):
	}
}
