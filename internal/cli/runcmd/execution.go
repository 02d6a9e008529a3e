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
	x := &execution{App: a, flags: f, console: cmdenv.NewConsole(a.Stderr)}
	x.runner = runner.Runner{
		Archive: a.ArchivePath, Command: cmp.Or(f.command, a.Command()), Getenv: a.Getenv, Locked: f.locked, Kube: a.Kube,
		Log:      pluginLogger(a, x.console),
		Warn:     func(text string) { tables.WriteNotes(x.console, "!", []string{text}) },
		Note:     func(text string) { fmt.Fprintln(x.console, text) },
		Status:   func(text string) { x.console.Status("%s", text) },
		Analyzed: printAnalyses(x.console),
		Observe:  x.observe,
	}
	return x
}

// run executes a new experiment.
func run(ctx context.Context, a *cmdenv.App, f *runFlags, spec experiment.Spec) error {
	adapted := spec.Adapt()
	if err := checkReport(a, adapted.Terms, f); err != nil {
		return err
	}
	x := newExecution(a, f)
	x.began = time.Now()
	job, err := x.runner.Prepare(ctx, spec)
	if errors.Is(err, runner.ErrRejected) {
		return &cmdenv.UsageError{Err: f.attributeToFlag(spec, err)}
	} else if err != nil {
		return err
	}
	defer job.Close()
	x.continuable = continuableSpec(job.Plan, adapted)
	return x.execute(ctx, job)
}

// execute executes a job and prints its result, or prints the job's plan in a dry run.
func (x *execution) execute(ctx context.Context, job *runner.Job) error {
	if x.flags.dryRun {
		return x.dryRun(ctx, job)
	}
	if x.flags.serve != "" { // a rejected command must not upgrade the archive
		listener, err := present.Listen(ctx, x.flags.serve)
		if err == nil {
			err = listener.Close()
		}
		if err != nil {
			return err
		}
	}
	defer func() {
		if x.stopServing != nil {
			x.stopServing(x.experiment)
		}
	}()
	result, err := x.executeRuns(ctx, job)
	x.console.Clear()
	if result == nil || errors.Is(err, runner.ErrRejected) && result.Outcome.Complete+result.Outcome.Failed == 0 {
		return err
	}
	if err != nil {
		return errors.Join(err, x.finish(ctx, job, result))
	}
	return x.conclude(ctx, job, result)
}

// executeRuns executes a job, and lets [cli.abort] know meanwhile whether it could leave keys behind.
func (x *execution) executeRuns(ctx context.Context, job *runner.Job) (*runner.Result, error) {
	if slices.ContainsFunc(job.Runs, func(r experiment.Run) bool { return len(r.Endpoints) > 0 }) {
		KeysOnCluster.Store(x.console)
		defer KeysOnCluster.Store(nil)
	}
	result, err := job.Execute(ctx)
	if result != nil {
		x.experiment = result.Outcome.Experiment
	}
	return result, err
}

// conclude finishes a successful experiment, unless another continues it.
func (x *execution) conclude(ctx context.Context, job *runner.Job, result *runner.Result) error {
	next := x.planContinuation(result, time.Since(x.began))
	if next != nil {
		return x.goOn(ctx, job, result, next)
	}
	err := x.finish(ctx, job, result)
	if suite := job.Plan.Suite; suite != nil && suite.Continues != 0 {
		fmt.Fprintf(x.Stderr, "the results with fewer threads are here: benchctl report experiment:%d%s\n", suite.Continues, x.ArchiveFlag())
	}
	if origin := job.Plan.RerunOf; origin != nil && x.flags.replacesStores {
		fmt.Fprintf(x.Stderr, "to see it beside experiment %d: benchctl report %[1]d,%d%s\n", origin.Experiment, result.Experiment, x.ArchiveFlag())
	} else if origin != nil {
		fmt.Fprintf(x.Stderr, "before and after: benchctl compare %d %d%s\n", origin.Experiment, result.Experiment, x.ArchiveFlag())
	}
	return err
}

// observe reports what opening the archive has changed, and starts to show the progress.
func (x *execution) observe(ctx context.Context, job *runner.Job) (executor.Observer, error) {
	into := job.Archive()
	x.ReportUpgrade(into.Changes().From)
	x.WarnOfLostLog(into)
	warnOfLookAlikeLabels(ctx, x.App, into, job.Plan.Labels)
	if x.flags.serve != "" && x.stopServing == nil { // a continuation keeps the server
		stop, err := serveDuringRun(ctx, x.App, x.flags.serve)
		if err != nil {
			return nil, err
		}
		x.stopServing = stop
	}
	observer := newProgress(x.console, job.Plan, x.ArchivePath)
	observer.count.earlier = len(job.Plan.Runs) - len(job.Earlier.Missing(job.Plan))
	observer.verbose = x.Verbose
	observer.showThroughputs(ctx, into)
	into.OnLock(observer.locked)
	return observer, nil
}

// finish prints an experiment's results and, if runs are missing, the command to resume it.
func (x *execution) finish(ctx context.Context, job *runner.Job, result *runner.Result) (err error) {
	x = x.onArchive(result.Archive)
	if result.Result != nil && x.showsResults(ctx, result) {
		reading := context.WithoutCancel(ctx) // print the results even after an interrupt
		err = printConclusion(reading, x.App, job.Archive(), result.Result, result.Finished, x.flags.asJSON)
	}
	err = errors.Join(err, x.writeResults(ctx, job, result))
	if len(job.Runs) > 0 {
		x.adviseResume(job, result)
	}
	return err
}

// showsResults reports whether to print an experiment's results, and says why if it has none yet.
func (x *execution) showsResults(ctx context.Context, result *runner.Result) bool {
	plan := result.Plan
	if ctx.Err() == nil || plan.Suite == nil && plan.Budget == 0 || plan.Kind().Search {
		return true
	}
	if result.Outcome.Complete == 0 {
		fmt.Fprintf(x.Stderr, "there are no results yet, because no %s is complete\n", stepNoun(plan))
		return x.flags.asJSON
	}
	// The partial tables of several workloads would bury the command to resume.
	return x.flags.asJSON || len(plan.Workloads()) == 1
}

// stepNoun names the unit in which an experiment gets its results.
func stepNoun(plan *experiment.Plan) string {
	if plan.IsPaired(plan.Runs[0]) {
		return "round"
	}
	return "run"
}

// onArchive returns a copy that names another archive, because the web UI still reads the original.
func (x *execution) onArchive(path string) *execution {
	a := *x.App
	a.ArchivePath = path
	other := *x
	other.App = &a
	return &other
}

// writeResults writes an experiment's reports, charts and histories, even after an interrupt.
func (x *execution) writeResults(ctx context.Context, job *runner.Job, result *runner.Result) (err error) {
	f := x.flags
	outcome := result.Outcome
	from := job.Archive()
	reading := context.WithoutCancel(ctx)
	if result.Result != nil {
		err = writeFiles(reading, x.App, from, result.Result, result.Finished, f)
	}
	if len(job.Runs) == 0 {
		return err
	}
	if f.plot != "" && outcome.Complete > 0 {
		err = errors.Join(err, plotExperiment(reading, x.App, from, outcome.Experiment, f.plot, f.preset))
	}
	return errors.Join(err, writeHistories(reading, x.App, from, outcome.Experiment))
}
