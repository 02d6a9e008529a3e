package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/report"
)

// printExperiment prints an experiment's results, and returns the result of checking each
// target.
func (a *app) printExperiment(ctx context.Context, from *archive.Archive, plan *experiment.Plan, id int64, asJSON bool) ([]comparison.TargetResult, error) {
	decisions, err := decisionsOf(ctx, plan, from, id)
	if err != nil {
		return nil, err
	}
	c, err := comparison.Experiment(ctx, from, id, comparison.Needs{Lost: true})
	var none *comparison.NoRuns
	if errors.As(err, &none) {
		return nil, nil // the experiment ended before its first run
	}
	if err == nil {
		err = c.JudgeTargets(ctx, from, plan.Require)
	}
	if err == nil && decisions == nil {
		err = summarize(ctx, from, c, nil)
	}
	switch {
	case err != nil:
		return nil, err
	case asJSON:
		return c.Targets, a.writeExperiment(ctx, from, id, c, decisions)
	case decisions != nil:
		err = a.terminal().PrintDecided(a.stdout, c, decisions)
	default:
		err = a.terminal().Print(a.stdout, c)
	}
	if err != nil {
		return nil, err
	}
	return c.Targets, report.PrintTargets(a.stdout, c.Targets)
}

// summarize sets the summaries of a comparison. For inconclusive results, it includes the
// commands that would collect enough runs to decide.
func summarize(ctx context.Context, from *archive.Archive, c *comparison.Comparison, judged []*comparison.Differences) error {
	experiments, err := from.Experiments(ctx, c.Experiments()...)
	if err != nil {
		return err
	}
	c.Summarize(judged, experiments)
	return nil
}

// notesFlag adds the --notes flag.
func (a *app) notesFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.allNotes, "notes", false, "print all warnings, guarantees and other notes in full, instead of the most severe ones")
}

// terminal returns the printer that --notes selects.
func (a *app) terminal() report.Terminal {
	if a.allNotes {
		return report.Terminal{}
	}
	return report.Terminal{More: "--notes"}
}

// writeExperiment prints all runs of an experiment as JSON.
func (a *app) writeExperiment(ctx context.Context, from *archive.Archive, id int64, c *comparison.Comparison, decisions *report.Decisions) error {
	runs, err := from.RunsOf(ctx, id)
	if err != nil || len(runs) == 0 {
		return err
	}
	ids := make([]int64, len(runs))
	for i, run := range runs {
		ids[i] = run.ID
	}
	accounts, err := from.Accounts(ctx, ids...)
	if err != nil {
		return err
	}
	document := report.Document{Version: report.DocumentVersion, Experiment: id, Archive: a.archivePath, Decisions: decisions, Runs: accounts, Targets: c.Targets}
	for _, l := range c.Workloads {
		if l.Summary != nil {
			document.Summary = append(document.Summary, l.Summary)
		}
	}
	return report.WriteJSON(a.json, document)
}

// plotExperiment draws an experiment's results, choosing the kind of chart by which
// settings vary.
func (a *app) plotExperiment(ctx context.Context, from *archive.Archive, id int64, file, preset string) error {
	theme, err := withPreset(chart.Slide, preset)
	if err != nil {
		return err
	}
	picture, err := chart.ParseFormat(file)
	if err != nil {
		return &usageError{err}
	}
	needs := kinds.NeedsOf(kinds.All...)
	needs.Lost = true
	c, err := comparison.Experiment(ctx, from, id, needs)
	if err != nil {
		return err
	}
	if len(c.Workloads) == 0 {
		return fmt.Errorf("there is nothing to draw: %s", c.Nothing())
	}
	load, err := onlyWorkload(c)
	if err != nil {
		return err
	}
	kind, options := kinds.Fitting(load)
	figure, err := kind.Make(load, options)
	if err != nil {
		return &usageError{err}
	}
	recorded := map[string]string{}
	if preset != "" {
		recorded["preset"] = preset
	}
	made(&figure, "", recorded)
	if err := a.draw(figure, file, picture, theme); err != nil {
		return err
	}
	fmt.Fprintln(a.stderr, "wrote", file)
	return nil
}
