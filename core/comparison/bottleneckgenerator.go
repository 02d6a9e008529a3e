package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file finds the bad results and the leads that the load generator explains.

// generatorLimitOf returns an obstacle if the load generator voids a result in most of some runs.
// A minority of such runs cannot move the median.
func generatorLimitOf(runs []*Run, m Metric, part Part) gate.Obstacle {
	var limits []record.Warning
	for _, r := range runs {
		invalid := r.voidingOf(m, part)
		if i := slices.IndexFunc(invalid, gate.AboutGenerator); i >= 0 {
			limits = append(limits, invalid[i])
		}
	}
	if 2*len(limits) <= len(runs) {
		return gate.Obstacle{}
	}
	return gate.GeneratorLimit(limits[0])
}

// generatorLimit returns an obstacle if a value that misses its target might have met it with a
// load generator that kept up.
func (r *targetRun) generatorLimit(t target.Target, v targetValue) gate.Obstacle {
	isRate := t.Metric.Better == metric.Higher
	isLatency := t.Metric.Group == metric.Latency || t.Metric.Group == metric.ServiceTime
	for _, w := range r.WarningDetails {
		explains := false
		switch {
		case w.Code == warning.GeneratorSaturated.Code:
			explains = (isRate || isLatency) && !r.inProcess() // such a store uses the generator's CPU
		case w.Code != warning.GeneratorStalled.Code || r.measuredPhase(w.Phase) != v.phase:
		case isRate:
			explains = t.Meets(v.value / (1 - w.Numbers["fraction"]))
		case isLatency:
			reachesPercentile := t.Metric.Percent == 0 || w.Numbers["fraction"] >= 1-t.Metric.Percent/100
			explains = reachesPercentile && t.Meets(v.value-w.Numbers["duration_ns"])
		}
		if explains {
			return gate.GeneratorLimit(w)
		}
	}
	return gate.Obstacle{}
}

// generatorLeads returns the results for [finding.Setups.GeneratorLeads].
func (g *setupGrid) generatorLeads(main finding.Setup) (all []finding.Pair) {
	for _, r := range main.Results {
		for _, p := range r.Pairs {
			if p.Ahead != g.stores[r.Case.Leader] || !p.Ratio.Behind() {
				continue
			}
			factor, explains := g.generatorExplains(p, r.Operations)
			if explains {
				all = append(all, finding.Pair{Ahead: p.Ahead, Behind: p.Behind, Ratio: finding.Ratio{Value: factor}, Operation: r.Name})
			}
		}
	}
	return all
}

// generatorExplains applies [hardware.GeneratorExplains] to each operation of a lead, and returns the lowest factor.
func (g *setupGrid) generatorExplains(lead finding.Pair, operations []finding.Operation) (lowest float64, explains bool) {
	usage := func(store, phase string) hardware.Usage {
		return cpuUsageOf(Totals(g.main.series[slices.Index(g.stores, store)].inPhase(phase)))
	}
	lowest = math.Inf(1)
	for _, op := range operations {
		factor, explains := hardware.GeneratorExplains(usage(lead.Ahead, op.Phase), usage(lead.Behind, op.Phase))
		if !explains {
			return 0, false
		}
		lowest = min(lowest, factor)
	}
	return lowest, true
}

// cpuUsageOf returns the CPU usage in one phase of a series, from one row for each run.
func cpuUsageOf(rows []*Row) hardware.Usage {
	evidence := func(name string) float64 {
		return meanOf(rows, func(r *Row) float64 { return r.evidenceOf(r.Phase, name) })
	}
	u := hardware.Usage{
		Throughput: meanOf(rows, func(r *Row) float64 { return r.Throughput }),
		Generator:  evidence(metric.GeneratorBusy),
		Limiting:   math.NaN(),
	}
	limits, measured := limitsOf(rows)
	if !measured {
		return u
	}
	run := rows[0].Run
	cores := sharedCores([]*Run{run})
	busy := evidence(metric.CPUBusy)
	neverWaits := busy*float64(cores) >= float64(run.Threads) // a few threads cannot saturate the cores
	switch limit := hardware.Prevailing(limits); {
	case limit == hardware.Generator:
		u.Limiting = u.Generator
	case cores == 0, run.Setup.Env["GOMAXPROCS"] != "": // the two fractions are of different cores
	case limit == hardware.CPU, limit == hardware.Unknown && neverWaits:
		u.Limiting = busy
	}
	return u
}
