package sizing

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// rise describes a clear rise in a latency that a target limits, or returns "". Only the stated load is
// held for long enough to tell.
func (s sizingStep) rise(targets []target.Target) string {
	if s.Counted == nil || s.role.Added() || s.length < search.ShortestHold {
		return ""
	}
	for _, t := range targets {
		if t.Metric.Group != metric.Latency && t.Metric.Group != metric.ServiceTime {
			continue
		}
		for _, tail := range s.TailsOf(t) {
			if tail.Rise != "" {
				return tail.Rise
			}
		}
	}
	return ""
}

// readTails gives the steps of a run their lengths and, if they are pooled, their evidence.
func readTails(ctx context.Context, r *targetcheck.CheckedRun, from targetcheck.Source, steps []sizingStep, targets []target.Target) error {
	phases, err := from.Phases(ctx, r.ID)
	pooled := evidence.Pooled(r.Run)
	if err == nil && pooled {
		err = r.ReadCounted(ctx, from, targets...)
	}
	if err != nil {
		return err
	}
	for i, step := range steps {
		step.Counted = r.Counted
		if step.role.Failover {
			continue
		}
		steps[i].length = measuredTime(phases, step.Clients)
		if pooled {
			step.Tails = map[string][]*targetcheck.ClassTail{}
		}
	}
	return nil
}

// measuredTime returns the total length of the phases of some clients.
func measuredTime(phases []record.Phase, clients []target.Clients) (total time.Duration) {
	for _, p := range phases {
		if p.Begun && slices.ContainsFunc(clients, func(c target.Clients) bool { return c.Phase == p.Name }) {
			total += max(p.Ended-p.Started, 0)
		}
	}
	return total
}
