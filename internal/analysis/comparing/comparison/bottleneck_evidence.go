package comparison

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// This file supplies the evidence from which package hardware names limits.

// maxWithEvidence is the number of runs whose evidence is read. Older runs have unknown limits.
const maxWithEvidence = 2000

// ReadEvidence reads the per-phase values of the newest runs, unless those of all have been read.
func (m *Measured) ReadEvidence(ctx context.Context, from Source) error {
	if m.Values != nil || m.Unaggregated {
		return nil
	}
	var ids []int64
	for _, r := range m.Runs {
		if r.Origin == nil {
			ids = append(ids, r.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	slices.Sort(ids)
	var newest Measured
	err := newest.ReadPhaseValues(ctx, from, ids[max(0, len(ids)-maxWithEvidence):])
	m.evidence = newest.Values
	return err
}

// evidenceOf returns a value of a phase, or NaN.
func (r *ComparedRun) evidenceOf(phase, name string) float64 {
	if i := slices.IndexFunc(r.evidence, func(v record.PhaseValue) bool { return v.Phase == phase && v.Name == name }); i >= 0 {
		return r.evidence[i].Value
	}
	return math.NaN()
}

// MeanEvidence returns the mean of a value over the phases that have it, or NaN.
func (r *ComparedRun) MeanEvidence(name string) float64 {
	var sum, n float64
	for _, v := range r.evidence {
		if v.Name == name {
			sum, n = sum+v.Value, n+1
		}
	}
	return sum / n
}

// Limit names the resource that limited most phases of the series: "cores", "CPU quota", "disk",
// "network", "load generator" or "unknown". It returns "" if no phase has the measurements that could tell, or
// if the series kept up with a fixed rate on cores that had time to spare.
func (s *Series) Limit() string {
	limits, measured := LimitsOf(s.Rows)
	if !measured {
		return ""
	}
	return string(hardware.Prevailing(limits))
}

// LimitsOf returns the limit of each phase of each run, and whether any has the measurements that could tell.
func LimitsOf(rows []*Row) (limits []hardware.Limit, measured bool) {
	type phase struct {
		run  *ComparedRun
		name string
	}
	throughput := map[phase]float64{}
	for _, r := range rows {
		at := phase{r.ComparedRun, r.Phase}
		switch {
		case IsWatchDelivery(r.Op) || r.HasFaultsIn(r.Phase): // these rows say nothing about a limit
		case r.FixedRate(r.Phase, r.Group) == 0 || r.overloadedIn(r.Phase):
			throughput[at] += r.Throughput
		case hardware.DelaysRequests(r.evidenceOf(r.Phase, metric.CPUThrottled)): // the latency is the result
			limits = append(limits, hardware.Quota)
			measured = true
		}
	}
	for p, ops := range throughput {
		of := func(name string) float64 { return p.run.evidenceOf(p.name, name) }
		e := hardware.Evidence{CPU: of(metric.CPUBusy), Generator: of(metric.GeneratorBusy), Disk: of(metric.DiskBusy),
			Sync: of(metric.FsyncTime), RoundTrip: p.run.longestRoundTrip(p.name), Latency: float64(p.run.Threads) / ops * float64(time.Second),
			Cores: p.run.nodesCores(), Throttled: of(metric.CPUThrottled)}
		// Earlier releases have only the warning.
		if math.IsNaN(e.Generator) && len(p.run.Setup.Hosts) > 0 && warning.GeneratorSaturated.IsIn(p.run.Run) {
			e.Generator = 1
		}
		measured = measured || e.CPU >= 0 || e.Generator >= 0 || e.Disk >= 0
		limit := e.Limit()
		if limit == hardware.Network && p.run.Setup.External { // its round trip is only an upper bound
			limit = hardware.Unknown
		}
		limits = append(limits, limit)
	}
	return limits, measured
}

// nodesCores returns the number of cores that the nodes could use together, or NaN.
func (r *ComparedRun) nodesCores() float64 {
	return cmp.Or(float64(r.Setup.NodeCores*r.Nodes), float64(r.cores), math.NaN())
}

// overloadedIn reports whether a phase fell behind its fixed rate, or saturated the cores.
func (r *ComparedRun) overloadedIn(phase string) bool {
	fellBehind := func(w record.Warning) bool { return warning.FellBehind(w, phase) }
	return slices.ContainsFunc(r.WarningDetails, fellBehind) || hardware.Saturated(r.evidenceOf(phase, metric.CPUBusy))
}

// HasEvidence reports whether some run has per-phase values, which large archives mostly lack.
func (w *Workload) HasEvidence() bool {
	return slices.ContainsFunc(w.Runs, func(r *ComparedRun) bool { return r.evidence != nil })
}

// SaturatesCores reports whether the cores limited at least half of the series with the most nodes.
func (w *Workload) SaturatesCores() bool {
	if !w.HasEvidence() {
		return false
	}
	maxNodes := w.MaxNodes()
	all := 0
	limited := 0
	for _, s := range w.Series {
		if s.Rows[0].Nodes != maxNodes {
			continue
		}
		all++
		if s.Limit() == string(hardware.CPU) {
			limited++
		}
	}
	return 2*limited >= all
}
