package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/verify/freshness"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// The most operations of a phase that are recorded to find stale reads, across all threads.
const (
	freshnessReads  = 256 << 10
	freshnessWrites = 128 << 10
	minFreshness    = 64 // per thread
)

// measuresFreshness reports whether a measured phase reads and overwrites keys.
func measuresFreshness(p load.Phase) bool {
	return !p.Warmup && p.Has(sample.OpGet) && slices.ContainsFunc(p.Mix, func(s load.Share) bool { return s.Op.Effect() == sample.EffectWrite })
}

// recordFreshness gives every thread a recorder, if the run can have stale reads.
func (e *engine) recordFreshness() {
	if e.Verify == load.VerifyNone || !slices.ContainsFunc(e.Load.Phases, measuresFreshness) {
		return
	}
	writes := e.capacityByGroup(freshnessWrites, sample.Op.TakesValue)
	reads := e.capacityByGroup(freshnessReads, func(op sample.Op) bool { return op == sample.OpGet })
	for _, w := range e.workers {
		w.freshness = freshness.New(e.Seed, writes[w.group.Name], reads[w.group.Name])
	}
}

// capacityByGroup divides a capacity among the threads that have certain operations to record. It
// returns the capacity of one thread of each group.
func (e *engine) capacityByGroup(total int, recorded func(sample.Op) bool) map[string]int {
	capacities, threads := map[string]int{}, 0
	for _, m := range e.Load.Members(e.Threads) {
		if slices.ContainsFunc(e.Load.Phases, func(p load.Phase) bool {
			own, _ := p.Of(m.Name)
			return measuresFreshness(p) && slices.ContainsFunc(own.Mix, func(s load.Share) bool { return recorded(s.Op) })
		}) {
			capacities[m.Name] = 0 // set below, once the threads are counted
			threads += m.Threads
		}
	}
	for name := range capacities {
		capacities[name] = max(total/max(threads, 1), minFreshness)
	}
	return capacities
}

// noteFreshness records the generator's latest operation.
func (w *worker) noteFreshness(op sample.Op, status sample.Status, start, end time.Duration) {
	g := w.operations
	if uncertain(status) {
		end = freshness.Unacknowledged
	} else if status != sample.OK {
		return
	}
	switch {
	case op == sample.OpGet:
		if thread, number, ok := w.read.Stamp(); ok && status == sample.OK {
			w.freshness.Read(g.Key(), freshness.Stamp{Thread: thread, Number: number}, start)
		}
	case op.Several():
		first := g.LastWrite() - int64(len(g.Keys())) + 1
		for i, key := range g.Keys() {
			if g.Step(op, i).TakesValue() {
				w.freshness.Wrote(key, first+int64(i), start, end)
			}
		}
	case op.TakesValue() && op.Effect() != sample.EffectNone:
		w.freshness.Wrote(g.Key(), g.LastWrite(), start, end)
	}
}

// checkFreshness reports the stale reads of a phase. They fail verification if the driver declares
// linearizable reads.
func (v *verifier) checkFreshness(index int) error {
	recorders := moreslices.Map(v.memories(), func(m *memory) *freshness.Recorder { return m.freshness })
	if slices.Contains(recorders, nil) {
		return v.outbox.Put(protocol.Freshness(index, protocol.FreshnessReport{Unmeasured: "a load generator has an older build of the plugin"}))
	}
	found := freshness.Check(recorders)
	err := v.outbox.Put(protocol.Freshness(index, protocol.FreshnessReport{
		Reads: found.Reads, Checked: found.Checked, Stale: found.Stale, Backward: found.Backward,
		StaleFraction: found.StaleFraction, BackwardFraction: found.BackwardFraction, P99: found.P99, Max: found.Max, Unmeasured: v.whyNoFreshness(found),
	}))
	if err != nil || v.readsLate() || found.Stale+found.Backward == 0 {
		return err
	}
	proof := "after it had read a newer value"
	if found.Stale > 0 {
		proof = format.Duration(found.Max) + " after a newer write was acknowledged"
	}
	worst := found.Worst
	return v.outbox.Put(protocol.Verdict(index, record.Verdict{
		Property: propertyFreshReads, Result: record.Violated, Checked: found.Checked,
		Detail: fmt.Sprintf("the driver declares linearizable reads, but %s of %s were stale and %s went backwards: "+
			"at t=%.6f s, thread %d read write %d of thread %d, %s",
			format.Integer(found.Stale), format.Integer(found.Checked), format.Integer(found.Backward),
			worst.Start.Seconds(), worst.Thread, worst.Value.Number, worst.Value.Thread, proof),
	}))
}

// whyNoFreshness returns why a result does not describe all reads of its phase, or "".
func (v *verifier) whyNoFreshness(found freshness.Result) string {
	skewed := slices.ContainsFunc(v.Load.Members(v.Threads), func(m load.Members) bool {
		return m.Keys.Choose != load.ChooseUniform && m.Keys.Choose != load.ChooseSequential
	})
	switch {
	case found.Reads == 0:
		return "no get returned a value of at least 8 bytes, which would identify its write"
	case found.KeysSampled && (skewed || !found.Contended):
		return "there were too many writes to record, and the keys are too few or too skewed to be sampled: shorten the phase"
	case !found.Contended:
		return "no key was both read and overwritten"
	}
	return ""
}
