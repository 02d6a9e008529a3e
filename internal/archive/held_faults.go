package archive

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// isProbeValue is a condition on a row of phase_values.
const isProbeValue = "name in ('" + metric.StoreOutage + "', '" + metric.StoreOutageAtLeast + "')"

// markHeld completes the faults that were held until a failover, from the values that the probe left in their phases.
// The failovers of a sizing have such values too, but they end their phases, and package sizing reads them itself.
func (a *Archive) markHeld(ctx context.Context, ids []int64, faults []record.Fault) error {
	if !slices.ContainsFunc(faults, func(f record.Fault) bool { return !f.EndsPhase }) {
		return nil
	}
	values, err := read(ctx, a, "read phase values", phaseValueTable, whereInAnd("run_id", ids)+" "+isProbeValue, ids)
	probes := map[runPhase]record.PhaseValue{}
	for _, v := range values {
		probes[runPhase{v.RunID, v.Phase}] = v
	}
	for i, f := range faults {
		probe, found := probes[runPhase{f.RunID, f.Phase}]
		faults[i].Held = found && !f.EndsPhase
		if faults[i].Held && probe.Name == metric.StoreOutage {
			faults[i].StoreOutage = time.Duration(probe.Value)
		}
	}
	return err
}
