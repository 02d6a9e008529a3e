// Package engine executes a run beside a driver: it opens the store and the
// sessions, runs the threads phase by phase, encodes what they measure, and asks
// the store afterwards for what it has acknowledged.
//
// It promises that between two operations a thread allocates nothing, takes no
// lock, makes no system call and sends on no channel, and that no sample is
// dropped: a thread that has no room for one waits, and the run says for how long.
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

// StopGrace is the time that operations in flight have when a run is stopped.
const StopGrace = time.Second

const (
	progressEvery  = 250 * time.Millisecond
	openAtOnce     = 32 // sessions
	worthStallWarn = 0.001
)

// Plan is all that the engine needs to execute one run.
type Plan struct {
	protocol.RunRequest
	Driver driver.Driver
	Lead   *Lead  // nil: the load generator is the only one of its run
	Turns  *Turns // nil: the run is not paired
	// Proceed is told that the store is whole again after a phase in which it has suffered
	// faults. nil: it always is.
	Proceed <-chan struct{}
}

// engine executes one run: it opens the store and the sessions, runs the
// threads phase by phase and puts what they measure into the outbox.
type engine struct {
	Plan
	outbox     *Outbox
	own        protocol.Part // the threads that this load generator runs
	workers    []*worker     // one for each of them
	acks       []*acks       // of all threads of the run, in a phase with watchers
	relay      *relay        // between load generators, in such a phase; nil: there are no others
	guarantees driver.Guarantees
	watchers   []*watcher
	version    string // of the store's servers, as they say
	zero       time.Time
	busy       time.Duration           // processor time that was used before it
	began      time.Duration           // when the last phase did
	cancel     context.CancelCauseFunc // ends the run
	hung       []int                   // threads that did not come back when they were stopped

	heard    *heard // by the watchers of the last phase; nil: it had none
	missed   int64  // changes that watchers say they have missed
	warnings []record.Warning

	incidents incidents
	hops      hops
	starter   *alarm // for phases whose start benchctl names; nil: there are none
}

// Run executes a plan. It returns nil when the run came to its end or ctx
// stopped it; what was measured is in the outbox in either case.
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

// start begins the run at its zero.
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

// countFrom has all times count from a zero.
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

// faultOf returns the error that has ended a run: the fault of a driver in another
// process, or a cluster that is filling up.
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

// newWorker makes a thread, once its session can execute all that the workload
// asks for.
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

// close ends the sessions and the store, but waits no longer for them than for
// an operation: a driver that hangs must not hold what was measured.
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
		_ = group.Wait() // the store is going away, there is nobody to tell
		_ = store.Close()
	}()
	select {
	case <-done:
	case <-time.After(StopGrace + e.Setup.Timeout):
	}
}

// ending is how a phase ended.
type ending struct {
	at                 time.Duration // from the run's zero
	samples, unstarted int64
	failed             failures
}

// phase runs all threads through one phase, which is executed as a stage.
func (e *engine) phase(ctx context.Context, index int, stage load.Stage, phase load.Phase, encoder *encoder) (ending, error) {
	if e.Lead == nil || phase.Watchers == 0 { // else they watch since before it was named a start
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
		encoder.still = newStandstills(e.zero, e.began)
		encoder.still.suffers, encoder.still.clock = phase.Faulty, e.Turns.stopwatch()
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
		e.heard = watching.heard()
	}
	return ended, nil
}

// await returns once every thread came back from the phase, or, after ctx
// ended, once the grace is over; the threads that still hang are returned.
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

// progress reports how far a phase is, whenever benchctl has taken all that
// was sent before. The function it returns ends that.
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
			// When it cannot be sent the encoder meets the same error.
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

// finished sums up the run, with a warning for whatever weakens its figures.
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
		if !hung[i] { // a thread that hangs may still write these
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
