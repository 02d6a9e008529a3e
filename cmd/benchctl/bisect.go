package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/bisect"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/runner"
)

func (a *app) bisectCommand() *cobra.Command {
	f := &bisectFlags{}
	cmd := &cobra.Command{
		Use:   "bisect WORKLOAD --store NAME --repo DIR --good REV --bad REV --build COMMAND --binary PATH | bisect WORKLOAD --store NAME --binaries FILES",
		Short: "Find the commit that changed a metric",
		Long: `Find the commit that changed a metric, by building and measuring commits.

benchctl first compares the two ends, --good and --bad. It then narrows the range
by comparing a commit in between with both ends. Finally, it compares the
remaining commit with its parent. If that does not confirm the commit, the result
is a range. Run the same command again to resume. See docs/guides/regressions.md.

The exit code is 6 if the bad end is significantly worse than the good end.`,
		Example: `  benchctl bisect compact-under-load --store etcd --repo etcd --good v3.5.15 --bad v3.5.16 \
      --build 'make build' --binary bin/etcd --metric p99
  benchctl bisect read-write --store etcd --binaries old/etcd,new/etcd --metric 'set p50'`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.archived = a.archivedWorkloads(cmd.Context())
			request, err := f.request(args[0], cmd.Flags().Changed)
			if err != nil {
				return err
			}
			a.noteOrigins(f.archived, request.Spec.Workloads)
			return a.bisect(cmd.Context(), f, request)
		},
	}
	f.registerBisect(cmd)
	a.registerKube(cmd.Flags())
	return cmd
}

// bisect runs a bisection and prints its result, or prints its plan in a dry run.
func (a *app) bisect(ctx context.Context, f *bisectFlags, request bisect.Request) (err error) {
	x, shown := a.newExecution(&f.runFlags), &lineSet{}
	warn := x.runner.Warn
	x.runner.Warn = func(text string) { shown.once(text, warn) }
	x.runner.Observe = func(ctx context.Context, job *runner.Job) (experiment.Observer, error) {
		_, err := x.observe(ctx, job)
		p := newProgress(x.console, job.Plan, a.archivePath)
		p.verbose = a.verbose
		return stepProgress{p, shown}, err
	}
	request.Progress = func(line string) { fmt.Fprintln(x.console, line) }
	request.Status = func(text string) {
		x.console.clear() // the progress bar of the previous step
		x.console.status("%s", text)
	}
	request.Resuming = func(steps int) {
		fmt.Fprintf(x.console, "resuming from %s in %s; pass --fresh to start again\n", format.Count(steps, "step"), a.archivePath)
	}
	b, err := bisect.Prepare(ctx, x.runner, request)
	if errors.Is(err, runner.ErrRejected) {
		return &usageError{f.attributeToFlag(request.Spec, err)}
	} else if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	if f.dryRun {
		return a.printBisectionPlan(b.Plan(), f.asJSON)
	}
	result, err := b.Run(ctx)
	if x.console.clear(); result == nil {
		return err
	}
	if result.Details != "" {
		result.Details += a.archiveFlag()
	}
	err = errors.Join(err, a.printBisection(result, f), a.plotBisection(result, f))
	if result.Resumable() {
		fmt.Fprintln(a.stderr, "to resume:", a.bisectAgain())
	}
	if ctx.Err() != nil {
		return err
	}
	return errors.Join(result.Err(), err)
}

// bisectAgain returns the current command line without --fresh.
func (a *app) bisectAgain() string {
	again := *a
	again.args = slices.DeleteFunc(slices.Clone(a.args), func(arg string) bool { return arg == "--fresh" || strings.HasPrefix(arg, "--fresh=") })
	return again.command()
}

func (a *app) printBisectionPlan(plan bisect.Plan, asJSON bool) error {
	if asJSON {
		return report.WriteJSON(a.json, plan)
	}
	total := time.Duration(float64(plan.FewestRuns) * plan.RunSeconds * float64(time.Second))
	takes := "about " + roughly(total) + " plus the builds"
	if plan.DurationUnknown {
		takes = unknownDuration
	}
	fmt.Fprintf(a.stdout, "%s\na large change needs %s, %s; a small one needs more\n", plan, format.Count(plan.FewestRuns, "run"), takes)
	report.Notes(a.stdout, "·", plan.Notes)
	return nil
}

func (a *app) printBisection(result *bisect.Result, f *bisectFlags) error {
	switch {
	case f.asJSON:
		return report.WriteJSON(a.json, result)
	case f.layout == "markdown":
		return result.WriteMarkdown(a.stdout)
	}
	return result.WriteText(a.stdout)
}

// plotBisection writes the chart, unless nothing was measured.
func (a *app) plotBisection(result *bisect.Result, f *bisectFlags) error {
	figure, err := result.Figure()
	if errors.Is(err, chart.ErrEmpty) {
		return nil
	} else if err != nil {
		return err
	}
	file := cmp.Or(f.plot, strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath))+"-bisect-"+result.ID+".svg")
	theme, badPreset := withPreset(chart.Slide, f.preset)
	picture, badFormat := chart.ParseFormat(file)
	if err := errors.Join(badPreset, badFormat); err != nil {
		return err
	}
	addProvenance(&figure, "label."+bisect.Label+":"+result.ID, nil)
	_, err = a.writePictures(a.writerFor(f.plot), figure, file, picture, theme)
	return err
}

// stepProgress shows the runs of a bisection's step only in the status line, unless it is verbose.
type stepProgress struct {
	*progress
	shown *lineSet
}

func (p stepProgress) ExperimentStarted(id int64, runs []experiment.Run) {
	if p.verbose {
		p.progress.ExperimentStarted(id, runs)
		return
	}
	p.showBar(runs)
}

func (p stepProgress) RunEnded(run experiment.Run, id int64, state record.State, took time.Duration, failure error) {
	if p.verbose {
		p.progress.RunEnded(run, id, state, took, failure)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timeLeft.end(time.Now(), state == record.Complete)
}

func (p stepProgress) Left(what string) { p.shown.once(what, p.progress.Left) }

// lineSet holds the lines that have been printed, because each step would repeat them.
type lineSet struct{ lines sync.Map }

func (s *lineSet) once(line string, show func(string)) {
	if _, shown := s.lines.LoadOrStore(line, true); !shown {
		show(line)
	}
}

// bisectionResumed returns how to continue the bisection of which a plan is a step, or "".
func bisectionResumed(plan *experiment.Plan) string {
	if id := plan.Labels[bisect.Label]; id != "" {
		return fmt.Sprintf("this experiment is one step of bisection %s: to continue the bisection, run its `benchctl bisect` command again", id)
	}
	return ""
}
