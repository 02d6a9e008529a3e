package archive

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive/recovery"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// costs returns a run's faults with their impact. It rereads the committed samples,
// because the fault times are known only at the end of the run.
func (a *Archive) costs(ctx context.Context, id int64) ([]record.Fault, error) {
	impact, err := a.impactRule(ctx, id)
	if err != nil {
		return nil, err
	}
	faults, err := a.faultImpacts(ctx, id, impact)
	if err != nil || !slices.ContainsFunc(faults, metric.Of(metric.Stall).AppliesTo) {
		return faults, err
	}
	return faults, a.addStalls(ctx, id, faults)
}

// addStalls sets the stalls of a run's maintenance operations. It keeps a longer stall that was
// measured during the run.
func (a *Archive) addStalls(ctx context.Context, id int64, faults []record.Fault) error {
	phases, err := a.Phases(ctx, id)
	if err != nil {
		return err
	}
	for _, p := range phases {
		var at []int
		var of []record.Fault
		for i, f := range faults {
			if f.Phase == p.Name && metric.Of(metric.Stall).AppliesTo(f) {
				at, of = append(at, i), append(of, f)
			}
		}
		if len(of) == 0 {
			continue
		}
		stalls, err := recovery.Stalls(of, func(take func(int, []sample.Sample)) error { return a.inPhase(ctx, id, p.Index, take) })
		if err != nil {
			return err
		}
		for i, s := range stalls {
			if f := &faults[at[i]]; s.Longest >= f.Stall {
				f.Stall, f.Unended = s.Longest, f.Unended || s.Unended
			}
		}
	}
	return nil
}

// countingIdleTime computes fault impact as the first releases did. Those releases treated
// an open loop like a closed loop, so the wait for the next arrival counted as an outage.
func countingIdleTime(p record.Phase, faults []record.Fault, events []record.Event, all recovery.Samples) ([]*record.Recovery, error) {
	p.Offered = nil
	return recovery.OfEarlier(p, faults, events, all)
}

// impactFunc computes the impact of the faults of a phase.
type impactFunc func(record.Phase, []record.Fault, []record.Event, recovery.Samples) ([]*record.Recovery, error)

func (a *Archive) faultImpacts(ctx context.Context, id int64, impact impactFunc) ([]record.Fault, error) {
	const doing = "compute fault impact"
	faults, err := read(ctx, a, doing, faultTable, "where run_id = ? order by fault", []int64{id})
	if err != nil || len(faults) == 0 {
		return nil, err
	}
	err = a.markHeld(ctx, []int64{id}, faults)
	if err != nil {
		return nil, err
	}
	events, err := read(ctx, a, doing, eventTable, "where run_id = ?", []int64{id})
	if err != nil {
		return nil, err
	}
	phases, err := a.Phases(ctx, id)
	if err != nil {
		return nil, err
	}
	for _, p := range phases {
		var at []int
		var of []record.Fault
		for i, f := range faults {
			if f.Phase == p.Name {
				at, of = append(at, i), append(of, f)
			}
		}
		found, err := impact(p, of, events, func(take func(int, []sample.Sample)) error { return a.inPhase(ctx, id, p.Index, take) })
		if err != nil {
			return nil, err
		}
		for i, cost := range found {
			faults[at[i]].Recovery = cost
		}
	}
	return faults, nil
}

// inPhase calls `take` for each chunk of a phase. Each thread's chunks arrive in order.
// The slice is valid until `take` returns.
func (a *Archive) inPhase(ctx context.Context, id int64, phase int, take func(thread int, chunk []sample.Sample)) error {
	decoder := sample.NewDecoder()
	var samples []sample.Sample
	return a.someChunks(ctx, id, " and phase = ?", []any{phase}, func(chunk int64, h sample.Header, data []byte) (err error) {
		if samples, err = decoder.Decode(samples[:0], data); err != nil {
			return archiveErrorf(ErrDamaged, "run %d, thread %d, chunk %d: %v", id, h.Thread, chunk, err)
		}
		take(h.Thread, samples)
		return nil
	})
}
