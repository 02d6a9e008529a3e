package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// This file finds the bad results and the leads that the load generator explains.

// GeneratorLimitOf returns an obstacle if the load generator voids a result in most of some runs.
// A minority of such runs cannot move the median.
func GeneratorLimitOf(runs []*ComparedRun, m RunMetric, part Part) judge.Obstacle {
	var limits []record.Warning
	for _, r := range runs {
		invalid := r.VoidingOf(m, part)
		if i := slices.IndexFunc(invalid, judge.AboutGenerator); i >= 0 {
			limits = append(limits, invalid[i])
		}
	}
	if 2*len(limits) <= len(runs) {
		return judge.Obstacle{}
	}
	return judge.GeneratorLimit(limits[0])
}

// CPUUsageOf returns the CPU usage in one phase of a series, from one row for each run.
func CPUUsageOf(rows []*Row) hardware.Usage {
	evidence := func(name string) float64 {
		return meanOf(rows, func(r *Row) float64 { return r.evidenceOf(r.Phase, name) })
	}
	u := hardware.Usage{
		Throughput: meanOf(rows, func(r *Row) float64 { return r.Throughput }),
		Generator:  evidence(metric.GeneratorBusy),
		Limiting:   math.NaN(),
	}
	limits, measured := LimitsOf(rows)
	if !measured {
		return u
	}
	run := rows[0].ComparedRun
	cores := SharedCores([]*ComparedRun{run})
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
