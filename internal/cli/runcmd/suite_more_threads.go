package runcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// This file lets the suite compare-stores go on with more threads until the stores are at their limit.
// Each step is a new experiment, and the last one that succeeds gives the answer.

// continuableSpec returns the spec from which a plan was made, if its experiment may go on with more
// threads. Otherwise it returns nil.
func continuableSpec(plan *experiment.Plan, spec experiment.Spec) *experiment.Spec {
	if spec.Origins.Threads != experiment.Default {
		return nil
	}
	// Others may depend on an existing cluster, and more load could miss a target that the first experiment met.
	unsuited := func(r experiment.PlannedRun) bool { return r.Here() || len(r.Endpoints) > 0 }
	if slices.ContainsFunc(plan.Runs, unsuited) || len(plan.Require) > 0 {
		return nil
	}
	return &spec
}

// continuation is an experiment that follows another with more threads.
type continuation struct {
	spec    experiment.Spec
	command string
}

// planContinuation returns the experiment that follows a successful one, or nil. `took` is the duration of the successful one.
func (e *execution) planContinuation(result *runner.Result, took time.Duration) *continuation {
	if e.continuable == nil || result.Verdict != nil || len(result.Workloads) != 1 {
		return nil
	}
	measured := result.Workloads[0]
	if s := measured.Summary; s == nil || len(s.NotAtLimit) == 0 || len(s.Invalid) > 0 {
		return nil
	}
	highest, rounds := 0, 0
	for _, run := range measured.Runs {
		highest = max(highest, run.Threads)
		rounds = max(rounds, run.Repeat+1)
	}
	threads := nextcommand.MoreThreads(highest)
	left := max(result.Plan.Budget-took, 0).Truncate(time.Second)
	fewest := result.Plan.FirstStop()
	needed := took / time.Duration(rounds) * time.Duration(min(rounds, fewest))
	switch {
	case len(threads) == 0 || slices.Max(threads) > nextcommand.SafeThreads:
		fmt.Fprintf(e.Stderr, "not going on, because the suite chooses at most %d threads\n", nextcommand.SafeThreads)
		return nil
	case left < needed:
		fmt.Fprintf(e.Stderr, "not going on, because more threads need about %s, and the budget has %s left\n", roughly(needed), roughly(left))
		return nil
	}
	return &continuation{continueSpec(*e.continuable, result.Experiment, threads, left), nextcommand.WithThreads(e.runner.Command, threads)}
}

// continueSpec returns a spec that continues an experiment with other thread counts and a fixed budget.
func continueSpec(spec experiment.Spec, earlier int64, threads []int, budget time.Duration) experiment.Spec {
	spec.Threads = threads
	spec.Budget = budget
	spec.Origins.Threads = experiment.Fixed
	spec.Origins.Budget = experiment.Fixed
	suite := *spec.Suite
	suite.Continues = earlier
	spec.Suite = &suite
	spec.NoteAdaptation(fmt.Sprintf("more threads than experiment %d, in which throughput still rose", earlier))
	return spec
}

// goOn writes the files of a successful experiment, closes its job, and executes its continuation.
func (e *execution) goOn(ctx context.Context, job *runner.Job, earlier *runner.Result, next *continuation) error {
	summary := earlier.Workloads[0].Summary
	fmt.Fprintf(e.Stderr, "experiment %d: %s\n", earlier.Experiment, strings.Join(summary.Sentences, " "))
	err := e.writeResults(ctx, job, earlier)
	if err != nil {
		return errors.Join(err, e.printEarlier(ctx, earlier))
	}
	job.Close() // there may be no room for a second set of pods

	fmt.Fprintf(e.Stderr, "going on for at most %s: %s\n", roughly(next.spec.Budget), next.command)
	e.began = time.Now()
	e.runner.Command = next.command
	job, err = e.runner.Prepare(ctx, next.spec)
	if errors.Is(err, runner.ErrRejected) && ctx.Err() == nil {
		e.runner.Warn("cannot go on with more threads: " + err.Error())
		return e.printEarlier(ctx, earlier)
	}
	if err != nil {
		return e.fallBack(ctx, earlier, err)
	}
	defer job.Close()
	result, err := e.executeRuns(ctx, job)
	e.console.Clear()
	if err == nil {
		return e.conclude(ctx, job, result)
	}
	if result != nil {
		e = e.onArchive(result.Archive)
		earlier.Archive = result.Archive
		err = errors.Join(err, writeHistories(context.WithoutCancel(ctx), e.App, job.Archive(), result.Outcome.Experiment))
		e.adviseResume(job, result)
	}
	return e.fallBack(ctx, earlier, err)
}

// fallBack prints the answer of the last successful experiment, and returns the failure of its continuation.
func (e *execution) fallBack(ctx context.Context, earlier *runner.Result, failure error) error {
	failure = fmt.Errorf("the answer is that of experiment %d, because the experiment with more threads did not succeed: %w", earlier.Experiment, failure)
	return errors.Join(failure, e.printEarlier(ctx, earlier))
}

// printEarlier prints the results of an experiment whose job may have been closed.
func (e *execution) printEarlier(ctx context.Context, earlier *runner.Result) error {
	reading := context.WithoutCancel(ctx)
	from, err := e.OpenToRead(reading, earlier.Archive)
	if err != nil {
		return err
	}
	defer from.Close()
	return printConclusion(reading, e.App, from, earlier.Result, true, e.flags.asJSON)
}
