package reader

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// faultCourses returns the course of each series in each phase with a fault. It returns nil unless
// all of them have samples, so that a chart treats all stores alike.
func faultCourses(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[*comparison.Series][]metric.FaultCourse, error) {
	phases, err := phasesBy(ctx, w, from)
	if err != nil {
		return nil, err
	}
	courses := map[*comparison.Series][]metric.FaultCourse{}
	for _, s := range w.Series {
		for _, name := range w.Phases {
			run, faults := medianOutage(comparison.RunsOf(s.Rows), name)
			if run == nil {
				continue
			}
			index := slices.IndexFunc(phases[run.ID], func(p record.Phase) bool { return p.Name == name })
			if index < 0 {
				return nil, nil
			}
			acks, err := acknowledgements(ctx, from, run.ID, index)
			if errors.Is(err, archive.ErrPruned) || err == nil && len(acks) == 0 {
				return nil, nil
			}
			if err != nil {
				return nil, err
			}
			courses[s] = append(courses[s], metric.NewFaultCourse(phases[run.ID][index], faults, acks))
		}
	}
	return courses, nil
}

// outagesOf locates the outages of a run.
func outagesOf(ctx context.Context, from sizing.Detailed, run *comparison.ComparedRun, phases []record.Phase) (outages []metric.LocatedOutage, _ error) {
	for _, faults := range selection.Partition(run.Faults, func(f record.Fault) string { return f.Phase }) {
		index := slices.IndexFunc(phases, func(p record.Phase) bool { return p.Name == faults[0].Phase })
		if index < 0 || !slices.ContainsFunc(faults, metric.StoppedWrites) {
			continue
		}
		acks, err := acknowledgements(ctx, from, run.ID, index)
		if err != nil {
			return nil, err
		}
		outages = append(outages, metric.LocateOutages(phases[index], faults, acks)...)
	}
	return outages, nil
}

// medianOutage returns the run whose longest outage in a phase is the median, or the higher of two, and its measured
// faults. An average of runs would smooth their outages away. It returns nil if the phase had no such fault.
func medianOutage(runs []*comparison.ComparedRun, phase string) (*comparison.ComparedRun, []record.Fault) {
	faultsOf := func(r *comparison.ComparedRun) []record.Fault {
		return moreslices.Filter(r.Faults, func(f record.Fault) bool { return f.Phase == phase && f.Recovery != nil })
	}
	longest := func(r *comparison.ComparedRun) (outage time.Duration) {
		for _, f := range faultsOf(r) {
			if f.Recovery.FirstAck == nil {
				return math.MaxInt64
			}
			outage = max(outage, f.Recovery.Outage)
		}
		return outage
	}
	runs = moreslices.Filter(runs, func(r *comparison.ComparedRun) bool { return len(faultsOf(r)) > 0 })
	if len(runs) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(runs, func(a, b *comparison.ComparedRun) int { return cmp.Compare(longest(a), longest(b)) })
	median := runs[len(runs)/2]
	return median, faultsOf(median)
}

// acknowledgements returns the times at which the writes of a phase succeeded, in order.
func acknowledgements(ctx context.Context, from sizing.Detailed, run int64, phase int) (acks []time.Duration, _ error) {
	take := func(h sample.Header, samples []sample.Sample) {
		for i := range samples {
			s := &samples[i]
			if h.Phase == phase && s.Status == sample.OK && s.Op.Writes() {
				acks = append(acks, time.Duration(s.End()))
			}
		}
	}
	err := from.Scan(ctx, run, []func(sample.Header, []sample.Sample){take})
	slices.Sort(acks)
	return acks, err
}
