package comparison

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/persecond"
)

// perSecond counts the operations in each second of the phases that have a slowest second.
func (l *Workload) perSecond(ctx context.Context, from Detailed) (map[int64]map[string][]persecond.Second, error) {
	phases, err := l.phasesBy(ctx, from)
	if err != nil {
		return nil, err
	}
	read := map[int64]map[string][]persecond.Second{}
	for _, run := range l.Runs {
		counters := l.countersOf(run, phases[run.ID])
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
		read[run.ID] = map[string][]persecond.Second{}
		for i, c := range counters {
			phase := phases[run.ID][i]
			read[run.ID][phase.Name] = c.Seconds(phase.Ended)
		}
	}
	return read, nil
}

// countersOf returns a counter for each phase of a run that can have a slowest second, by its index.
func (l *Workload) countersOf(run *Run, phases []record.Phase) map[int]*persecond.Counter {
	if l.definition == nil || run.Origin != nil || run.Setup.Paired || run.State != record.Complete {
		return nil
	}
	planned, err := phasesOfRuns(l.definition, []*Run{run})
	if err != nil { // it is unknown how the phases end
		return nil
	}
	counters := map[int]*persecond.Counter{}
	for i, phase := range phases {
		at := slices.IndexFunc(planned, func(p load.Phase) bool { return p.Name == phase.Name })
		if at >= 0 && persecond.Applies(planned[at]) {
			counters[i] = persecond.NewCounter(planned[at], phase.Started)
		}
	}
	return counters
}
