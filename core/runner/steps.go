package runner

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/results"
)

// stepScheduler chooses the runs of a capacity search.
type stepScheduler struct {
	plan *experiment.Plan
	from *archive.Archive
}

// Needed returns the pending runs that the searches need if all further steps pass.
func (s stepScheduler) Needed(ctx context.Context, id int64, pending []experiment.Run) (needed []experiment.Run, err error) {
	searches, err := results.Capacities(ctx, s.from, id, s.plan)
	if err != nil {
		return nil, err
	}
	for _, search := range searches {
		for _, position := range search.Needed() {
			if i := slices.IndexFunc(pending, func(run experiment.Run) bool { return run.Position == position }); i >= 0 {
				needed = append(needed, pending[i])
			}
		}
	}
	return needed, nil
}

// Factors of a forecast.
const (
	diskPerByte   = 3   // the database, its log, and a copy during a snapshot or defragmentation
	memoryPerByte = 1.5 // only until a step has been measured
	longerThan    = 1.5 // the most that a step is expected to take, relative to the one before
)

// Forecast assumes that memory and disk usage are proportional to the raised parameter.
func (s stepScheduler) Forecast(ctx context.Context, id int64, run experiment.Run) (experiment.Forecast, error) {
	stored := storedBytes(run.Load(), run.Threads)
	f := experiment.Forecast{Took: s.plan.Estimate([]experiment.Run{run}), NodeMemory: memoryPerByte * stored, NodeDisk: diskPerByte * stored}
	archived, err := s.from.RunsOf(ctx, id)
	if err != nil {
		return f, err
	}
	before, ratio := s.nearestStep(run, archived)
	if before == 0 {
		return f, nil
	}
	accounts, err := s.from.Accounts(ctx, before)
	if err != nil || len(accounts) == 0 {
		return f, err
	}
	a := accounts[0]
	f.Took = time.Duration(float64(a.EndedAt.Sub(a.StartedAt)) * max(longerThan, ratio*longerThan/2))
	for _, p := range a.Processes {
		if memory := ratio * float64(p.MaxRSSBytes); p.Name == record.ClientNode {
			f.GeneratorMemory = memory
		} else {
			f.NodeMemory = max(f.NodeMemory, memory)
		}
	}
	for _, v := range a.PhaseValues {
		if v.Name == "disk-size" {
			f.NodeDisk = max(f.NodeDisk, ratio*v.Value)
		}
	}
	return f, nil
}

// nearestStep returns the ID of a complete or failed run of the largest step that is no larger than the
// run's own, or 0. The ratio is that of their sizes.
func (s stepScheduler) nearestStep(run experiment.Run, archived []record.Run) (id int64, ratio float64) {
	has := func(position int) func(experiment.Run) bool {
		return func(r experiment.Run) bool { return r.Position == position }
	}
	for _, search := range s.plan.Searches() {
		own := slices.IndexFunc(search.Steps, func(step experiment.Step) bool { return slices.ContainsFunc(step.Runs, has(run.Position)) })
		for _, step := range search.Steps[:own+1] {
			for _, r := range archived {
				if (r.State == record.Complete || r.State == record.Failed) && slices.ContainsFunc(step.Runs, has(r.Position)) {
					id, ratio = r.ID, search.Steps[own].Size/step.Size
				}
			}
		}
	}
	return id, ratio
}
