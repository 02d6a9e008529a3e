package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/bisect"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// bisectAgain returns the current command line without --fresh.
func bisectAgain(a *cmdenv.App) string {
	again := *a
	again.Args = moreslices.Filter(a.Args, func(arg string) bool { return arg != "--fresh" && !strings.HasPrefix(arg, "--fresh=") })
	return again.Command()
}

// Bisect returns the command `benchctl bisect`.
func Bisect(a *cmdenv.App) *cobra.Command {
	f := &bisectFlags{}
	cmd := &cobra.Command{
		Use:   "bisect WORKLOAD --store NAME --repo DIR --good REV --bad REV --build COMMAND --binary PATH | bisect WORKLOAD --store NAME --binaries FILES",
		Short: "Find the commit that changed a metric",
		Long: `Find the commit that changed a metric, by building and measuring commits.

benchctl compares the two ends, --good and --bad, and narrows the range to one
commit. If a last comparison with its parent does not confirm that commit, the
result is a range. Run the same command again to resume.
See docs/guides/regressions.md.

The exit code is 6 if the bad end is significantly worse than the good end.`,
		Example: `  benchctl bisect compact-under-load --store etcd --repo etcd --good v3.5.15 --bad v3.5.16 \
      --build 'make build' --binary bin/etcd --metric p99
  benchctl bisect read-write --store etcd --binaries old/etcd,new/etcd --metric 'set p50'`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.archived = archivedWorkloads(cmd.Context(), a)
			request, err := f.request(args[0], cmd.Flags().Changed)
			if err != nil {
				return err
			}
			noteOrigins(a, f.archived, request.Spec.Workloads)
			return runBisection(cmd.Context(), a, f, request)
		},
	}
	f.registerBisect(cmd)
	registerKube(a, cmd.Flags())
	return cmd
}

// runBisection runs a bisection and prints its result, or prints its plan in a dry run.
func runBisection(ctx context.Context, a *cmdenv.App, f *bisectFlags, request bisect.Request) (err error) {
	e := newExecution(a, &f.runFlags)
	shown := &cmdenv.LineSet{}
	warn := e.runner.Warn
	e.runner.Warn = func(text string) { shown.Once(text, warn) }
	e.runner.Observe = func(ctx context.Context, job *runner.Job) (executor.Observer, error) {
		_, err := e.observe(ctx, job)
		p := newProgress(e.console, job.Plan, a.ArchivePath)
		p.count.earlier = len(job.Plan.Runs) - len(job.Earlier.Missing(job.Plan))
		p.verbose = a.Verbose
		return stepProgress{p, shown}, err
	}
	request.Progress = func(line string) { fmt.Fprintln(e.console, line) }
	request.Status = func(text string) {
		e.console.Clear() // the progress bar of the previous step
		e.console.Status("%s", text)
	}
	request.Resuming = func(steps int) {
		fmt.Fprintf(e.console, "resuming from %s in %s; pass --fresh to start again\n", format.Count(steps, "step"), a.ArchivePath)
	}
	b, err := bisect.Prepare(ctx, e.runner, request)
	if errors.Is(err, runner.ErrRejected) {
		return &cmdenv.UsageError{Err: f.attributeToFlag(request.Spec, err)}
	} else if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	if f.dryRun {
		return printBisectionPlan(a, b.Plan(), f.asJSON)
	}
	result, err := b.Run(ctx)
	e.console.Clear()
	if result == nil {
		return err
	}
	if result.Details != "" {
		result.Details += a.ArchiveFlag()
	}
	err = errors.Join(err, printBisection(a, result, f), plotBisection(a, result, f))
	if result.Resumable() {
		fmt.Fprintln(a.Stderr, "to resume:", bisectAgain(a))
	}
	if ctx.Err() != nil {
		return err
	}
	return errors.Join(result.Err(), err)
}

func printBisectionPlan(a *cmdenv.App, plan bisect.Plan, asJSON bool) error {
	if asJSON {
		return jsondoc.Write(a.JSON, jsondoc.BisectionPlan(plan))
	}
	total := time.Duration(float64(plan.FewestRuns) * plan.RunSeconds * float64(time.Second))
	takes := "about " + roughly(total) + " plus the builds"
	if plan.DurationUnknown {
		takes = unknownDuration
	}
	fmt.Fprintf(a.Stdout, "%s\na large change needs %s, %s; a small one needs more\n", plan, format.Count(plan.FewestRuns, "run"), takes)
	tables.WriteNotes(a.Stdout, "·", plan.Notes)
	return nil
}

func printBisection(a *cmdenv.App, result *bisect.Result, f *bisectFlags) error {
	switch {
	case f.asJSON:
		return jsondoc.Write(a.JSON, result.Document())
	case f.layout == "markdown":
		return result.WriteMarkdown(a.Stdout)
	}
	return result.WriteText(a.Stdout)
}

// plotBisection writes the chart, unless nothing was measured.
func plotBisection(a *cmdenv.App, result *bisect.Result, f *bisectFlags) error {
	figure, err := result.Figure()
	if errors.Is(err, chart.ErrEmpty) {
		return nil
	} else if err != nil {
		return err
	}
	file := cmp.Or(f.plot, archiveStem(a)+"-bisect-"+result.ID+".svg")
	theme, badPreset := present.WithPreset(chart.Slide, f.preset)
	picture, badFormat := chart.ParseFormat(file)
	if err := errors.Join(badPreset, badFormat); err != nil {
		return err
	}
	present.AddProvenance(&figure, "label."+bisect.Label+":"+result.ID, nil)
	_, err = present.WritePictures(a, a.WriterFor(f.plot), figure, file, picture, theme)
	return err
}

// stepProgress shows the runs of a bisection's step only in the status line, unless it is verbose.
type stepProgress struct {
	*progress
	shown *cmdenv.LineSet
}

func (p stepProgress) ExperimentStarted(id int64, runs []experiment.PlannedRun) {
	if p.verbose {
		p.progress.ExperimentStarted(id, runs)
		return
	}
	p.showBar(runs)
}

func (p stepProgress) RunEnded(run experiment.PlannedRun, id int64, state record.State, took time.Duration, failure error) {
	if p.verbose {
		p.progress.RunEnded(run, id, state, took, failure)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timeLeft.end(time.Now(), state == record.Complete)
}

func (p stepProgress) Left(what string) { p.shown.Once(what, p.progress.Left) }

// bisectionResumed returns how to continue the bisection of which a plan is a step, or "".
func bisectionResumed(plan *experiment.Plan) string {
	if id := plan.Labels[bisect.Label]; id != "" {
		return fmt.Sprintf("this experiment is one step of bisection %s: to continue the bisection, run its `benchctl bisect` command again", id)
	}
	return ""
}
