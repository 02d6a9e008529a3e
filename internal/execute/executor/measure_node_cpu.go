package executor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// maxLateness is the fraction of a phase by which the readings may miss its edges, if the load does
// not wait for them.
const maxLateness = 0.02

// nodeCPUMeter archives the metric node-cpu from the events of a load. A nil *nodeCPUMeter does nothing.
type nodeCPUMeter struct {
	run    *running
	ctx    context.Context // of the run
	clocks monitor.CPUClocks

	compiles bool // the nodes have a JIT compiler

	waits    bool          // the load waits at the edges of the current phase
	began    time.Duration // the start of the current phase; set only if the load does not wait
	lateness time.Duration // of the first reading
	ops      int64         // the successful operations of the current phase
}

// nodeCPUMeter returns nil unless benchctl deployed the nodes outside the plugin.
func (r *running) nodeCPUMeter(ctx context.Context, p prepared) *nodeCPUMeter {
	clocks, ok := r.deployment.cluster.(monitor.CPUClocks)
	if !ok || r.withoutServers {
		return nil
	}
	return &nodeCPUMeter{run: r, ctx: ctx, clocks: clocks, compiles: p.isJITCompiled()}
}

// heldAtStart is called while the load waits before a measured phase.
func (m *nodeCPUMeter) heldAtStart() {
	if m == nil {
		return
	}
	if m.compiles {
		monitor.AwaitCompilers(m.ctx, m.clocks)
	}
	m.waits = true
	m.run.cpu.Begin(m.ctx, m.clocks)
}

// heldAtEnd is called while the load waits after a measured phase.
func (m *nodeCPUMeter) heldAtEnd(stage load.Stage, at time.Duration) {
	if m == nil || !m.waits {
		return
	}
	m.waits = false
	m.run.cpu.Release(m.ctx)
	busiest, err := m.run.cpu.End(m.ctx)
	m.archive(stage, at, busiest, err)
}

// followsEvents reports whether a phase is measured when its events arrive, because the load does not wait.
func (m *nodeCPUMeter) followsEvents(stage load.Stage) bool {
	return m != nil && !m.waits && !stage.Warmup && m.run.side == nil
}

// phaseStarted is called with the start of a phase as an offset from the run start, `zero`.
func (m *nodeCPUMeter) phaseStarted(stage load.Stage, zero time.Time, at time.Duration) {
	if m == nil {
		return
	}
	m.ops = 0
	if m.followsEvents(stage) {
		m.run.cpu.Begin(m.ctx, m.clocks)
		m.began = at
		m.lateness = (time.Since(zero) - at).Abs()
	}
}

func (m *nodeCPUMeter) phaseEnded(stage load.Stage, zero time.Time, at time.Duration) {
	if !m.followsEvents(stage) {
		return
	}
	busiest, err := m.run.cpu.End(m.ctx)
	lateness := m.lateness + (time.Since(zero) - at).Abs()
	onTime := float64(lateness) <= maxLateness*float64(at-m.began)
	if err != nil || onTime { // after late readings, the archive derives a value instead
		m.archive(stage, at, busiest, err)
	}
}

// counted is called with the successful operations of the current phase so far.
func (m *nodeCPUMeter) counted(ops int64) {
	if m != nil {
		m.ops = ops
	}
}

func (m *nodeCPUMeter) archive(stage load.Stage, at, busiest time.Duration, failure error) {
	r := m.run
	switch {
	case failure != nil:
		detail := protocol.Line(stage.Name + ": " + r.hide(failure.Error()))
		_ = r.writer.Event(record.Event{At: at, Kind: metric.NoNodeCPUEvent, Detail: detail}) // see RunWriter
	case busiest > 0 && m.ops > 0:
		writePhaseValue(r.writer, record.PhaseValue{Phase: stage.Name, Name: metric.NodeCPU, Value: float64(busiest) / float64(m.ops)})
	}
}
