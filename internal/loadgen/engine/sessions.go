package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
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
		n.Notify(e.handleIncident)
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
	firstWatcher, watchers := e.Watchers()
	e.watchers = make([]*watcher, watchers)
	audiences := e.audiences()
	e.opener = newOpener(openAtOnce, e.Setup.Timeout)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(openAtOnce)
	e.clients = make([]driver.Session, e.Load.Clients)
	clientThreads := e.Load.ClientThreads(e.Threads)
	for client := range e.clients {
		group.Go(func() error { return e.openClient(ctx, store, client, clientThreads, audiences) })
	}
	for i, name := range e.Load.Connections() {
		group.Go(func() error { return e.openConnection(ctx, store, i, name, audiences) })
	}
	for _, m := range e.Load.Members(e.Threads) {
		if m.Connection != "" {
			continue
		}
		inFlight, end := e.Load.Of(m.Group).InFlight(), min(m.First+m.Threads, e.own.First+e.own.Threads)
		for first := max(m.First, e.own.First); first < end; first += inFlight {
			if _, onClient := slices.BinarySearch(clientThreads, first); onClient {
				continue
			}
			// Sessions are numbered consecutively, so that they spread over the nodes.
			number := e.sessionNumber(m.Target, m.First+(first-m.First)/inFlight)
			group.Go(func() error { return e.openThreads(ctx, store, number, first, min(inFlight, end-first)) })
		}
	}
	group.Go(func() error { return e.openCompactor(ctx, store) })
	for i := range e.watchers {
		number := firstWatcher + i
		if audiences[number].Connection != "" || e.Load.ClientsWatch() {
			continue
		}
		group.Go(func() error {
			session, err := e.openSession(ctx, store, e.sessionNumber(audiences[number].Target, e.Threads+number))
			if err != nil {
				return fmt.Errorf("open the session of watcher %d: %w", number, err)
			}
			e.watchers[i] = e.newWatcher(number, audiences[number], session)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		e.close(store)
		return nil, err
	}
	if e.Load.Versioned() {
		e.cacheVersions()
	}
	if e.Verify != load.VerifyNone || e.Load.Watchers() > 0 {
		e.remembering()
	}
	e.recordFreshness()
	return store, nil
}

// openSession opens the session of a watcher, or of one or more threads.
func (e *engine) openSession(ctx context.Context, store driver.Store, number int) (driver.Session, error) {
	defer e.opener.enter()()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	session, err := store.Session(ctx, number)
	if k, ok := session.(driver.KubernetesClient); err == nil && ok && e.Load.Versioned() {
		k.UseKubernetesRequests()
	}
	return session, err
}

// openThreads opens one session, and creates the n threads that use it.
func (e *engine) openThreads(ctx context.Context, store driver.Store, number, first, n int) error {
	session, err := e.openSession(ctx, store, number)
	if err != nil {
		return fmt.Errorf("open the session of thread %d: %w", first, err)
	}
	workers := e.workers[first-e.own.First:][:n]
	workers[0], err = e.newWorker(store, first, session)
	workers[0].opened = number
	if err != nil || n == 1 {
		return err
	}
	if !slices.Contains(driver.CapabilitiesOf(session), driver.CapabilityShare) {
		return errors.New("the driver's sessions do not support `in-flight`")
	}
	for i := 1; i < n; i++ {
		if err := e.borrow(store, session.(driver.Sharer), first+i); err != nil {
			return err
		}
	}
	return nil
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
	w.steps = make([]driver.Step, 0, maxKeysPerTransaction(e.Load.Of(w.group.Group)))
	w.number = e.sessionNumber(w.group.Target, thread)
	if a, ok := session.(Ahead); ok && a.Ahead() > 1 {
		w.ahead, w.coming = a, load.NewGenerator(e.Load, e.Seed, thread, e.Threads, e.KeyPrefix)
	}
	if err := check(session, e.nonNativeOps(session)); err != nil || !e.Load.Of(w.group.Group).Sleeps() {
		return w, err
	}
	var err error
	w.alarm, err = newAlarm()
	return w, err
}

// nonNativeOps returns the load's operations, without the locks and elections that a session always
// executes natively. The driver must also declare them, because the run's note relies on that.
func (e *engine) nonNativeOps(session driver.Session) []sample.Op {
	return slices.DeleteFunc(e.Load.Ops(), func(op sample.Op) bool {
		return protocol.NativeLocksThroughout(e.Load, op, e.offeredBy(session)) &&
			protocol.NativeLocksThroughout(e.Load, op, e.offeredBy(e.Driver.Info().Session))
	})
}

// offeredBy returns the capabilities of a session, without those that the setup lacks.
func (e *engine) offeredBy(session driver.Session) []driver.Capability {
	return slices.DeleteFunc(driver.CapabilitiesOf(session), func(c driver.Capability) bool { return slices.Contains(e.guarantees.Lacks, c) })
}

func (e *engine) newWatcher(number int, a *audience, session driver.Session) *watcher {
	return &watcher{engine: e, number: number, audience: a, session: session, able: abilitiesOf(session), samples: newRing(len(e.workers) + len(e.watchers))}
}

func maxKeysPerTransaction(l *load.Load) (n int) {
	for _, p := range l.Phases {
		n = max(n, p.KeysPerTransaction)
	}
	return n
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
			if w != nil && w.borrows {
				group.Go(w.close)
			}
		}
		for _, w := range e.watchers {
			if w != nil && !w.unowned {
				group.Go(w.session.Close)
			}
		}
		_ = group.Wait() // handles must be closed before their sessions
		for _, w := range e.workers {
			if w != nil && !w.borrows {
				group.Go(w.close)
			}
		}
		for _, session := range e.clients {
			if session != nil {
				group.Go(session.Close)
			}
		}
		if e.compactor != nil {
			group.Go(e.compactor.Close)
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
