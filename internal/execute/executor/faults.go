package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// faults injects the faults of a run's phases and archives their targets and times. Random
// choices of nodes depend only on the run's seed.
type faults struct {
	run     experiment.PlannedRun
	store   faultTarget
	writer  RunWriter
	loaders []Loader      // the load generators
	back    time.Duration // timeout for a node to become ready again
	transit transit
	contact *contact
	running context.Context // canceled when the run ends
	freed   func()          // called when the nodes that a fault took down have either recovered or been lost

	zero time.Time // run start

	// State of the current phase.
	coming context.Context    // canceled when the phase ends
	over   context.CancelFunc // cancels coming; nil outside a phase with faults
	began  time.Time
	each   sync.WaitGroup // the goroutines that inject faults
	report sync.WaitGroup // see reportOver

	hasLibrary  bool                  // the clients of the store's own library are open
	outageTimer *failover.OutageTimer // of a failover's only fault; nil for a single node

	mu          sync.Mutex
	recorded    []record.Fault   // all faults so far, as they began
	injections  []injection      // the faults that are over
	faulted     map[string]bool  // nodes with an active fault
	downFaults  int              // number of active faults that take nodes down
	warnings    []record.Warning // for the current phase
	skipped     map[skip]int     // for the current phase
	faultCounts map[string]int   // number of faults per node in the current phase
}

// skip is a fault that was not injected, and the reason.
type skip struct{ fault, reason string }

// begin starts the fault schedule of a phase that began at the given offset into the run.
func (f *faults) begin(stage load.Stage, at time.Duration) {
	if len(stage.Faults) == 0 {
		return
	}
	f.coming, f.over = context.WithCancel(f.running)
	f.warnings = nil
	f.skipped = map[skip]int{}
	f.faultCounts = map[string]int{}
	f.began = f.zero.Add(at)
	f.each.Go(func() { f.injectInOrder(stage, f.began) })
	if stage.UntilRecovered > 0 {
		f.report.Go(func() { f.reportOver(stage) })
	}
}

// end removes the faults that are still active, waits until all nodes are ready, and
// returns the phase's fault warnings. If the run is over, faults are not removed, because
// the nodes are about to be shut down.
func (f *faults) end() []record.Warning {
	if f.over == nil {
		return nil
	}
	f.over()
	f.over = nil // make further calls no-ops
	f.each.Wait()
	f.report.Wait()
	for s, times := range f.skipped {
		f.warn(warning.FaultSkipped.New(warning.String("fault", s.fault), warning.String("reason", s.reason), warning.Int("times", times).If(times > 1)))
	}
	slices.SortFunc(f.warnings, func(a, b record.Warning) int { return strings.Compare(a.Message, b.Message) })
	return f.warnings
}

// holds reports whether any nodes are down because of a fault and will be restarted when
// that fault ends.
func (f *faults) holds() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.downFaults > 0
}

// mayEnd reports whether a node has an active fault that may make it exit.
func (f *faults) mayEnd(name string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.downFaults > 0 && f.faulted[name]
}

// skip records that a fault was skipped, unless the run is over.
func (f *faults) skip(fault load.PlannedFault, why string) {
	if f.running.Err() != nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.skipped[skip{fault.String(), why}]++
}

func (f *faults) warn(w record.Warning) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.warnings = append(f.warnings, w)
}

// injectInto injects a fault into nodes, waits for its duration and removes it.
func (f *faults) injectInto(stage load.Stage, fault load.PlannedFault, nodes []string) {
	handler := handlerIn(stage, fault.Do)
	defer f.release(nodes, handler.takesDown)
	probed := stage.SizesFailover() || fault.Held && len(f.store.names()) > 1 // the probe needs a node without the fault
	if probed {
		err := f.openProbe(nodes[0])
		if err != nil {
			f.skip(fault, "the probe could not write to the healthy cluster: "+err.Error())
			return
		}
		defer f.closeProbe(nodes[0])
	}
	r := record.Fault{Phase: stage.Name, Action: string(fault.Do), Target: fault.Whom(), EndsPhase: stage.EndsWithFaults()}
	doing, cancel := f.within(stage, r)
	defer cancel()
	measuresStall := has(r, metric.Stall)
	longestStall := func(bool) time.Duration { return 0 }
	if measuresStall {
		longestStall = f.watchStall(nodes)
	}
	if finder := f.store.finderFor(fault.Do); finder != nil {
		_, _ = all(nodes, finder.FindProcesses) // the fault searches again, and reports a failure
	}
	delay := toInject(f.transit, fault.Do, nodes)
	r.Injected = time.Since(f.zero) + delay
	if probed {
		f.outageTimer = f.startOutageTimer(fault, r, nodes[0])
		defer f.outageTimer.Stop()
	}
	affected, end, err := handler.do(doing, f.store, fault, nodes)
	done := max(time.Since(f.zero)-delay, r.Injected)
	if err != nil && f.running.Err() == nil {
		f.warn(warning.FaultFailed.New(warning.String("fault", fault.String()), warning.Detail(err.Error())))
		r.Unended = measuresStall && expired(doing)
	}
	r.Stall = longestStall(err == nil)
	r.Nodes, r.Detail = affected, f.store.detail(fault, affected)
	if err == nil && stage.Failover && fault.Do == load.Pause {
		defer f.limitBuffers(stage, nodes)()
	}
	if err == nil && stage.SizesFailover() && fault.Do == load.Pause {
		r.Detail = f.dropPackets(nodes[0])
	}
	switch {
	case r.Unended:
		r.Nodes, r.Stall = nodes, done-r.Injected
		f.record(r)
	case err != nil && len(affected) == 0:
		return
	case errors.Is(err, process.ErrSurvived):
		f.revert(stage, fault, r, end)
		return
	case f.running.Err() != nil: // the nodes are about to be shut down anyway
		f.record(r)
	case end == nil:
		r.Undone = done
		f.record(r)
	default:
		r = f.lift(stage, fault, f.record(r), end)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.injections = append(f.injections, injection{r, fault})
}

// revert restores the nodes of a fault that did not take effect on all of its targets. Such a
// fault is not archived, so it has no outage.
func (f *faults) revert(stage load.Stage, fault load.PlannedFault, r record.Fault, end func(context.Context) error) {
	if f.running.Err() != nil {
		return
	}
	ending, cancel := f.within(stage, r)
	defer cancel()
	var err error
	if prepare := faultHandlers[fault.Do].prepare; prepare != nil {
		err = prepare(ending, f.store, r.Nodes)
	}
	if err == nil {
		err = end(ending)
	}
	if err != nil && f.running.Err() == nil {
		f.warn(warning.FaultNodesLost.New(warning.String("fault", fault.String()), warning.Detail(err.Error())))
	}
}

// injectedIn returns the faults of a phase that has ended.
func (f *faults) injectedIn(phase string) []injection {
	f.mu.Lock()
	defer f.mu.Unlock()
	return moreslices.Filter(f.injections, func(i injection) bool { return i.Phase == phase })
}

// lift waits for the duration of a fault, and removes it by calling `end`. It returns the
// completed record.
func (f *faults) lift(stage load.Stage, fault load.PlannedFault, r record.Fault, end func(context.Context) error) record.Fault {
	early := false
	delay := toUndo(f.transit, fault.Do, r.Nodes)
	if stage.Failover {
		f.awaitFailover(stage, fault, r)
	} else {
		injected := time.Now().Add(-f.transit.toNodes(r.Nodes))
		early = !sleepUntil(f.coming, injected.Add(fault.For-delay))
	}
	if f.running.Err() != nil {
		return r
	}
	ending, cancel := f.within(stage, r)
	defer cancel()
	r.Lifted = time.Since(f.zero) + delay
	_ = f.writer.Fault(r) // see RunWriter
	var err error
	if prepare := faultHandlers[fault.Do].prepare; prepare != nil {
		err = prepare(ending, f.store, r.Nodes)
	}
	if err == nil {
		err = f.undo(ending, &r, end)
	} else {
		r.Unmeasured = "the new member was never started"
	}
	switch {
	case f.running.Err() != nil:
		return r
	case err != nil:
		f.warn(warning.FaultNodesLost.New(warning.String("fault", fault.String()), warning.Detail(err.Error())))
	case fault.At == 0 && stage.For > 0 && fault.For == stage.For: // it is meant to end with the phase
	case early:
		f.warn(warning.FaultCutShort.New(warning.String("fault", fault.String())))
	case f.coming.Err() != nil && !stage.Failover:
		f.warn(warning.FaultLateRecovery.New(warning.String("fault", fault.String())))
	}
	f.warnUnmeasured(fault, r)
	_ = f.writer.Fault(r) // see RunWriter
	return r
}

// record archives a fault that has begun, and returns it with its number.
func (f *faults) record(r record.Fault) record.Fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	r.Number = len(f.recorded)
	f.recorded = append(f.recorded, r)
	_ = f.writer.Fault(r) // see RunWriter
	return r
}

// all returns the faults that have begun.
func (f *faults) all() []record.Fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.recorded)
}
