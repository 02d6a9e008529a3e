package quota

import (
	"maps"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Shortened returns the warning for a measured phase that ended early to save storage.
func Shortened(phase load.Phase, ops int64, took time.Duration) record.Warning {
	planned := max(phase.For, phase.TimeLimit)
	return warning.PhaseShortened.New(
		warning.Phase(phase.Name),
		warning.Count("operations", ops, "operation"),
		warning.Duration("duration_ns", took),
		warning.Duration("planned_ns", planned),
		warning.Duration("omitted_ns", max(planned-took, 0)),
	)
}

// WithoutCountingError removes the precision that plugins of an earlier release state for a
// shortened phase. It assumes independent operations, and real repeats differ by more.
func WithoutCountingError(w record.Warning) record.Warning {
	const claim = ", so counting error"
	w.Message, _, _ = strings.Cut(w.Message, claim)
	w.Text, _, _ = strings.Cut(w.Text, claim)
	w.Numbers = maps.Clone(w.Numbers)
	delete(w.Numbers, "fraction")
	return w
}
