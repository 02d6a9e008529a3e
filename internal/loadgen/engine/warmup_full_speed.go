package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// fullSpeedStage executes [load.Load.FullSpeed] as a stage without samples. If there are several load
// generators, the first one sends all its requests.
func (e *engine) fullSpeedStage(ctx context.Context, index int) (ending, error) {
	if e.Lead == nil {
		e.began = time.Since(e.zero)
	}
	// Nothing is left to verify after this stage.
	e.received = nil
	for _, w := range e.workers {
		w.meeting = nil
	}
	err := e.outbox.Put(protocol.PhaseStarted(index, e.began))
	if err != nil {
		return ending{}, err
	}
	tell := e.onTheMoment(ctx, index, new(atomic.Bool), func(at time.Duration) { e.starter.sleepUntil(at) })
	if e.own.First == 0 {
		err = e.runAtFullSpeed(ctx, index)
	}
	ended := ending{at: time.Since(e.zero)}
	tell(ended.at, false)
	if err != nil && ctx.Err() == nil {
		return ending{}, fmt.Errorf("warm up at full speed: %w", err)
	}
	return ended, e.outbox.Put(protocol.PhaseEnded(index, ended.at, 0, 0))
}

// runAtFullSpeed lets a second engine execute the load on this engine's sessions. That engine has its own
// generators and verification state, so the workload's keys and its sequence of operations stay as they are.
func (e *engine) runAtFullSpeed(ctx context.Context, index int) error {
	inner := e.newFullSpeedEngine()
	defer inner.outbox.Release()
	defer inner.closeHandles()
	err := inner.borrowSessions(e)
	if err != nil {
		return err
	}
	var total fullSpeedTotal
	var following sync.WaitGroup
	following.Go(func() { total = e.followFullSpeed(ctx, index, inner) })
	err = inner.start(time.Now())
	if err == nil {
		_, err = inner.stages(ctx)
	}
	inner.outbox.Close()
	following.Wait()
	if err != nil || ctx.Err() != nil {
		return err
	}
	for _, incident := range total.incidents(inner.Threads) {
		err = cmp.Or(err, e.outbox.Put(protocol.Incident(e.now(), incident)))
	}
	return err
}

func (e *engine) newFullSpeedEngine() *engine {
	own := *e.Load.FullSpeed.Load
	own.Phases = slices.Clone(own.Phases)
	for i, phase := range own.Phases {
		own.Phases[i].Watchers = min(phase.Watchers, len(e.watchers))
	}
	request := protocol.RunRequest{
		Setup:     e.Setup,
		Load:      &own,
		Threads:   e.Load.FullSpeed.Threads,
		Seed:      e.Seed,
		KeyPrefix: e.KeyPrefix + "/warm-up",
		Verify:    load.VerifyNone,
	}
	return &engine{
		RunRequest: request, Driver: e.Driver,
		outbox:      NewOutbox(e.SpillDir, OutboxMemory),
		atFullSpeed: true,
		store:       e.store,
		guarantees:  e.guarantees,
		leader:      e.leader,
		cancel:      e.cancel,
		opened:      e.opened,
	}
}

// borrowSessions creates the threads and watchers on the sessions of the run's engine.
func (e *engine) borrowSessions(run *engine) error {
	sessions := run.spreadSessions(e.Threads)
	if !e.canShare(sessions[0]) {
		e.Threads = len(sessions)
	}
	e.own = e.Own()
	for thread := range e.Threads {
		session := sessions[thread%len(sessions)]
		shares := thread >= len(sessions)
		if shares {
			var err error
			session, err = session.(driver.Sharer).Share()
			if err != nil {
				return fmt.Errorf("share a session with thread %d: %w", thread, err)
			}
		}
		w, err := e.newWorker(e.store, thread, session)
		w.unowned = !shares
		e.workers = append(e.workers, w)
		if err != nil {
			return err
		}
	}
	for number, audience := range e.audiences() {
		e.watchers = append(e.watchers, e.newWatcher(number, audience, run.watchers[number].session))
	}
	if e.Load.Versioned() {
		e.cacheVersions()
	}
	if len(e.watchers) > 0 {
		e.remembering()
	}
	return nil
}

// spreadSessions returns the sessions of up to n threads. It alternates between the groups, and prefers
// threads with a session of their own, so that the requests reach all nodes that the run uses.
func (e *engine) spreadSessions(n int) (sessions []driver.Session) {
	rank := func(w *worker) int {
		if w.borrows {
			return e.Threads + w.thread - w.group.First
		}
		return w.thread - w.group.First
	}
	workers := slices.SortedStableFunc(slices.Values(e.workers), func(a, b *worker) int { return cmp.Compare(rank(a), rank(b)) })
	for _, w := range workers[:min(n, len(workers))] {
		sessions = append(sessions, w.session)
	}
	return sessions
}

// canShare reports whether several threads can use one session. A native lock belongs to its session.
func (e *engine) canShare(session driver.Session) bool {
	offered := e.offeredBy(session)
	locksNatively := func(p load.Phase) bool {
		return p.Native && p.HasLocks() && slices.Contains(offered, driver.CapabilityNativeLock)
	}
	return slices.Contains(offered, driver.CapabilityShare) && !slices.ContainsFunc(e.Load.Phases, locksNatively)
}

// closeHandles releases what borrowSessions has added to the sessions. The servers do not notice that.
func (e *engine) closeHandles() {
	for _, w := range e.workers {
		_ = w.close() // the session itself stays open, and reports its own failures
	}
}

// fullSpeedTotal is all that is kept of the requests at full speed.
type fullSpeedTotal struct {
	ops     int64
	failed  int64
	outcome driver.Incident
}

// followFullSpeed consumes the events of the inner engine, and reports its progress as that of a stage.
func (e *engine) followFullSpeed(ctx context.Context, index int, inner *engine) (total fullSpeedTotal) {
	total.outcome = driver.Incident{Kind: record.WarmUpNotSteady, Detail: "without an outcome"}
	priming, stopPriming := context.WithTimeout(ctx, e.Load.FullSpeed.Phase().Auto.Min*2/3)
	var primers sync.WaitGroup
	defer primers.Wait()
	defer stopPriming()
	last := int32(len(inner.Load.Phases) - 1)
	for {
		event, err := inner.outbox.Take()
		if err != nil || event == nil {
			return total
		}
		if started := event.GetPhaseStarted(); started != nil && started.Phase == last {
			primers.Go(func() { e.primeCleanups(ctx, priming.Done()) })
		}
		if p := event.GetProgress(); p != nil && e.outbox.idle() {
			_ = e.outbox.Put(protocol.Progress(index, e.now(), p.Ops, p.Errors)) // the end of the stage reports the same error
		}
		if i := event.GetIncident(); i != nil && record.EndsWarmUp(i.Kind) {
			total.outcome = driver.Incident{Kind: driver.IncidentKind(i.Kind), Detail: i.Detail}
		}
		total.ops += event.GetPhaseEnded().GetSamples()
		total.failed += event.GetFailure().GetCount()
	}
}

// incidents returns one incident of [record.ClusterWarmUp], and one of [record.WarmUpNotSteady] unless the cluster is warm.
func (t fullSpeedTotal) incidents(threads int) []driver.Incident {
	detail := fmt.Sprintf("%s, %s failed, with %s; ended %s",
		format.Count(int(t.ops), "operation"), format.Integer(t.failed), format.Count(threads, "thread"), t.outcome.Detail)
	incidents := []driver.Incident{{Kind: record.ClusterWarmUp, Detail: detail}}
	if t.outcome.Kind == record.WarmUpNotSteady {
		incidents = append(incidents, driver.Incident{Kind: record.WarmUpNotSteady, Detail: "at full speed " + t.outcome.Detail})
	}
	return incidents
}
