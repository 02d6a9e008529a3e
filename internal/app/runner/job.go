package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Job is an experiment that has been checked and can be executed once.
type Job struct {
	Plan *experiment.Plan
	Runs []experiment.PlannedRun // the runs to execute
	// Earlier is the archived state of a resumed experiment.
	Earlier experiment.Earlier

	runner    Runner
	plugins   launcher.Plugins
	hosts     *hostSet
	archive   *archive.Archive       // read-only until the runs start; nil before that for a new experiment
	declared  map[string]declaration // by experiment.PlannedRun.Deployment
	deploys   bool                   // some plugin starts nodes on this machine
	extension extension

	minWarmUps map[string]driver.WarmUp // by store

	closed         bool
	leftoversNoted bool

	// deploy is nil, except in the benchmark that puts nodes on block devices.
	deploy func(context.Context, node.Deployment) (executor.Cluster, error)
}

// newJob checks the plugins against the lock file, if the runner asks for that, before any of
// them is started.
func (r Runner) newJob(plan *experiment.Plan, runs []experiment.PlannedRun) (*Job, error) {
	if r.hosts == nil {
		r.hosts = r.newHostSet()
	}
	j := &Job{
		Plan: plan, Runs: runs, runner: r, declared: map[string]declaration{},
		plugins: launcher.Plugins{Search: r.search(), Log: r.Log, NodeHosts: &r.hosts.nodeHosts}, hosts: r.hosts,
	}
	if !r.Locked || len(runs) == 0 {
		return j, nil
	}
	stores := map[string]bool{}
	for _, run := range plan.Runs {
		stores[run.Store] = true
	}
	return j, j.plugins.Lock(slices.Sorted(maps.Keys(stores)))
}

// Archive returns the job's archive, which stays open until [Job.Close]. For a new experiment
// it is nil until the job is executed.
func (j *Job) Archive() *archive.Archive { return j.archive }

// Close closes the archive and releases the hosts. It may be called more than once.
func (j *Job) Close() {
	if j.closed {
		return
	}
	j.closed = true
	if j.archive != nil {
		_ = j.archive.Close() // every run has already been committed, or has failed the experiment
	}
	if err := j.hosts.Close(); err != nil {
		j.runner.warn(err.Error())
	}
}

// Execute executes the job's runs, as [Runner.Run] describes. If ctx is cancelled, the result
// covers the runs so far.
func (j *Job) Execute(ctx context.Context) (*Result, error) {
	result := &Result{Outcome: executor.Outcome{Experiment: j.Earlier.Experiment}, Archive: j.runner.archivePath()}
	reading := context.WithoutCancel(ctx)
	var err error
	if j.Earlier.Experiment != 0 {
		if err := j.checkResumable(ctx); err != nil {
			return nil, err
		}
	}
	if len(j.Runs) == 0 {
		if err := j.archiveEnd(ctx); err != nil {
			return nil, err
		}
		result.Outcome.Complete = len(j.Earlier.Complete)
	} else {
		j.noteArchived(ctx)
		if err := j.openArchive(ctx); err != nil {
			return nil, err
		}
		result.Outcome, err = j.execute(ctx)
		if !errors.Is(err, archive.ErrArchive) {
			derivedtables.Update(reading, j.archive, j.runner.warn)
		}
		result.Archive, err = j.rescue(reading, err)
	}
	switch {
	case result.Outcome.Experiment == 0 && ctx.Err() != nil:
		return nil, errors.New("interrupted before the first run")
	case result.Outcome.Experiment == 0:
		return nil, launcher.AsUsage(err)
	}
	result.Finished = err == nil && ctx.Err() == nil
	var readErr, verdict error
	result.Result, readErr = results.OfExperiment(reading, j.archive, result.Outcome.Experiment)
	if readErr == nil && result.Finished {
		verdict = result.Err()
	}
	if err = j.failure(ctx, result, errors.Join(err, readErr)); err != nil && errors.Is(verdict, results.ErrTargetMissed) {
		return result, err // a failed run also misses the targets
	}
	return result, errors.Join(verdict, err)
}

// openArchive opens the archive for writing. Older releases cannot use an upgraded archive, so
// it first looks for the errors that would end the experiment before its first run.
func (j *Job) openArchive(ctx context.Context) error {
	path := j.runner.archivePath()
	// If the archive cannot be read, it is new, or opening it for writing reports the problem.
	if old, err := archive.OpenReadOnly(ctx, path); err == nil {
		if old.NeedsUpgrade() {
			err = j.checkStart(ctx, old)
		}
		if err = errors.Join(err, old.Close()); err != nil {
			return err
		}
	}
	into, err := archive.Open(ctx, path)
	if err != nil {
		return err
	}
	if j.archive != nil {
		_ = j.archive.Close() // read-only
	}
	j.archive = into
	if into.Changes().From < archive.Schema { // the new tables would otherwise be empty until the experiment ends
		derivedtables.Update(ctx, into, j.runner.warn)
	}
	return nil
}

func (j *Job) checkStart(ctx context.Context, old *archive.Archive) error {
	if _, err := schedule.Deciding(j.Plan); err != nil {
		return err
	}
	if err := j.checkDataDir(ctx); err != nil || j.Earlier.Experiment != 0 {
		return err
	}
	var loads []record.Workload
	for _, d := range j.Plan.Definitions() {
		loads = append(loads, exchange.LoadOf(d))
	}
	return old.CheckWorkloads(ctx, loads...)
}

func (j *Job) execute(ctx context.Context) (none executor.Outcome, err error) {
	scheduler, err := results.NewScheduler(j.archive, j.Plan)
	if err != nil {
		return none, err
	}
	j.identifyClusters(ctx)
	j.hosts.nodeHosts.EndPlanning()
	scheduler.Note = j.runner.Note
	scheduler.Analyzed = j.runner.Analyzed
	executor := &executor.Executor{
		Launcher: j.plugins, Archive: runArchive{j.archive}, Observer: silent{}, Command: j.runner.Command,
		Scheduler: stepScheduler{scheduler, j.Plan, j.archive}, Decider: scheduler,
		Hosts: j.hosts.Hosts, Network: j.hosts.reacher.StartNetwork, NetworkCost: j.hosts.reacher.NetworkCost,
		RoundTrip: host.Host.RoundTrip,
		Deploy:    j.deploy,
	}
	if model := launcher.ModelOf(ctx); model != nil {
		model.Install(executor)
	}
	if j.runner.Observe != nil {
		if executor.Observer, err = j.runner.Observe(ctx, j); err != nil {
			return none, err
		}
	}
	stop, err := j.watchArchive(ctx)
	if err != nil {
		return none, err
	}
	defer stop()
	if j.Earlier.Experiment == 0 {
		return executor.Execute(ctx, j.Plan)
	}
	if err := j.claimExperiment(ctx); err != nil {
		return none, err
	}
	// Another process may have completed runs since the checks. This process now owns the
	// experiment, so that cannot happen again.
	if j.Earlier.Complete, err = results.UsableRuns(ctx, j.archive, j.Earlier.Experiment, j.Plan); err != nil {
		return none, err
	}
	return executor.Resume(ctx, j.Plan, j.Earlier)
}

// failure returns the error for an experiment that was interrupted or has failed runs.
func (j *Job) failure(ctx context.Context, result *Result, err error) error {
	outcome := result.Outcome
	complete := fmt.Sprintf("%d of %d runs are complete", outcome.Complete, len(j.Plan.Runs))
	if j.Plan.StopsEarly() {
		complete = fmt.Sprintf("%d of at most %d runs are complete", outcome.Complete, len(j.Plan.Runs))
	}
	needed := len(j.Plan.Runs) - outcome.Spared
	switch {
	case ctx.Err() != nil && errors.Is(err, archive.ErrArchive):
		return fmt.Errorf("interrupted: %s: %w", complete, err)
	case ctx.Err() != nil:
		advice := j.adviseEnd(context.WithoutCancel(ctx), outcome.Experiment)
		return fmt.Errorf("interrupted: %s, and the partial results of the last run are saved%s", complete, advice)
	case err != nil:
		return launcher.AsUsage(err)
	case j.Plan.Capacity != nil: // a failed run is a failed step, which the verdict reports
		return nil
	case j.Plan.Sizing != nil && failuresAreResults(result):
		return nil
	case outcome.Violated > 0 && !errors.Is(outcome.Failure, experiment.ErrViolated):
		return fmt.Errorf("%d of %d runs failed (in %d of them, %w); first failure: %w",
			outcome.Failed, needed, outcome.Violated, experiment.ErrViolated, outcome.Failure)
	case outcome.Failed > 0:
		return fmt.Errorf("%d of %d runs failed; first failure: %w", outcome.Failed, needed, outcome.Failure)
	}
	return nil
}

// failuresAreResults reports whether each failed run of a sizing says something about its store: it broke down
// under the load, reached its memory limit or violated a guarantee. The verdict reports those.
func failuresAreResults(result *Result) bool {
	outcome := result.Outcome
	switch {
	case outcome.Complete == 0, result.Verdict == nil:
		return false
	case outcome.Failed == outcome.OutOfMemory+outcome.Violated:
		return true
	}
	lacksResults := func(c *sizing.Candidate) bool { return len(c.Unusable) > 0 }
	return !slices.ContainsFunc(result.Verdict.Sizing.Candidates, lacksResults)
}

// runArchive adapts an archive to the interface that package executor needs.
type runArchive struct{ *archive.Archive }

func (a runArchive) BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (executor.RunWriter, error) {
	w, err := a.Archive.BeginRun(ctx, r, phases)
	if err != nil {
		return nil, err
	}
	return w, nil
}

// Silent returns the default observer, which shows nothing.
func Silent() executor.Observer { return silent{} }

type silent struct{}

func (silent) ExperimentStarted(int64, []experiment.PlannedRun)                          {}
func (silent) RunStarted(experiment.PlannedRun)                                          {}
func (silent) RunEnded(experiment.PlannedRun, int64, record.State, time.Duration, error) {}
func (silent) Looked([]experiment.PlannedRun)                                            {}
func (silent) Doing(string)                                                              {}
func (silent) Left(string)                                                               {}
func (silent) PhaseStarted(load.Phase)                                                   {}
func (silent) Progress(load.Phase, time.Duration, int64, int64)                          {}
