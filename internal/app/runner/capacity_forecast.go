package runner

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// stepScheduler adds the forecasts that a capacity search needs to a scheduler.
type stepScheduler struct {
	executor.Scheduler
	plan *experiment.Plan
	from *archive.Archive
}

var _ executor.StepScheduler = stepScheduler{}

// Factors of a forecast.
const (
	diskPerByte   = 3   // the database, its log, and a copy during a snapshot or defragmentation
	memoryPerByte = 1.5 // the least that is assumed
	longerThan    = 1.5 // the most that a step is expected to take, relative to the one before
)

// Peak memory varies between equal runs, mostly with the timing of garbage collection. Growth is a
// trend only if it exceeds both limits.
const (
	memoryNoiseBytes    = 32 << 20
	memoryNoiseFraction = 0.1
)

// longestForecast exceeds any budget, and keeps durations and their sums from overflowing.
const longestForecast = 365 * 24 * time.Hour

// Forecast assumes that disk usage is proportional to the raised parameter, and that memory usage
// keeps growing as it did between the last two steps.
func (s stepScheduler) Forecast(ctx context.Context, id int64, run experiment.PlannedRun) (executor.Forecast, error) {
	stored := storedBytes(run.Load, run.Threads)
	f := executor.Forecast{Took: s.plan.Estimate([]experiment.PlannedRun{run}), NodeMemory: memoryPerByte * stored, NodeDisk: diskPerByte * stored}
	archived, err := s.from.RunsOf(ctx, id)
	if err != nil {
		return f, err
	}
	steps := s.measuredSteps(run, archived)
	if len(steps) == 0 {
		return f, nil
	}
	previous, last := steps[max(len(steps)-2, 0)], steps[len(steps)-1]
	for _, step := range []*measuredStep{&previous, &last} {
		if step.Account, err = s.from.Account(ctx, step.ID); err != nil {
			return f, err
		}
	}
	f.Took = forecastDuration(last)
	f.NodeMemory = max(f.NodeMemory, forecastMemory(previous, last, false))
	f.GeneratorMemory = forecastMemory(previous, last, true)
	f.NodeMemoryBefore = last.peakMemory(false)
	for _, v := range last.PhaseValues {
		if v.Name == "disk-size" {
			f.NodeDisk = max(f.NodeDisk, v.Value/last.size)
		}
	}
	return f, nil
}

// measuredStep is a complete or failed run of a step.
type measuredStep struct {
	record.Account
	size float64 // as a fraction of the step that is forecast
}

// peakMemory returns the highest peak memory among the nodes, or among the load generators if `generator` is set.
func (s measuredStep) peakMemory(generator bool) (bytes float64) {
	for _, p := range s.Processes {
		if record.IsClient(p.Name) == generator {
			bytes = max(bytes, float64(p.MaxRSSBytes))
		}
	}
	return bytes
}

// forecastDuration extrapolates the duration of a step.
func forecastDuration(last measuredStep) time.Duration {
	took := float64(last.EndedAt.Sub(last.StartedAt)) * max(longerThan, longerThan/2/last.size)
	return time.Duration(min(took, float64(longestForecast)))
}

// forecastMemory extrapolates the peak memory of two steps, which may be the same. Without a trend
// the peak is at most doubled, because most of a small step's memory is fixed.
func forecastMemory(previous, last measuredStep, generator bool) float64 {
	before, peak := previous.peakMemory(generator), last.peakMemory(generator)
	if previous.size == last.size || before == 0 || peak == 0 { // a peak of 0 was not measured
		return max(before, peak) * min(1/last.size, 2)
	}
	growth := max(peak-before, 0)
	linear := peak + growth*(1-last.size)/(last.size-previous.size)
	if growth <= max(memoryNoiseBytes, memoryNoiseFraction*peak) {
		return min(linear, 2*peak)
	}
	return linear
}

// measuredSteps returns the latest run of each measured step that is no larger than the run's own,
// in ascending order. Their accounts have no details.
func (s stepScheduler) measuredSteps(run experiment.PlannedRun, archived []record.Run) (steps []measuredStep) {
	has := func(position int) func(experiment.PlannedRun) bool {
		return func(r experiment.PlannedRun) bool { return r.Position == position }
	}
	for _, search := range s.plan.Searches() {
		own := slices.IndexFunc(search.Steps, func(step experiment.Step) bool { return slices.ContainsFunc(step.Runs, has(run.Position)) })
		for _, step := range search.Steps[:own+1] {
			for _, r := range slices.Backward(archived) {
				if (r.State == record.Complete || r.State == record.Failed) && slices.ContainsFunc(step.Runs, has(r.Position)) {
					steps = append(steps, measuredStep{record.Account{Run: r}, step.Size / search.Steps[own].Size})
					break
				}
			}
		}
	}
	return steps
}
