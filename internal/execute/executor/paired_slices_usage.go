package executor

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// tally sums up the slices of one side in one phase.
type tally struct {
	*side
	over   bool
	slices int
	ops    int64
	took   time.Duration

	// Totals from the end of each of this side's slices until the next slice on its cluster:
	idle     time.Duration
	deferred float64 // CPU seconds
	// State at the end of this side's latest slice:
	paused   time.Time // zero: the CPU time is not known
	cpuSoFar float64
}

// latency returns the mean latency so far, by Little's law.
func (t *tally) latency() time.Duration {
	return time.Duration(float64(t.took) * float64(t.run.Threads) / float64(max(t.ops, 1)))
}

func (t *tally) slice(ctx context.Context, phase string, turn protocol.Turn) error {
	before := t.clock.Elapsed()
	// Handing the cluster over is not part of the slice. If it fails, so does the turn.
	metered := turn.Slice > 0 && !t.withdrawn() && t.prepareTurn(ctx, turn) == nil
	var from usageReading
	if metered {
		t.cpu.Resume(ctx)
		from = t.readUsage(ctx)
	}
	result, err := t.take(ctx, turn)
	if err != nil {
		return err
	}
	if metered {
		used := t.used.add(phase, from, t.readUsage(ctx))
		if used.nodes+used.generator >= 0 && t.run.Here() {
			t.inSlices.Add(used.nodes+used.generator, used.wall)
		}
	}
	t.over = !result.More
	if turn.Slice > 0 {
		t.slices++
		t.ops += result.Ops
		t.took += result.At - before
	}
	// The first and the last turn also include the scrapes at the boundaries of the phase.
	if measured, known := t.used.elapsed(phase, result.At); known {
		t.took = min(t.took, measured)
	}
	return nil
}

// pause records a side's CPU time when a slice on another cluster begins.
func (t *tally) pause(ctx context.Context) {
	if t.over {
		return
	}
	used, known := t.cpuSeconds(ctx)
	if known {
		t.cpuSoFar = used
		t.paused = time.Now()
	}
}

// resume adds to the tally the CPU time that the side has used since the call to
// [tally.pause]. t may be nil.
func (t *tally) resume(ctx context.Context) {
	if t == nil || t.paused.IsZero() {
		return
	}
	paused := t.paused
	t.paused = time.Time{}
	used, known := t.cpuSeconds(ctx)
	if known {
		t.deferred += max(0, used-t.cpuSoFar)
		t.idle += time.Since(paused)
	}
}

// cpuSeconds is the CPU time of the side's nodes and of its plugin, which may contain nodes.
func (s *side) cpuSeconds(ctx context.Context) (float64, bool) {
	d := s.deployment
	cluster, _ := d.cluster.(*node.Cluster)
	g := d.generator()
	return node.CPUSeconds(ctx, cluster, g.on, g.Identity.PIDs)
}

// cores is how many cores the side's nodes may use.
func (s *side) cores() (cores float64) {
	if s.run.Here() {
		return testbed.UsableCores(s.execution.environment)
	}
	for _, name := range s.prepared.site.names {
		cores += testbed.UsableCores(s.execution.machines[name])
	}
	return cores
}

// archive records the slices of a phase, and warns if they may have distorted the result.
func (t *tally) archive(phase load.Phase) {
	detail := fmt.Sprintf("%s: %s of %s on average", phase.Name, format.Count(t.slices, "slice"), format.Duration(t.meanSlice()))
	if t.idle > 0 {
		detail += fmt.Sprintf("; %.2f s of CPU time in the %.2f s between them", t.deferred, t.idle.Seconds())
		if t.prepared.setup.External {
			detail += ", not counting the external cluster"
		}
	}
	_ = t.writer.Event(record.Event{At: t.clock.Elapsed(), Kind: SlicesEvent, Detail: detail}) // see RunWriter
	t.warn(inPhase(phase.Name, t.warnings(t.cores()))...)
}

func (t *tally) meanSlice() time.Duration { return t.took / time.Duration(max(t.slices, 1)) }

// deferredWarnRatio is the fraction of the cores that a side may use outside its slices
// without a warning.
const deferredWarnRatio = monitor.MaxIdleCores

func (t *tally) warnings(cores float64) (warnings []record.Warning) {
	// CPU time is counted in ticks of 10 ms, which makes short periods meaningless.
	if used := t.deferred / t.idle.Seconds(); t.idle >= monitor.ShortestPeriod && cores > 0 && used > deferredWarnRatio*cores {
		warnings = append(warnings, warning.PairingDeferredWork.New(warning.Float("used", used), warning.Cores(cores), warning.Fraction(used/cores)))
	}
	if t.took >= monitor.ShortestPeriod && t.meanSlice() < latenciesInSlice/2*t.latency() {
		warnings = append(warnings, warning.PairingShortSlices.New(warning.Duration("latency_ns", t.latency()), warning.Duration("slice_ns", t.meanSlice())))
	}
	return warnings
}
