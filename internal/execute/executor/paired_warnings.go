package executor

import (
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// deferredWarnRatio is the fraction of the cores that a side may use outside its slices
// without a warning.
const deferredWarnRatio = monitor.MostIdleCores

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
