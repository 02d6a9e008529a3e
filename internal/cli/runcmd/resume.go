package runcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/format"
)

// ResumeFlags lists the flags allowed with --resume. Only --repeat changes the plan's runs.
var ResumeFlags = []string{
	"resume", "repeat", "allow", "storage-limit", "free-space", "connection-limit", "allow-changed-plugin", "trust-plan", "locked",
	"dry-run", "json", "notes", "plot", "preset", "report", "serve", "archive", "verbose",
	"kube-context", "kube-namespace", "kube-image", "kube-patch", "kube-patience",
}

// CheckResumeFlags rejects the arguments and flags that cannot be used with --resume.
func CheckResumeFlags(flags *pflag.FlagSet, args []string) error {
	if len(args) > 0 {
		return cmdenv.Usagef("%s cannot be used with --resume: an experiment resumes with its original plan", args[0])
	}
	var err error
	flags.Visit(func(flag *pflag.Flag) {
		if err == nil && !slices.Contains(ResumeFlags, flag.Name) {
			err = cmdenv.Usagef("--%s cannot be used with --resume: an experiment resumes with its original plan", flag.Name)
		}
	})
	return err
}

// resume executes the missing runs of an experiment, after extending it to --repeat if `extend` is set.
func resume(ctx context.Context, a *cmdenv.App, f *runFlags, extend bool) (err error) {
	repeat := 0
	if extend {
		repeat = f.repeat
		if repeat < 1 {
			return cmdenv.Usagef("invalid number of repeats %d: want at least 1; change --repeat", repeat)
		}
	}
	if f.resume == cmdenv.Newest {
		if f.resume, err = newestExperiment(ctx, a); err != nil {
			return err
		}
	}
	e := newExecution(a, f)
	job, err := e.runner.PrepareResume(ctx, runner.Resumption{
		Experiment:         f.resume,
		Repeat:             repeat,
		TrustPlan:          f.trustPlan,
		AllowChangedPlugin: f.allowChanged,
		Amend:              f.applyConsent,
	})
	if err != nil {
		return err
	}
	defer job.Close()
	if err := checkReport(a, job.Plan.Terms, f); err != nil {
		return err
	}
	switch complete, planned := len(job.Earlier.Complete), len(job.Plan.Runs); {
	case len(job.Runs) > 0:
	case complete < planned:
		fmt.Fprintf(a.Stderr, "experiment %d needs no more runs: %d of at most %d are complete\n", f.resume, complete, planned)
	default:
		fmt.Fprintf(a.Stderr, "experiment %d is already complete (%s): there is nothing to resume\n", f.resume, format.Count(planned, "run"))
	}
	if note := bisectionResumed(job.Plan); note != "" {
		fmt.Fprintln(a.Stderr, note)
	}
	return e.execute(ctx, job)
}

func newestExperiment(ctx context.Context, a *cmdenv.App) (int64, error) {
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return 0, err
	}
	defer from.Close()
	_, id, err := from.Newest(ctx)
	if err == nil && id == 0 {
		err = a.ExplainNoRuns(ctx, from, &reader.NoRuns{})
	}
	return id, err
}

// adviseResume prints the command that resumes an experiment, if runs are missing.
func (e *execution) adviseResume(job *runner.Job, result *runner.Result) {
	outcome := result.Outcome
	settled := outcome.Complete + outcome.Spared + outcome.Violated + outcome.OutOfMemory
	unfinished := settled < len(job.Plan.Runs) || result.Result != nil && result.Attempts.Lost > 0
	if job.Plan.Kind().Search {
		unfinished = result.Result == nil || result.Attempts.Missing > 0
	} else if why := job.Plan.Kind().Spared; outcome.Spared > 0 && why != "" {
		fmt.Fprintf(e.Stderr, "%s of at most %d %s\n", format.Count(outcome.Spared, "run"), len(job.Plan.Runs), why)
	}
	if !result.Finished && result.Result != nil { // the outcome may predate the last analysis
		unfinished = result.Remaining+result.Attempts.Missing+result.Attempts.Lost > result.Attempts.OutOfMemory
	}
	if unfinished {
		fmt.Fprintf(e.Stderr, "to resume: benchctl run --resume %d%s%s\n", outcome.Experiment, e.ArchiveFlag(), e.flags.reportFlag())
	}
}
