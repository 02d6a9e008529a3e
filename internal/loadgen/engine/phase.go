package engine

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

const progressEvery = 250 * time.Millisecond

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
		l := e.newLoop(w, stage.Of, phase, &stop)
		loops[i] = l
		w.backlog = newBacklog(phase, w.group.Name, l)
		go func() {
			w.operations.StartPhase(stage.Of)
			w.phase, _ = phase.Of(w.group.Name)
			if w.journal != nil {
				w.journal.Begin(index)
			}
			if w.freshness != nil {
				w.freshness.Begin(w.operations.LastWrite()+1, measuresFreshness(phase))
			}
			w.failed = w.failed[:0]
			w.worked = 0
			w.priming = e.newPriming(phase, w.thread)
			w.meeting = meeting
			w.remembers = e.remembers(e.Load.Phases[stage.Of], w.group.Keys)
			w.onFailure = e.stopWhenFull(phase)
			ready.Done()
			<-release
			slicer.through(ctx, i, w, l)
			returned <- i
		}()
	}
	ready.Wait()
	e.shareSchedules(stage.Of, phase, loops)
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
		encoder.still.expectsStalls = phase.Faulty || phase.TakesOver()
		encoder.still.clock = e.Turns.stopwatch()
		encoder.still.hold = phase.LongestHold()
		if e.hops.store != nil {
			e.hops.begin(encoder)
		}
	}
	warming := e.watchWarmUp(phase, encoder, func() { meeting.end(phase, &stop) })
	down := e.watchOutage(stage, encoder, func() { meeting.end(phase, &stop) })
	stopProgress := e.progress(index)
	defer stopProgress()
	tell := e.onTheMoment(ctx, index, &stop, func(at time.Duration) { e.starter.sleepUntil(at) })
	stopCompacting := e.compactDuring(ctx, phase)
	recovered := e.endWhenRecovered(index, phase, &stop)
	settleAllowance := e.allot(stage, func() { meeting.end(phase, &stop) })
	close(release)

	over := make(chan struct{})
	if e.Load.Pooled() {
		go e.wakeWhenStopped(loops, &stop, over)
	}
	var ended ending
	go func() {
		defer close(over)
		e.hung = slicer.await(ctx, len(e.workers), returned, &stop)
		ended.at = time.Since(e.zero)
		tell(ended.at, recovered())
		stopCompacting()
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
	settleAllowance(ended)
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
		e.reportConflicts(stage.Name)
	}
	if warming != nil {
		warming.shortened = e.shortened()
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
	err = down.failure(stage.Name, ended.failed)
	if err != nil && ctx.Err() == nil {
		return ending{}, err
	}
	if phase.Faulty {
		watching.whileFaultsEnd(ctx)
	}
	if phase.Watchers > 0 && len(e.hung) == 0 && ctx.Err() == nil {
		e.received = watching.received()
		if !stage.Warmup {
			e.missed += e.received.Missed
		}
		if next := e.Load.Stages()[index+1:]; stage.Warmup && !phase.Faulty && len(next) > 0 {
			watching.handOver(next[0].Phase)
		}
	}
	return ended, nil
}

// progress periodically reports the progress of a phase, but only while the outbox is
// empty. The returned function stops the reports.
func (e *engine) progress(phase int) (stop func()) {
	ops, failed := e.counts()
	return reportPeriodically(func() {
		if !e.outbox.idle() {
			return
		}
		nowOps, nowFailed := e.counts()
		// If this fails, the encoder gets the same error and reports it.
		_ = e.outbox.Put(protocol.Progress(phase, e.now(), nowOps-ops, nowFailed-failed))
	})
}

// reportPeriodically calls `report` every [progressEvery]. The returned function waits until the calls have ended.
func reportPeriodically(report func()) (stop func()) {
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
				report()
			}
		}
	}()
	return func() { close(done); <-ended }
}

// counts returns the operations that the threads have executed so far, and how many of them failed.
func (e *engine) counts() (ops, failures int64) {
	for _, w := range e.workers {
		ops += int64(w.samples.head.Load())
		failures += w.samples.failures.Load()
	}
	return ops, failures
}
