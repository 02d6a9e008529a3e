package experiment

import (
	"fmt"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// readsChecked is the kind of event that gives the counts behind the metrics of stale reads, or
// says why a phase has none.
const readsChecked = "reads-checked"

// Freshness archives the stale reads of a phase.
func (s *sink) Freshness(phase int, r protocol.FreshnessReport) error {
	name, detail := s.stages[phase].Name, "stale reads were not measured: "+r.Unmeasured
	if r.Unmeasured == "" {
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
