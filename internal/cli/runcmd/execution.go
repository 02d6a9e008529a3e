package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// KeysOnCluster holds the console of an experiment while it executes on an existing cluster.
var KeysOnCluster atomic.Pointer[cmdenv.Console]

// execution shows the progress and the result of an experiment.
type execution struct {
	*cmdenv.App
	flags       *runFlags
	runner      runner.Runner
	console     *cmdenv.Console
	stopServing func(experiment int64) // nil unless the web UI is running
	experiment  int64                  // the last one that was executed

	began       time.Time        // when the preparation of the current experiment began
	continuable *experiment.Spec // see continuableSpec
}

func newExecution(a *cmdenv.App, f *runFlags) *execution {
	e := &execution{App: a, flags: f, console: cmdenv.NewConsole(a.Stderr)}
	e.runner = runner.Runner{
		Archive: a.ArchivePath, Command: cmp.Or(f.command, a.Command()), Getenv: a.Getenv, Locked: f.locked, Kube: a.Kube,
		Log:      pluginLogger(a, e.console),
		Warn:     func(text string) { tables.WriteNotes(e.console, "!", []string{text}) },
		Note:     func(text string) { fmt.Fprintln(e.console, text) },
		Status:   func(text string) { e.console.Status("%s", text) },
		Analyzed: printAnalyses(e.console),
		Observe:  e.observe,
	}
	return e
}

// run executes a new experiment. It shows the warnings first, unless the spec is rejected.
func run(ctx context.Context, a *cmdenv.App, f *runFlags, spec experiment.Spec, warnings ...string) error {
	adapted := spec.Adapt()
	if err := checkReport(a, adapted.Terms, f); err != nil {
		return err
	}
	e := newExecution(a, f)
	e.began = time.Now()
	job, err := e.runner.Prepare(ctx, spec)
	if errors.Is(err, runner.ErrRejected) {
		return &cmdenv.UsageError{Err: f.attributeToFlag(spec, err)}
	} else if err != nil {
		return err
	}
	defer job.Close()
	for _, warning := range warnings {
		e.runner.Warn(warning)
	}
	e.continuable = continuableSpec(job.Plan, adapted)
	return e.execute(ctx, job)
}

// execute executes a job and prints its result, or prints the job's plan in a dry run.
func (e *execution) execute(ctx context.Context, job *runner.Job) error {
	if e.flags.dryRun {
		return e.dryRun(ctx, job)
	}
	if e.flags.serve != "" { // a rejected command must not upgrade the archive
		listener, err := present.Listen(ctx, e.flags.serve)
		if err == nil {
			err = listener.Close()
		}
		if err != nil {
			return err
		}
	}
	defer func() {
		if e.stopServing != nil {
			e.stopServing(e.experiment)
		}
	}()
	result, err := e.executeRuns(ctx, job)
	e.console.Clear()
	if result == nil || errors.Is(err, runner.ErrRejected) && result.Outcome.Complete+result.Outcome.Failed == 0 {
		return err
	}
	if err != nil {
		return errors.Join(err, e.finish(ctx, job, result))
	}
	return e.conclude(ctx, job, result)
}

// executeRuns executes a job. On an existing cluster it sets [KeysOnCluster], so that a second Ctrl-C warns of leftover keys.
func (e *execution) executeRuns(ctx context.Context, job *runner.Job) (*runner.Result, error) {
	if slices.ContainsFunc(job.Runs, func(r experiment.PlannedRun) bool { return len(r.Endpoints) > 0 }) {
		KeysOnCluster.Store(e.console)
		defer KeysOnCluster.Store(nil)
	}
	result, err := job.Execute(ctx)
	if result != nil {
		e.experiment = result.Outcome.Experiment
	}
	return result, err
}

// conclude finishes a successful experiment, unless another continues it.
func (e *execution) conclude(ctx context.Context, job *runner.Job, result *runner.Result) error {
	next := e.planContinuation(result, time.Since(e.began))
	if next != nil {
		return e.goOn(ctx, job, result, next)
	}
	err := e.finish(ctx, job, result)
	if suite := job.Plan.Suite; suite != nil && suite.Continues != 0 {
		fmt.Fprintf(e.Stderr, "the results with fewer threads are here: benchctl report experiment:%d%s\n", suite.Continues, e.ArchiveFlag())
	}
	if origin := job.Plan.RerunOf; origin != nil && origin.AddsStores {
		fmt.Fprintf(e.Stderr, "to see it beside experiment %d: benchctl report %[1]d,%d%s\n", origin.Experiment, result.Experiment, e.ArchiveFlag())
	} else if origin != nil {
		fmt.Fprintf(e.Stderr, "before and after: benchctl compare %d %d%s\n", origin.Experiment, result.Experiment, e.ArchiveFlag())
	}
	return err
}

// observe reports what opening the archive has changed, and starts to show the progress.
func (e *execution) observe(ctx context.Context, job *runner.Job) (executor.Observer, error) {
	into := job.Archive()
	e.ReportUpgrade(into.Changes().From)
	e.WarnOfLostLog(into)
	warnOfLookAlikeLabels(ctx, e.App, into, job.Plan.Labels)
	if e.flags.serve != "" && e.stopServing == nil { // a continuation keeps the server
		stop, err := serveDuringRun(ctx, e.App, e.flags.serve)
		if err != nil {
			return nil, err
		}
		e.stopServing = stop
	}
	observer := newProgress(e.console, job.Plan, e.ArchivePath)
	observer.count.earlier = len(job.Plan.Runs) - len(job.Earlier.Missing(job.Plan))
	observer.verbose = e.Verbose
	observer.showThroughputs(ctx, into)
	into.OnLock(observer.locked)
	return observer, nil
}

// finish prints an experiment's results and, if runs are missing, the command to resume it.
func (e *execution) finish(ctx context.Context, job *runner.Job, result *runner.Result) (err error) {
	e = e.onArchive(result.Archive)
	if result.Result != nil && e.showsResults(ctx, result) {
		reading := context.WithoutCancel(ctx) // print the results even after an interrupt
		err = printConclusion(reading, e.App, job.Archive(), result.Result, result.Finished, e.flags.asJSON)
	}
	err = errors.Join(err, e.writeResults(ctx, job, result))
	if len(job.Runs) > 0 {
		e.adviseResume(job, result)
	}
	return err
}

// showsResults reports whether to print an experiment's results, and says why if it has none yet.
func (e *execution) showsResults(ctx context.Context, result *runner.Result) bool {
	plan := result.Plan
	if ctx.Err() == nil || plan.Suite == nil && plan.Budget == 0 || plan.Kind().Search {
		return true
	}
	if result.Outcome.Complete == 0 {
		fmt.Fprintf(e.Stderr, "there are no results yet, because no %s is complete\n", stepNoun(plan))
		return e.flags.asJSON
	}
	// The partial tables of several workloads would bury the command to resume.
	return e.flags.asJSON || len(plan.Workloads()) == 1
}

// stepNoun names the unit in which an experiment gets its results.
func stepNoun(plan *experiment.Plan) string {
	if plan.IsPaired(plan.Runs[0]) {
		return "round"
	}
	return "run"
}

// onArchive returns a copy that names another archive, because the web UI still reads the original.
func (e *execution) onArchive(path string) *execution {
	a := *e.App
	a.ArchivePath = path
	other := *e
	other.App = &a
	return &other
}

// writeResults writes an experiment's reports, charts and histories, even after an interrupt.
func (e *execution) writeResults(ctx context.Context, job *runner.Job, result *runner.Result) (err error) {
	f := e.flags
	outcome := result.Outcome
	from := job.Archive()
	reading := context.WithoutCancel(ctx)
	if result.Result != nil {
		err = writeFiles(reading, e.App, from, result.Result, result.Finished, f)
	}
	if len(job.Runs) == 0 {
		return err
	}
	if f.plot != "" && outcome.Complete > 0 {
		err = errors.Join(err, plotExperiment(reading, e.App, from, outcome.Experiment, f.plot, f.preset))
	}
	return errors.Join(err, writeHistories(reading, e.App, from, outcome.Experiment))
}
