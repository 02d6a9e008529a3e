package bisect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// side is one revision in a step.
type side struct {
	name   string
	binary revision.Binary
}

// step is an experiment to execute or to find in the archive.
type step struct {
	name   string // such as "probe 1d4372addcbc"
	sides  []side
	rounds int
}

// key identifies the steps whose runs are interchangeable.
type key struct{ name, binaries string }

func (s step) key() key {
	var parts []string
	for _, side := range s.sides {
		parts = append(parts, side.name, side.binary.SHA256)
	}
	return key{s.name, digest(parts)}
}

// measurer executes steps.
type measurer interface {
	// replay returns the oldest archived execution of a step that it has not returned yet, or nil.
	replay(ctx context.Context, s step) (*measurement, error)
	// check returns an error if the step is rejected before any server starts.
	check(ctx context.Context, s step) error
	// measure executes a step. If ctx ends, it returns the runs so far. It returns a *rejection if
	// check would fail.
	measure(ctx context.Context, s step) (*measurement, error)
	// compare reads runs of earlier steps.
	compare(ctx context.Context, runs []int64, needs difference.Needs) (*comparison.Comparison, error)
}

// rejection is the error for a step whose experiment could not be prepared.
type rejection struct{ error }

func (r *rejection) Unwrap() error { return r.error }

// experiments executes steps as experiments in the archive.
type experiments struct {
	*Bisection
	id       string          // the value of Label
	archived map[key][]int64 // the experiments to replay, oldest first
	rounds   int             // executed or replayed so far
}

// openExperiments finds the steps of the bisection's latest attempt.
func (b *Bisection) openExperiments(ctx context.Context) (*experiments, error) {
	e := &experiments{Bisection: b, id: b.hash + "-1"}
	from, err := archive.OpenReadOnly(ctx, b.runner.Archive)
	if errors.Is(err, archive.ErrMissing) {
		return e, nil
	} else if err != nil {
		return nil, err
	}
	defer from.Close()
	latest, steps := 0, map[int]map[key][]int64{} // by attempt
	keys := []string{"experiment", selection.LabelPrefix + Label, selection.LabelPrefix + stepLabel, selection.LabelPrefix + binariesLabel}
	err = from.Values(ctx, keys, func(_ int64, values []string) {
		suffix, own := strings.CutPrefix(values[1], b.hash+"-")
		attempt, badAttempt := strconv.Atoi(suffix)
		id, badID := strconv.ParseInt(values[0], 10, 64)
		if !own || badAttempt != nil || badID != nil {
			return
		}
		latest = max(latest, attempt)
		if steps[attempt] == nil {
			steps[attempt] = map[key][]int64{}
		}
		if k := (key{values[2], values[3]}); !slices.Contains(steps[attempt][k], id) {
			steps[attempt][k] = append(steps[attempt][k], id)
		}
	})
	if b.request.Fresh || latest == 0 {
		latest++
	}
	e.id, e.archived = fmt.Sprintf("%s-%d", b.hash, latest), steps[latest]
	return e, err
}

func (e *experiments) replay(ctx context.Context, s step) (*measurement, error) {
	k := s.key()
	if len(e.archived[k]) == 0 {
		return nil, nil
	}
	id := e.archived[k][0]
	e.archived[k] = e.archived[k][1:]
	return e.read(ctx, id, s)
}

func (e *experiments) prepare(ctx context.Context, r runner.Runner, s step) (*runner.Job, error) {
	spec, k := withSetups(e.request.Spec, s.sides, s.rounds), s.key()
	spec.Labels = map[string]string{Label: e.id, stepLabel: k.name, binariesLabel: k.binaries}
	maps.Copy(spec.Labels, e.request.Spec.Labels)
	spec.Name, spec.Paired = "bisect: "+s.name, e.round.Paired
	spec.Seed += uint64(e.rounds) // or every step would repeat the order and the operations of the first
	job, err := r.Prepare(ctx, spec)
	if errors.Is(err, runner.ErrRejected) && spec.Paired && e.request.PairIfPossible {
		spec.Paired = false
		job, err = r.Prepare(ctx, spec)
	}
	if err != nil {
		return nil, &rejection{err}
	}
	if err := job.CheckServerMetrics(ctx, func(experiment.PlannedRun) []string { return []string{e.metric.Name()} }); err != nil {
		job.Close()
		return nil, err
	}
	return job, nil
}

func (e *experiments) check(ctx context.Context, s step) error {
	job, err := e.prepare(ctx, e.runner, s)
	if err == nil {
		job.Close()
	}
	return err
}

func (e *experiments) measure(ctx context.Context, s step) (*measurement, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	r := e.runner
	watcher := &failureWatcher{Observer: runner.Silent(), stop: stop, failed: map[string]int{}, complete: map[string]bool{}}
	r.Observe = func(ctx context.Context, job *runner.Job) (_ executor.Observer, err error) {
		if e.runner.Observe != nil {
			watcher.Observer, err = e.runner.Observe(ctx, job)
		}
		return watcher, err
	}
	job, err := e.prepare(ctx, r, s)
	if err != nil {
		return nil, err
	}
	result, err := job.Execute(running)
	job.Close()
	if result == nil {
		return nil, err
	}
	aborted := !result.Finished && running.Err() == nil // neither the caller nor the watcher stopped it
	archiveFailed := result.Archive != r.Archive || errors.Is(err, archive.ErrArchive)
	if aborted || archiveFailed {
		return nil, err
	}
	m, err := e.read(context.WithoutCancel(ctx), result.Outcome.Experiment, s)
	if err == nil {
		m.failure = result.Outcome.Failure
	}
	return m, err
}

// read reads the runs of a step.
func (e *experiments) read(ctx context.Context, id int64, s step) (*measurement, error) {
	from, err := archive.OpenReadOnly(ctx, e.runner.Archive)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	m, byRepeat := &measurement{experiment: id}, map[int][]record.Run{}
	for _, run := range runs {
		i := slices.IndexFunc(s.sides, func(s side) bool { return s.name == run.Labels[selection.SetupLabel] })
		if i < 0 {
			return nil, fmt.Errorf("run %d is labelled as part of the bisection, but measures none of its step's revisions", run.ID)
		}
		if byRepeat[run.Repeat] == nil {
			byRepeat[run.Repeat] = make([]record.Run, len(s.sides))
		}
		// As in a comparison, the last complete attempt of a resumed run counts.
		if last := &byRepeat[run.Repeat][i]; last.State != record.Complete || run.State == record.Complete {
			*last = run
		}
	}
	for _, repeat := range slices.Sorted(maps.Keys(byRepeat)) {
		m.rounds = append(m.rounds, byRepeat[repeat])
	}
	e.rounds += len(m.rounds)
	if len(runs) == 0 {
		return m, nil
	}
	c, err := reader.Experiment(ctx, from, id, e.metric.Needs())
	if err != nil {
		return nil, err
	}
	for _, w := range c.Workloads {
		m.results = e.metric.ByRun(w, results.SetupKey)
	}
	return m, nil
}

func (e *experiments) compare(ctx context.Context, runs []int64, needs difference.Needs) (*comparison.Comparison, error) {
	own, err := selection.Parse(selection.LabelPrefix + Label + ":" + e.id)
	if err != nil {
		return nil, err
	}
	from, err := archive.OpenReadOnly(ctx, e.runner.Archive)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	return reader.Runs(ctx, pooledSteps{from}, runs, own, needs)
}

// pooledSteps hides the labels that would make each step a series of its own.
type pooledSteps struct{ *archive.Archive }

func (p pooledSteps) Compared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	runs, err := p.Archive.Compared(ctx, ids...)
	for i := range runs {
		runs[i].Labels = map[string]string{selection.SetupLabel: runs[i].Labels[selection.SetupLabel]}
	}
	return runs, err
}

// withSetups returns a spec that has a copy of its only setup for each side.
func withSetups(spec experiment.Spec, sides []side, rounds int) experiment.Spec {
	template := spec.Setups[0]
	store := spec.Stores[0]
	spec.Setups = nil
	spec.Repeat = rounds
	for _, s := range sides {
		setup := template
		options := map[string][]string{}
		maps.Copy(options, template.Options[store])
		if s.binary.Path != "" {
			options[binaryOption] = []string{s.binary.Path}
		}
		setup.Name = s.name
		setup.Options = map[string]map[string][]string{}
		maps.Copy(setup.Options, template.Options)
		setup.Options[store] = options
		spec.Setups = append(spec.Setups, setup)
	}
	return spec
}

// The labels of a bisection's runs. The label "setup" names a run's commit.
const (
	// Label is the label whose value identifies the bisection.
	Label         = selection.BisectionLabel
	stepLabel     = "bisection-step"     // the step's purpose and commit
	binariesLabel = "bisection-binaries" // a hash of the step's binaries
)
