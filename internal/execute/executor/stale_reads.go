package executor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// readsChecked is the kind of event that gives the counts behind the metrics of stale reads, or
// says why a phase has none.
const readsChecked = "reads-checked"

// Freshness archives the stale reads of a phase.
func (s *sink) Freshness(phase int, r protocol.FreshnessReport) error {
	name := s.stages[phase].Name
	unmeasured, warnings := s.readers.judge(s.stages[phase].Phase, s.faults.injectedIn(name), r)
	if unmeasured == "" || asksForFreshness(s.run.Definition) { // otherwise the event below is enough
		s.warn(inPhase(name, warnings)...)
	}
	detail := "stale reads were not measured: " + unmeasured
	if unmeasured == "" {
		detail = fmt.Sprintf("checked %s of %s: %s stale, %s backwards",
			format.Integer(r.Checked), format.Count(int(r.Reads), "read"), format.Integer(r.Stale), format.Integer(r.Backward))
		for of, value := range map[string]float64{
			metric.StaleReads: r.StaleFraction, metric.BackwardReads: r.BackwardFraction, metric.Staleness: float64(r.P99), metric.StalenessMax: float64(r.Max),
		} {
			writePhaseValue(s.writer, record.PhaseValue{Phase: name, Name: of, Value: value})
		}
	}
	if r.Stale+r.Backward > 0 {
		s.warn(warning.ReadsStale.New(warning.Phase(name), warning.Int("stale", r.Stale), warning.Count("checked", r.Checked, "checked read"),
			warning.Duration("age_ns", r.Max).If(r.Stale > 0), warning.Int("backward", r.Backward).If(r.Backward > 0)))
	}
	return s.writer.Event(record.Event{At: s.ended, Kind: readsChecked, Detail: "phase " + name + ": " + detail})
}

// judge returns why a report gives its phase no values, or "", and the warnings about its coverage.
func (p readerPlacement) judge(phase load.Phase, injected []injection, r protocol.FreshnessReport) (unmeasured string, _ []record.Warning) {
	untested := cmp.Or(skippedFault(phase.Faults, injected), p.unreadNodes(phase, injected))
	switch {
	case r.Unmeasured != "":
		untested = shortfall{"unchecked", r.Unmeasured}
	case !untested.exists():
		return "", nil
	case r.Stale+r.Backward > 0:
		return "", []record.Warning{untested.asWarning(warning.PartlyTested, metric.StaleReads)}
	}
	return untested.detail, []record.Warning{untested.asWarning(warning.ReadsNotMeasured, metric.StaleReads)}
}

// asksForFreshness reports whether stale reads are among a workload's primary metrics.
func asksForFreshness(d *workload.Definition) bool {
	return slices.ContainsFunc(d.Answers().Figures, func(f workload.MetricName) bool {
		return f == metric.StaleReads || metric.Of(f).DetailOf == metric.StaleReads
	})
}
