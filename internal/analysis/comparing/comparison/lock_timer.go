package comparison

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file recognizes the results that measure a driver's lock timer instead of the store's speed.

// The turns that a thread gets in each period of a timer that limits it. A busy machine misses some periods, and a
// thread that finds its predecessor gone skips the timer.
const (
	minTurns = 0.8
	maxTurns = 2
)

// LimitingTimer returns the period of the timer that sets one side's value of a metric, or 0 if none does.
func LimitingTimer(m RunMetric, rows []*Row) time.Duration {
	if len(rows) == 0 || rows[0].Guarantees == nil {
		return 0
	}
	period := published.LockTimer(rows[0].Run, rows[0].Guarantees)
	if period == 0 || !dependsOnTurns(m, rows[0].Op) {
		return 0
	}
	locks := lockRows(rows)
	if len(locks) == 0 || AchievedRate(locks) {
		return 0
	}
	turns := stats.Summarize(moreslices.Map(locks, (*Row).turnRate)).Value * period.Seconds()
	if turns < minTurns || turns > maxTurns || !locks[0].awaitsTimer(period) {
		return 0
	}
	return period
}

// turnRate returns how often each second a thread got its lock, not counting the time in which faults stopped the writes.
func (r *Row) turnRate() float64 {
	var stopped time.Duration
	for _, f := range r.ofFault(r.Phase, AnyFault) {
		if f.Recovery.FirstAck != nil { // after the store's outage, the threads may still wait for older requests
			stopped += max(f.Recovery.Outage, *f.Recovery.FirstAck)
		}
	}
	serving := r.Seconds - stopped.Seconds()
	if stopped == 0 || serving <= 0 {
		return r.PerThread()
	}
	return r.PerThread() * r.Seconds / serving
}

// LockRate returns how many locks or leaderships a side got each second, in the phase and client group of its rows.
func LockRate(rows []*Row) float64 {
	return MetricOf(workload.FigureThroughput).Estimate(lockRows(rows)).Value
}

func acquiresLock(op string) bool {
	return op == sample.OpLock.String() || op == sample.OpElection.String()
}

// dependsOnTurns reports whether a metric follows from how often the threads get their locks. The latency of a release does not.
func dependsOnTurns(m RunMetric, op string) bool {
	switch m.Definition().Group {
	case metric.Throughput, metric.PerThread, metric.Stability:
		return true
	case metric.Latency, metric.ServiceTime:
		return acquiresLock(op)
	}
	return false
}

// lockRows returns the acquisitions that the threads of some rows made in the same phase.
func lockRows(rows []*Row) (locks []*Row) {
	if len(rows) == 0 || acquiresLock(rows[0].Op) {
		return rows
	}
	first := rows[0]
	w := first.ComparedIn
	isLock := func(p Part) bool { return p.Phase == first.Phase && p.Group == first.Group && acquiresLock(p.Op) }
	if w == nil || !slices.ContainsFunc(w.Parts, isLock) {
		return nil
	}
	runs := map[*ComparedRun]bool{}
	for _, r := range rows {
		runs[r.ComparedRun] = true
	}
	for _, r := range w.Rows {
		if runs[r.ComparedRun] && isLock(r.Part()) {
			locks = append(locks, r)
		}
	}
	return locks
}

// awaitsTimer reports whether the row's threads contend for native locks, and the workload's own holds and pauses leave them
// time to wait for the timer.
func (r *Row) awaitsTimer(period time.Duration) bool {
	op, err := sample.ParseOp(r.Op)
	if err != nil || r.lockSupport(op, r.Part()) != driver.BuiltIn {
		return false
	}
	l, phase, known := r.boundPhase(r.Phase)
	if !known {
		return r.Threads > 1
	}
	members := l.Members(r.Threads)
	i := slices.IndexFunc(members, func(m load.Members) bool { return m.Name == r.Group })
	if i < 0 {
		return false
	}
	contenders := float64(members[i].Threads)
	if op == sample.OpLock {
		contenders /= float64(max(members[i].Keys.Count, 1))
	}
	own, _ := phase.Of(r.Group)
	planned := contenders*own.HoldFor.Seconds() + own.Think.Seconds()
	return contenders > 1 && planned < minTurns*period.Seconds()
}

// boundPhase returns the run's load and one of its phases, if the workload's definition is known.
func (r *ComparedRun) boundPhase(name string) (*load.Load, load.Phase, bool) {
	if r.ComparedIn == nil || r.ComparedIn.Definition == nil {
		return nil, load.Phase{}, false
	}
	bound := boundLoad(r.ComparedIn.Definition, r.Params)
	if bound == nil {
		return nil, load.Phase{}, false
	}
	i := slices.IndexFunc(bound.Phases, func(p load.Phase) bool { return p.Name == name })
	if i < 0 {
		return nil, load.Phase{}, false
	}
	return bound, bound.Phases[i], true
}
