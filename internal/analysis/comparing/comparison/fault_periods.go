package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file handles the metrics that only some faults have: see [metric.Periods].

// FaultsWith returns the parts that have a fault to which the named metric applies.
func (w *Workload) FaultsWith(name string, parts []Part) []Part {
	m := metric.Of(name)
	return moreslices.Filter(parts, func(p Part) bool {
		lacks := false
		for _, r := range w.Runs {
			found := r.ofFault(p.Phase, p.Op)
			if slices.ContainsFunc(found, m.AppliesTo) {
				return true
			}
			lacks = lacks || len(found) > 0
		}
		return !lacks
	})
}

// measuredBy returns the faults to which a metric applies, or none if one of them was not measured.
func measuredBy(m metric.Metric, faults []record.Fault) []record.Fault {
	faults = slices.DeleteFunc(faults, func(f record.Fault) bool { return !m.AppliesTo(f) })
	if slices.ContainsFunc(faults, func(f record.Fault) bool { return m.Unmeasured(f) != "" }) {
		return nil
	}
	return faults
}

func (f *FaultImpact) periods() map[string]*stats.Estimate {
	return map[string]*stats.Estimate{metric.Restart: &f.Restart, metric.CatchUp: &f.CatchUp, metric.Stall: &f.Stall}
}

// addPeriods estimates the periods that all of the runs have measured.
func (f *FaultImpact) addPeriods(of Part, runs []*ComparedRun) {
	for name, into := range f.periods() {
		m := metric.Of(name)
		var values []float64
		for _, r := range runs {
			if found := measuredBy(m, r.ofFault(of.Phase, of.Op)); len(found) > 0 {
				values = append(values, median(found, m.OfFault))
			}
		}
		if len(values) > 0 && len(values) == len(runs) {
			*into = estimated(IndependentValues(values, runs))
		}
	}
}

// Period returns the estimate of the metric restart, catch-up or stall. It is empty if f is nil.
func (f *FaultImpact) Period(name string) stats.Estimate {
	if f == nil || f.periods()[name] == nil {
		return stats.Estimate{}
	}
	return *f.periods()[name]
}

// Unmeasured returns why the metric restart, catch-up or stall could not be measured, or "".
func (f *FaultImpact) Unmeasured(name string) string {
	if f == nil {
		return ""
	}
	m := metric.Of(name)
	for _, one := range f.All {
		if why := m.Unmeasured(one); why != "" && m.AppliesTo(one) {
			return why
		}
	}
	return ""
}

// recoveredIn reports whether a phase ended on purpose, once the store had recovered from its
// faults. Such a phase may consist mostly of the outage.
func (s *Series) recoveredIn(phase string) (recovered bool) {
	for _, f := range s.Faults {
		if f.Phase != phase {
			continue
		}
		recovered = f.Silent == 0 && f.All[0].FillsPhase()
		if !recovered {
			break
		}
	}
	return recovered
}
