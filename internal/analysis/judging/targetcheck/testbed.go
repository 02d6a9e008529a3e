package targetcheck

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file finds the missed targets that the test bed explains.

// testbedLimit returns an obstacle if a value that misses its target might have met it with more
// cores or threads, a faster disk, or a nearer load generator.
func (r *CheckedRun) testbedLimit(t target.Target, v Value) judge.Obstacle {
	if !r.dependsOnSpeed(t, v) {
		return judge.Obstacle{}
	}
	return cmp.Or(
		r.DistanceLimit(t, v),
		r.SharedCoresLimit(v.Phase),
		r.oldPluginLimit(t, v),
		r.threadLimit(t, v),
		r.realDiskLimit(),
		r.unknownHostLimit(v.Phase),
		r.unknownDistanceLimit(t),
	)
}

// dependsOnSpeed reports whether a faster test bed could repair a miss.
func (r *CheckedRun) dependsOnSpeed(t target.Target, v Value) bool {
	switch t.Metric.Group {
	case metric.Latency, metric.ServiceTime, metric.Search:
		return true
	case metric.Throughput, metric.PerThread, metric.Arrivals:
		failuresExplain := v.errorRate == 1 || t.Meets(v.Value/(1-v.errorRate))
		return !failuresExplain || r.TimedOutWithoutFaults(v.Phase)
	case metric.Errors, metric.ErrorLatency:
		return r.TimedOutWithoutFaults(v.Phase)
	case metric.Leases, metric.StaleAge:
		return !r.HasFaultsIn(v.Phase)
	case metric.Server:
		return r.serverMetrics.Defined[t.Metric.Name].IsServerLatency()
	}
	return false
}

// cpuBusy returns the fraction of the nodes' cores that the run used in a phase, or NaN.
func (r *CheckedRun) cpuBusy(phase string) float64 {
	if busy, known := r.PhaseValue(phase, metric.CPUBusy); known {
		return busy
	}
	// Runs of earlier releases, and runs with several load generators, have only the warning.
	return cmp.Or(r.Warned(warning.MachineSaturated.Code).Numbers["fraction"], math.NaN())
}

// readPressure adds the phases, which hold the CPU pressure, to the runs whose CPU usage is known.
func readPressure(ctx context.Context, from Source, runs []*CheckedRun) error {
	var ids []int64
	byID := map[int64]*CheckedRun{}
	for _, r := range runs {
		if slices.ContainsFunc(r.Clients, func(c target.Clients) bool { return r.cpuBusy(c.Phase) > 0 }) {
			ids = append(ids, r.ID)
			byID[r.ID] = r
		}
	}
	if len(ids) == 0 {
		return nil
	}
	phases, err := from.Phases(ctx, ids...)
	for _, p := range phases {
		if r := byID[p.RunID]; r != nil {
			r.Account.Phases = append(r.Account.Phases, p)
		}
	}
	return err
}

// cpuPressure returns the fraction of a phase in which some task waited for a core of a host, or 0 if that is unknown.
func (r *CheckedRun) cpuPressure(host, phase string) float64 {
	for _, p := range r.Account.Phases {
		if p.Name != phase || p.Ended <= p.Started {
			continue
		}
		waited := p.Hosts[host].Pressure
		if host == testbed.Controller && p.Surroundings != nil {
			waited = p.Surroundings.Pressure
		}
		return float64(waited) / float64(p.Ended-p.Started)
	}
	return 0
}

// SharedCoresLimit returns an obstacle if the nodes shared saturated cores in a phase.
func (r *CheckedRun) SharedCoresLimit(phase string) judge.Obstacle {
	if r.Bed != nil {
		return r.saturatedHostLimit(phase)
	}
	busy := r.cpuBusy(phase) + r.BackgroundOn(testbed.Controller, phase)
	waiting := r.cpuPressure(testbed.Controller, phase)
	if (hardware.Contended(busy) || hardware.UnderPressure(busy, waiting)) && r.SharesCores() {
		return judge.SharedCores(busy, waiting)
	}
	return judge.Obstacle{}
}

// TimeoutLimit returns an obstacle if every measured phase with failures had timeouts on saturated,
// shared cores.
func (r *CheckedRun) TimeoutLimit() (limit judge.Obstacle) {
	for _, s := range r.Account.Summaries {
		if s.Warmup || s.Errors == 0 || r.HasFaultsIn(s.Phase) {
			continue
		}
		limit = r.SharedCoresLimit(s.Phase)
		if limit.Reason == "" || !r.TimedOutWithoutFaults(s.Phase) {
			return judge.Obstacle{}
		}
	}
	return limit
}

// fastestDiskSync is below the idle sync time of any disk, and above that of memory.
const fastestDiskSync = 10 * time.Microsecond

// realDiskLimit returns an obstacle if the real disk slowed the emulated disks of a sizing run. It did
// not if its own syncs took under a quarter of the excess.
func (r *CheckedRun) realDiskLimit() judge.Obstacle {
	inMemory := r.Fsync > 0 && r.Fsync < fastestDiskSync // its syncs can still wait for a core
	if inMemory || !r.OfSizing() {
		return judge.Obstacle{}
	}
	slower := r.Warned(warning.FsyncSlower.Code)
	took := slower.Numbers["fsync_ns"]
	requested := slower.Numbers["requested_ns"]
	if slower.Code == "" || slower.Numbers["native_fsync_ns"] < (took-requested)/4 {
		return judge.Obstacle{}
	}
	return judge.SlowRealDisk(took, requested)
}

// pooled reports whether any idle thread of a group took the next arrival.
func (r *CheckedRun) pooled(c target.Clients) bool {
	return c.Pooled && r.Warned(warning.PerThreadArrivals.Code).Code == ""
}

// oldPluginLimit returns an obstacle if threads that should have shared their arrivals did not, and
// the service time alone does not miss a latency target.
func (r *CheckedRun) oldPluginLimit(t target.Target, v Value) judge.Obstacle {
	unshared := slices.ContainsFunc(v.Clients, func(c target.Clients) bool { return c.Pooled && !r.pooled(c) })
	if !unshared || t.Metric.Group != metric.Latency {
		return judge.Obstacle{}
	}
	service, known := t.Metric.ServiceTime(v.input)
	if known && !t.Meets(service) {
		return judge.Obstacle{}
	}
	return judge.PerThreadArrivals()
}

// threadLimit returns an obstacle if the wait for a free thread explains a miss at a fixed rate.
func (r *CheckedRun) threadLimit(t target.Target, v Value) judge.Obstacle {
	if hardware.Contended(r.cpuBusy(v.Phase)) { // more threads would only wait for the store's own cores
		return judge.Obstacle{}
	}
	for _, c := range v.Clients {
		loop, known := r.openLoop(c)
		if known && !r.slowedDown(c, loop) && queueExplains(loop, t, v) {
			return judge.TooFewThreads(loop.Threads, loop.Concurrency(), loop.Service)
		}
	}
	return judge.Obstacle{}
}

// openLoop describes a group of clients, if it has a fixed rate and service times.
func (r *CheckedRun) openLoop(c target.Clients) (_ hardware.OpenLoop, known bool) {
	loop := hardware.OpenLoop{Threads: c.Threads, Rate: c.Offered, Pooled: r.pooled(c)}
	if c.Search {
		loop.Rate = r.Input.Offered[c.Phase].Rate
	}
	var ops, busy float64
	for _, s := range r.rows(c, "") {
		if metric.OpInTotal(s.Op) {
			ops += float64(s.Ops)
		}
		if !comparison.IsWatchDelivery(s.Op) {
			// A stall of the store raises the mean, and must not pass for a lack of threads.
			busy += float64(s.Ops) * float64(min(s.ServiceMeanNS, s.ServiceP90NS))
		}
	}
	loop.Service = busy / ops
	return loop, loop.Rate > 0 && loop.Threads > 0 && busy > 0
}

// slowedDown reports whether the store was much slower than in the first step of a capacity search.
func (r *CheckedRun) slowedDown(c target.Clients, loop hardware.OpenLoop) bool {
	if r.FirstStep == nil {
		return false
	}
	origin := cmp.Or(c.Origin, c.Phase)
	for _, first := range r.FirstStep.Clients { // the steps of a sizing run have their own phases
		sameClients := first.Group == c.Group && cmp.Or(first.Origin, first.Phase) == origin
		if sameClients && first.Phase != c.Phase && (first.StandsIn || c.StandsIn) {
			c = first
			break
		}
	}
	light, known := r.FirstStep.openLoop(c)
	return known && loop.SlowedSince(light)
}

// queueExplains reports whether a value might have met its target if no operation had waited for a thread.
func queueExplains(loop hardware.OpenLoop, t target.Target, v Value) bool {
	switch t.Metric.Group {
	case metric.Arrivals:
		return loop.Overloaded()
	case metric.Throughput:
		return loop.Overloaded() && (len(v.Clients) > 1 || t.Meets(loop.Rate))
	case metric.Search:
		return loop.Busy() && v.Value > 0
	case metric.Latency:
		wait := loop.MeanWait()
		if t.Metric.Percent > 0 {
			wait = loop.TailWait(1 - t.Metric.Percent/100)
		} else if t.Metric.Name == "max" {
			wait = loop.TailWait(1 / float64(v.input.Ops))
		}
		service, known := t.Metric.ServiceTime(v.input)
		return known && t.Meets(service) && t.Meets(v.Value-wait)
	}
	return false
}
