package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/report"
)

// printExperiment prints an experiment's results.
func (a *app) printExperiment(ctx context.Context, from *archive.Archive, plan *experiment.Plan, id int64, asJSON bool) error {
	decisions, err := decisionsOf(ctx, plan, from, id)
	if err != nil {
		return err
	}
	if asJSON {
		return a.writeExperiment(ctx, from, id, decisions)
	}
	c, err := comparison.Experiment(ctx, from, id, comparison.Needs{Lost: true})
	var none *comparison.NoRuns
	if errors.As(err, &none) {
		return nil // the experiment ended before its first run
	}
	if err != nil {
		return err
	}
	if err := report.Print(a.stdout, c); err != nil {
		return err
	}
	if decisions == nil {
		return report.PrintVerdicts(a.stdout, c.BetweenSetups(), c)
	}
	if err := decisions.Print(a.stdout); err != nil {
		return err
	}
	return decisions.PrintVerdicts(a.stdout)
}

// writeExperiment prints all runs of an experiment as JSON.
func (a *app) writeExperiment(ctx context.Context, from *archive.Archive, id int64, decisions *report.Decisions) error {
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
	return report.WriteJSON(a.json, report.Document{
		Version: report.DocumentVersion, Experiment: id, Archive: a.archivePath, Decisions: decisions, Runs: accounts,
	})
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
