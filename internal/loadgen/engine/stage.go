package engine

import (
	"context"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// stages executes all phases, including the trial stages of rate searches, and returns the
// number of samples.
func (e *engine) stages(ctx context.Context) (total int64, err error) {
	encoder := newEncoder(e.outbox)
	encoder.sparse = e.Load.Pooled()
	for _, w := range e.workers {
		encoder.add(w.samples, w.thread)
	}
	for _, w := range e.watchers {
		encoder.add(w.samples, e.Threads+w.number)
	}
	verifier := &verifier{engine: e}
	var searching *search
	stages := e.Load.Stages()
	climb := e.newClimb()
	for i, stage := range stages {
		if climb.skips(stage) {
			err := e.outbox.Put(protocol.PhaseEnded(i, e.now(), 0, 0))
			if err != nil {
				return total, err
			}
			continue
		}
		if climb.follows(stage) {
			encoder.observe = climb.observe
		}
		if err := e.openLiveClients(ctx, i, stage); err != nil {
			return total, err
		}
		if started, err := e.meet(ctx, i); !started {
			return total, err
		}
		if !e.yield(ctx, false) {
			return total, nil
		}
		phase := stage.Phase
		if phase.Until != nil {
			if stage.Try == 1 {
				searching = newSearch(phase)
			}
			if phase, err = e.searched(searching, i, stage); err != nil {
				return total, err
			}
			if phase.Name == "" { // the search has finished, so this trial is skipped
				continue
			}
			encoder.observe = searching.observe
		}
		if err := e.hold(ctx, i, stage, false); err != nil {
			return total, err
		}
		if e.Load.Offered(phase, e.Threads) > 0 {
			if err := e.outbox.Put(protocol.Offered(i, e.offered(phase, stage, searching))); err != nil {
				return total, err
			}
		}
		var ended ending
		if stage.FullSpeed {
			ended, err = e.fullSpeedStage(ctx, i)
		} else {
			ended, err = e.phase(ctx, i, stage, phase, encoder)
		}
		encoder.observe, encoder.looked = nil, nil
		if err != nil {
			return total, err
		}
		total += ended.samples
		if climb.follows(stage) {
			climb.end(ended)
		}
		if err := e.filled(phase, ended); err != nil && ctx.Err() == nil {
			return total, err
		}
		if err := e.hold(ctx, i, stage, true); err != nil {
			return total, err
		}
		if ctx.Err() != nil || !e.yield(ctx, false) {
			return total, nil
		}
		if err := e.checkLiveClients(ctx, i, stage, ended.at, encoder.still); err != nil {
			return total, err
		}
		if stage.Until != nil {
			if err := e.judge(searching, stage, phase, ended); err != nil {
				return total, err
			}
		}
		if err := e.verifyExclusion(i); err != nil {
			return total, err
		}
		if err := verifier.verified(ctx, i, phase); err != nil {
			return total, err
		}
	}
	e.yield(ctx, false)               // a paired run closes its sessions in a turn of its own
	_, err = e.meet(ctx, len(stages)) // no load generator closes its sessions before verification is done
	return total, err
}

// hold lets benchctl observe the idle store at the start or end of a measured phase.
func (e *engine) hold(ctx context.Context, index int, stage load.Stage, end bool) error {
	if !e.Hold || stage.Warmup || stage.Try > 0 || ctx.Err() != nil {
		return nil
	}
	if err := e.outbox.Put(protocol.Held(index, end)); err != nil {
		return err
	}
	e.recovered(ctx) // holding and recovering both wait for a value on e.Proceed
	return nil
}

// recovered waits until the cluster is healthy again, or the run is stopped.
func (e *engine) recovered(ctx context.Context) {
	if e.Proceed == nil {
		return
	}
	select {
	case <-e.Proceed:
	case <-ctx.Done():
	}
}

// offered returns the offered load of a phase. For the measured phase after a search, it
// also reports whether any rate met the latency target.
func (e *engine) offered(phase load.Phase, stage load.Stage, s *search) record.Offered {
	o := record.Offered{Rate: e.Load.Offered(phase, e.Threads)}
	switch {
	case stage.Until == nil || stage.Try > 0:
	case s.kept > 0:
		o.Bound = record.BoundKept
	default:
		o.Bound = record.BoundBroken
	}
	return o
}
