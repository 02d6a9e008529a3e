package engine

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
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
	// Recovered receives the index of a stage with load.Phase.UntilRecovered when its faults are
	// over. If it is nil, such a stage lasts as long as it may.
	Recovered <-chan int
}

// engine executes one run. It opens the store and the sessions, runs the threads phase by
// phase and puts their samples into the outbox.
type engine struct {
	Plan
	outbox      *Outbox
	atFullSpeed bool          // the engine executes load.Load.FullSpeed for the engine of the run
	own         protocol.Part // the threads that this load generator runs
	workers     []*worker     // one per thread in own
	acks        []*acks       // by thread, for the whole run; set only in a phase with watchers
	relay       *relay        // shares acknowledgement times between load generators; nil if the run has only one generator
	guarantees  driver.Guarantees
	watchers    []*watcher
	clients     []driver.Session // see load.Load.Clients
	joined      bool             // an earlier phase had live clients
	store       driver.Store
	opener      *opener
	live        *liveClients   // nil unless live clients are open
	leader      int            // index of the leader's endpoint at the run start; set if a group targets the leader or the followers
	version     string         // the version that the servers report
	compactor   driver.Session // compacts on a schedule; nil if this load generator does not
	opened      time.Time      // a time before the first write; unlike `zero`, it is never adjusted
	shortestTTL time.Duration  // of leased keys; 0 if there are none
	zero        time.Time
	busy        time.Duration           // CPU time used before the run start
	began       time.Duration           // start of the latest phase
	cancel      context.CancelCauseFunc // ends the run
	hung        []int                   // threads that did not return after being stopped

	received *received // the watchers' results for the latest phase; nil if it had no watchers
	missed   int64     // changes that watches reported as missed
	warnings []record.Warning

	incidents incidents
	hops      hops
	starter   alarm // waits for a coordinated phase start; nil if there is only one load generator
}

// Run executes a plan. It returns nil if the run finished or was stopped by ctx. In both
// cases the measurements are in the outbox.
func Run(ctx context.Context, p Plan, outbox *Outbox) error {
	// One context serves all phases, so that a driver may bind a connection to it.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	e := &engine{Plan: p, outbox: outbox, cancel: cancel, own: p.Own(), opened: time.Now(), shortestTTL: p.Load.ShortestTTL()}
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
	e.store = store
	defer e.closeLiveClients()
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
	e.warnOfEncoderBacklog(f.Client.Stalled)
	e.warn(e.hops.warnings()...)
	e.warn(e.incidents.warnings()...)
	e.warnOfHungThreads()
	f.Warnings, f.WarningDetails = warning.Texts(e.warnings), e.warnings
	return f
}

func (e *engine) warn(warnings ...record.Warning) { e.warnings = append(e.warnings, warnings...) }
