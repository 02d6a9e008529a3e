package reader

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// perSecond counts the operations in each second of the phases that have a slowest second.
func perSecond(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[int64]map[string][]metric.Second, error) {
	phases, err := phasesBy(ctx, w, from)
	if err != nil {
		return nil, err
	}
	read := map[int64]map[string][]metric.Second{}
	for _, run := range w.Runs {
		counters := countersOf(w, run, phases[run.ID])
		if len(counters) == 0 {
			continue
		}
		count := func(h sample.Header, samples []sample.Sample) {
			if c := counters[h.Phase]; c != nil {
				c.Add(h.Thread, samples)
			}
		}
		err := from.Scan(ctx, run.ID, []func(sample.Header, []sample.Sample){count})
		if err != nil {
			return nil, err
		}
		read[run.ID] = map[string][]metric.Second{}
		for i, c := range counters {
			phase := phases[run.ID][i]
			read[run.ID][phase.Name] = c.Seconds(phase.Ended)
		}
	}
	return read, nil
}

// countersOf returns a counter for each phase of a run that can have a slowest second, by its index.
func countersOf(w *comparison.Workload, run *comparison.ComparedRun, phases []record.Phase) map[int]*metric.SecondCounter {
	if w.Definition == nil || run.Origin != nil || run.Setup.Paired || run.State != record.Complete {
		return nil
	}
	planned, err := comparison.PhasesOfRuns(w.Definition, []*comparison.ComparedRun{run})
	if err != nil { // it is unknown how the phases end
		return nil
	}
	counters := map[int]*metric.SecondCounter{}
	for i, phase := range phases {
		at := slices.IndexFunc(planned, func(p load.Phase) bool { return p.Name == phase.Name })
		if at >= 0 && metric.HasSlowestSecond(planned[at]) {
			counters[i] = metric.NewSecondCounter(planned[at], phase.Started)
		}
	}
	return counters
}
