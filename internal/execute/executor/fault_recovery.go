package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// recoveryLoader is a Loader that takes part in timing a recovery. *client.Client implements it.
type recoveryLoader interface {
	Await(ctx context.Context, setup driver.Setup, until protocol.Condition, endpoint string) error
	FaultsOver(ctx context.Context, phase int) error
}

// loaders returns the load generators of a deployment.
func (d *deployment) loaders() []Loader {
	if len(d.generators) == 0 {
		return []Loader{d.plugin.Loads}
	}
	return moreslices.Map(d.generators, func(g loadGenerator) Loader { return g.Loads })
}

// reportOver waits until the faults of a phase are over, and lets the load generators end it.
func (f *faults) reportOver(stage load.Stage) {
	f.each.Wait()
	f.allowEnd(stage)
}

// allowEnd lets the load generators end a phase once their threads have recovered.
func (f *faults) allowEnd(stage load.Stage) {
	index := slices.IndexFunc(f.run.Load.Stages(), func(s load.Stage) bool { return s.Name == stage.Name })
	for _, l := range f.loaders {
		if l, ok := l.(recoveryLoader); ok && f.coming.Err() == nil {
			_ = l.FaultsOver(f.coming, index) // the run reports a plugin that fails, and the phase has a limit
		}
	}
}

// await waits until a condition holds for a node.
func (t faultTarget) await(ctx context.Context, until protocol.Condition, node string) error {
	l, ok := t.plugin.(recoveryLoader)
	if !ok {
		return errors.ErrUnsupported
	}
	return l.Await(ctx, t.setup, until, t.endpoint(node))
}

// awaitAnyWrite waits until one of the nodes has acknowledged a write.
func (t faultTarget) awaitAnyWrite(ctx context.Context, nodes []string) error {
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	results := make(chan error, len(nodes))
	for _, node := range nodes {
		go func() { results <- t.await(ctx, protocol.AwaitWrite, node) }()
	}
	var err error
	for range nodes {
		if err = <-results; err == nil {
			break
		}
	}
	return err
}

// has reports whether a fault has a metric.
func has(r record.Fault, name string) bool { return metric.Of(name).AppliesTo(r) }

// undo calls `end`, which removes a fault and waits until its nodes are ready. It sets the fault's
// restart or catch-up time, and its field Undone.
func (f *faults) undo(ctx context.Context, r *record.Fault, end func(context.Context) error) error {
	var period *time.Duration
	var await func(context.Context) error // nil if the period ends when the nodes are ready
	// unknown is the reason to archive if the plugin cannot time the period. It stays empty if the fault has no period.
	unknown := ""
	switch {
	case has(*r, metric.CatchUp):
		period, unknown = &r.CatchUp, "the plugin cannot tell when a member has caught up"
		await = func(ctx context.Context) error {
			_, err := all(r.Nodes, func(node string) error { return f.store.await(ctx, protocol.AwaitCatchUp, node) })
			return err
		}
	case has(*r, metric.Restart):
		period, unknown = &r.Restart, "the plugin cannot tell when the cluster accepts writes"
		if len(r.Nodes) == len(f.store.names()) {
			await = func(ctx context.Context) error { return f.store.awaitAnyWrite(ctx, r.Nodes) }
		}
	default:
		period = new(time.Duration) // the fault has no such period, so the time is discarded
	}

	awaiting, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		waiter  sync.WaitGroup
		took    time.Duration
		failed  error
		gaveUp  bool
		started = time.Now().Add(toUndo(f.transit, load.Action(r.Action), r.Nodes))
	)
	if await != nil {
		waiter.Go(func() {
			failed = await(awaiting)
			took = max(time.Since(started)-f.transit.generator, 0)
			gaveUp = failed != nil && expired(awaiting)
		})
	}
	err := end(ctx)
	ready := max(time.Since(started)-f.transit.toNodes(r.Nodes), 0)
	if err != nil {
		cancel()
	}
	waiter.Wait()
	unsupported := errors.Is(failed, errors.ErrUnsupported)
	switch {
	case await == nil, unsupported && len(f.store.names()) == 1: // a single node that is ready needs no quorum
		*period, r.Unended = ready, err != nil && unknown != ""
	case failed == nil || gaveUp:
		*period, r.Unended = took, gaveUp
	case err != nil:
		*period, r.Unended = ready, true
	case unsupported:
		r.Unmeasured = unknown
	default:
		r.Unmeasured = failed.Error()
	}
	if err == nil {
		r.Undone = started.Sub(f.zero) + max(ready, r.CatchUp)
	}
	return err
}

// expired reports whether ctx has ended. It also checks the deadline, because the plugin's copy of
// the deadline may expire first.
func expired(ctx context.Context) bool {
	const slack = 100 * time.Millisecond
	until, bounded := ctx.Deadline()
	return ctx.Err() != nil || bounded && time.Until(until) < slack
}

// watchStall measures the stalls of nodes with writes of its own. The samples can miss a stall,
// because threads leave a node when a write times out, or have left it after an earlier fault. A
// node gets 50 extra writes per timeout, so a brief operation causes none. Call the returned function
// when the operation has ended: it returns the longest wait that exceeded that interval, or 0.
func (f *faults) watchStall(nodes []string) (longest func(succeeded bool) time.Duration) {
	timeout := f.store.setup.Timeout
	interval := max(timeout/50, driver.RecoveryPoll)
	operating, stopWriting := context.WithCancel(f.running)
	awaiting, giveUp := context.WithCancel(f.running)
	stalls := make([]time.Duration, len(nodes)+1)
	var watchers sync.WaitGroup
	for i, node := range nodes {
		watchers.Go(func() {
			for sleepUntil(operating, time.Now().Add(interval)) {
				since := time.Now()
				if f.store.await(awaiting, protocol.AwaitWrite, node) != nil {
					return // the samples still show the wait up to the timeout
				}
				if waited := time.Since(since) - 2*f.transit.generator; waited > interval {
					stalls[i] = max(stalls[i], waited)
				}
			}
		})
	}
	return func(succeeded bool) time.Duration {
		stopWriting()
		defer giveUp()
		if !succeeded {
			giveUp()
		}
		defer time.AfterFunc(max(timeout, f.back), giveUp).Stop()
		watchers.Wait()
		return slices.Max(stalls)
	}
}

// within returns a context with the timeout for injecting a fault or recovering from it. That is
// the ready timeout, unless the phase may last longer and waits for the fault. A maintenance
// operation is never aborted during its phase.
func (f *faults) within(stage load.Stage, r record.Fault) (context.Context, context.CancelFunc) {
	timeout, left := f.back, time.Until(f.began.Add(stage.Longest())).Round(time.Millisecond)
	switch {
	case stage.UntilRecovered > 0:
		timeout = max(timeout, left)
	case has(r, metric.Stall):
		timeout += max(left, 0)
	}
	return context.WithTimeoutCause(f.running, timeout, fmt.Errorf("timed out after %v", timeout))
}

// warnUnmeasured says why a phase that waited for a fault did not measure the recovery.
func (f *faults) warnUnmeasured(fault load.PlannedFault, r record.Fault) {
	if r.EndsPhase && r.Unmeasured != "" {
		f.warn(warning.RecoveryUnmeasured.New(warning.String("fault", fault.String()), warning.String("reason", r.Unmeasured)))
	}
}
