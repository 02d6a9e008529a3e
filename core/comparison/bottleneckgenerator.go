package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file finds the bad results that the load generator explains.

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
