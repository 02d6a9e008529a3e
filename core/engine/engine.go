// Package engine executes a run inside a plugin's process. It opens the store and the
// sessions, runs the threads phase by phase, encodes their samples, and verifies
// afterwards that the store holds the writes that it acknowledged.
//
// Between two operations a thread allocates nothing, takes no lock, makes no system call
// and sends on no channel. No sample is ever dropped: a thread whose buffer is full waits,
// and the run reports for how long.
package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// StopGrace is how long in-flight operations may take to return after a run is stopped.
const StopGrace = time.Second

const (
	progressEvery  = 250 * time.Millisecond
	openAtOnce     = 32 // sessions that are opened concurrently
	worthStallWarn = 0.001
)

// Plan is all that the engine needs to execute one run.
type Plan struct {
	protocol.RunRequest
	Driver driver.Driver
	Lead   *Lead  // nil if the run has only this load generator
	Turns  *Turns // nil unless the run is paired
	// Proceed receives a value when the cluster is healthy again after a phase with fault
	// injection. If it is nil, the engine does not wait.
	Proceed <-chan struct{}
}

// engine executes one run. It opens the store and the sessions, runs the threads phase by
// phase and puts their samples into the outbox.
type engine struct {
	Plan
	outbox     *Outbox
	own        protocol.Part // the threads that this load generator runs
	workers    []*worker     // one per thread in own
	acks       []*acks       // by thread, for the whole run; set only in a phase with watchers
	relay      *relay        // shares acknowledgement times between load generators; nil if the run has only one generator
	guarantees driver.Guarantees
	watchers   []*watcher
	version    string // the version that the servers report
	zero       time.Time
	busy       time.Duration           // CPU time used before the run start
	began      time.Duration           // start of the latest phase
	cancel     context.CancelCauseFunc // ends the run
	hung       []int                   // threads that did not return after being stopped

	received *received // the watchers' results for the latest phase; nil if it had no watchers
	missed   int64     // changes that watches reported as missed
	warnings []record.Warning

	incidents incidents
	hops      hops
	starter   *alarm // waits for a coordinated phase start; nil if there is only one load generator
}

// Run executes a plan. It returns nil if the run finished or was stopped by ctx. In both
// cases the measurements are in the outbox.
func Run(ctx context.Context, p Plan, outbox *Outbox) error {
	// One context serves all phases, so that a driver may bind a connection to it.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	e := &engine{Plan: p, outbox: outbox, cancel: cancel, own: p.Own()}
	e.incidents.clock = p.Turns.stopwatch()
	if p.Lead != nil {
		defer close(p.Lead.over)
	}
	if p.Turns != nil {
		defer close(p.Turns.over)
	}
	if !e.yield(ctx, false) {
		return ctx.Err()
	}
	store, err := e.open(ctx)
	if err != nil {
		return cmp.Or(faultOf(ctx), err)
	}
	defer e.close(store)
	e.askEach(ctx)
	endGuard, err := e.guardSpace(ctx, store)
	if err != nil {
		return err
	}

	if p.Lead == nil {
		if err := e.start(time.Now()); err != nil {
			endGuard()
			return err
		}
	}
	total, err := e.stages(ctx)
	endGuard()
	if err := cmp.Or(faultOf(ctx), err); err != nil {
		return err
	}
	finished := e.finished(ctx, cpuTime()-e.busy)
	finished.Samples = total
	return outbox.Put(protocol.End(finished))
}

// start begins the run. The argument `zero` is the run's start time.
func (e *engine) start(zero time.Time) error {
	e.countFrom(zero)
	if e.Turns != nil {
		e.Turns.clock.Start()
	}
	e.busy = cpuTime()
	if err := e.outbox.Put(protocol.Started(zero, e.version)); err != nil {
		return err
	}
	e.incidents.begin(zero, e.outbox)
	return nil
}

// countFrom makes the time `zero` the origin of all timestamps.
func (e *engine) countFrom(zero time.Time) {
	e.zero = zero
	for _, w := range e.workers {
		w.zero = zero
		if w.alarm != nil {
			w.alarm.begin(zero)
		}
	}
	if e.starter != nil {
		e.starter.begin(zero)
	}
}

// faultOf returns the error that cancelled a run, if any. A run is cancelled when a driver
// in another process fails, or when the cluster is running out of space.
func faultOf(ctx context.Context) error {
	if fault := context.Cause(ctx); !errors.Is(fault, ctx.Err()) {
		return fault
	}
	return nil
}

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
			session, err := store.Session(ctx, thread)
			if err != nil {
				return fmt.Errorf("open the session of thread %d: %w", thread, err)
			}
			e.workers[i], err = e.newWorker(store, thread, session)
			return err
		})
	}
	firstWatcher, watchers := e.Watchers()
	e.watchers = make([]*watcher, watchers)
	for i := range e.watchers {
		group.Go(func() error {
			number := firstWatcher + i
			session, err := store.Session(ctx, e.Threads+number)
			if err != nil {
				return fmt.Errorf("open the session of watcher %d: %w", number, err)
			}
			e.watchers[i] = &watcher{engine: e, number: number, session: session, able: abilitiesOf(session), samples: newRing(len(e.workers) + len(e.watchers))}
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
	w.memory = memory{thread: thread}
	if a, ok := session.(Ahead); ok && a.Ahead() > 1 {
		w.ahead, w.coming = a, load.NewGenerator(e.Load, e.Seed, thread, e.Threads, e.KeyPrefix)
	}
	if err := check(session, e.Load.Ops()); err != nil || !paced(e.Load) {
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

// ending is how a phase ended.
type ending struct {
	at                 time.Duration // since the run start
	samples, unstarted int64
	failed             failures
}

// phase runs all threads through one phase, as the given stage.
func (e *engine) phase(ctx context.Context, index int, stage load.Stage, phase load.Phase, encoder *encoder) (ending, error) {
	if e.Lead == nil || phase.Watchers == 0 { // otherwise watchWithOthers has already started the watches
		if err := e.setWatches(ctx, phase); err != nil {
			return ending{}, err
		}
	}
	watching := e.startWatching(phase)
	defer watching.cancel()
	var stop atomic.Bool
	meeting, slicer := e.newMeeting(phase), e.newSlicer(phase)
	ready, release := new(sync.WaitGroup), make(chan struct{})
	returned := make(chan int, len(e.workers))
	loops := make([]*phaseLoop, len(e.workers))
	for i, w := range e.workers {
		ready.Add(1)
		l := &phaseLoop{bounds: bounds{ops: phase.Ops, fill: phase.Fill, meets: meets(phase), think: phase.Think, quantum: quantum(phase, e.Threads), stop: &stop}}
		l.begins, l.ends, l.active = phase.Activity(w.thread, e.Threads)
		l.ahead = canBeSentAhead(phase)
		if phase.Rate > 0 {
			l.arrivals = load.NewArrivals(phase, e.Seed, stage.Of, w.thread, e.Threads)
		}
		loops[i] = l
		go func() {
			w.operations.StartPhase(stage.Of)
			if w.journal != nil {
				w.journal.Begin(index)
			}
			w.failed, w.worked, w.priming = w.failed[:0], 0, e.newPriming(phase, w.thread)
			w.meeting, w.remembers = meeting, e.remembers(e.Load.Phases[stage.Of])
			ready.Done()
			<-release
			slicer.through(ctx, i, w, l)
			returned <- i
		}()
	}
	ready.Wait()
	if e.Lead == nil {
		e.began = time.Since(e.zero)
	}
	for _, l := range loops {
		l.begin(e.began, phase)
	}
	if err := e.outbox.Put(protocol.PhaseStarted(index, e.began)); err != nil {
		close(release)
		return ending{}, err
	}
	encoder.still = nil
	if !phase.Warmup && stage.Try == 0 {
		encoder.still = newStallTracker(e.zero, e.began)
		encoder.still.hasFaults, encoder.still.clock = phase.Faulty, e.Turns.stopwatch()
		if e.hops.store != nil {
			e.hops.begin(encoder)
		}
	}
	warming := e.watchWarmUp(phase, encoder, func() { meeting.end(phase, &stop) })
	stopProgress := e.progress(index)
	defer stopProgress()
	tell := e.onTheMoment(ctx, index, &stop)
	close(release)

	over := make(chan struct{})
	var ended ending
	go func() {
		defer close(over)
		e.hung = slicer.await(ctx, len(e.workers), returned, &stop)
		ended.at = time.Since(e.zero)
		tell(ended.at)
		if phase.Watchers > 0 {
			watching.stop(ctx, ended.at)
		}
	}()
	var err error
	if ended.samples, err = encoder.run(index, over); err != nil {
		e.cancel(nil)
		<-over
		return ending{}, err
	}
	if encoder.still != nil {
		e.warn(encoder.still.warnings(phase.Name, ended.at)...)
		if e.hops.store != nil {
			e.hops.end(ended.samples, loops[0].ahead && e.workers[0].ahead != nil)
		}
	}
	if len(e.hung) == 0 {
		for _, l := range loops {
			ended.unstarted += l.unstarted
		}
	}
	if ctx.Err() == nil {
		if err := warming.report(e.outbox, ended.at); err != nil {
			return ending{}, err
		}
	}
	if ended.failed, err = e.failed(index, stage.Name); err != nil {
		return ending{}, err
	}
	if err := e.outbox.Put(protocol.PhaseEnded(index, ended.at, ended.samples, ended.unstarted)); err != nil {
		return ending{}, err
	}
	if phase.Faulty {
		watching.whileFaultsEnd(ctx)
	}
	if phase.Watchers > 0 && len(e.hung) == 0 && ctx.Err() == nil {
		e.received = watching.received()
	}
	return ended, nil
}

// await waits until every thread has returned from the phase. After ctx ends it waits at
// most StopGrace, and returns the threads that still hang.
func await(ctx context.Context, threads int, returned <-chan int, stop *atomic.Bool) (hung []int) {
	back := make([]bool, threads)
	stopped := ctx.Done()
	var grace <-chan time.Time
	for left := threads; left > 0; {
		select {
		case thread := <-returned:
			back[thread] = true
			left--
		case <-stopped:
			stop.Store(true)
			stopped, grace = nil, time.After(StopGrace)
		case <-grace:
			for thread, came := range back {
				if !came {
					hung = append(hung, thread)
				}
			}
			return hung
		}
	}
	return nil
}

// progress periodically reports the progress of a phase, but only while the outbox is
// empty. The returned function stops the reports.
func (e *engine) progress(phase int) (stop func()) {
	ops, failed := e.counts()
	done, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(progressEvery)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			if !e.outbox.idle() {
				continue
			}
			nowOps, nowFailed := e.counts()
			// If this fails, the encoder gets the same error and reports it.
			_ = e.outbox.Put(protocol.Progress(phase, e.now(), nowOps-ops, nowFailed-failed))
		}
	}()
	return func() { close(done); <-ended }
}

// counts returns the operations executed so far, and how many of them failed.
func (e *engine) counts() (ops, failures int64) {
	for _, w := range e.workers {
		ops += int64(w.samples.head.Load())
		failures += w.samples.failures.Load()
	}
	for _, w := range e.watchers {
		ops += int64(w.samples.head.Load())
	}
	return ops, failures
}

// finished builds the run's summary, including its measurement warnings.
func (e *engine) finished(ctx context.Context, busy time.Duration) protocol.Finished {
	f := protocol.Finished{
		Stopped: ctx.Err() != nil,
		Client:  record.Client{CPUSeconds: busy.Seconds(), SpilledBytes: e.outbox.spilledBytes(), Hop: e.hops.hop()},
	}
	hung := make(map[int]bool, len(e.hung))
	for _, thread := range e.hung {
		hung[thread] = true
	}
	for i, w := range e.workers {
		if !hung[i] { // a hung thread may still write these fields
			f.Client.Stalls += w.samples.stalls
			f.Client.Stalled += w.samples.stalled
		}
	}
	if e.missed > 0 {
		e.warn(warning.WatchEventsMissed.New(warning.Count("missed", e.missed, "change")))
	}
	stalled := f.Client.Stalled
	if total := time.Since(e.zero) * time.Duration(len(e.workers)); float64(stalled) > worthStallWarn*float64(total) {
		e.warn(warning.EncoderBacklog.New(warning.Duration("waited_ns", stalled), warning.Fraction(float64(stalled)/float64(total))))
	}
	e.warn(e.hops.warnings()...)
	e.warn(e.incidents.warnings()...)
	if len(e.hung) > 0 {
		var threads []string
		for _, i := range e.hung[:min(len(e.hung), 10)] {
			threads = append(threads, fmt.Sprint("#", e.workers[i].thread))
		}
		some := strings.Join(threads, ", ")
		if more := len(e.hung) - 10; more > 0 {
			some += fmt.Sprintf(" and %d more", more)
		}
		e.warn(warning.ThreadsHung.New(warning.Count("threads", len(e.hung), "thread"), warning.Detail(some), warning.Duration("grace_ns", StopGrace)))
	}
	f.Warnings, f.WarningDetails = warning.Texts(e.warnings), e.warnings
	return f
}

func (e *engine) warn(warnings ...record.Warning) { e.warnings = append(e.warnings, warnings...) }
