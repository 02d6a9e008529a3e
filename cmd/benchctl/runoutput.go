package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/commands/answerscope"
	"github.com/benchctl/benchctl/internal/commands/plotting"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// printExperiment prints an experiment's results.
func (a *app) printExperiment(ctx context.Context, from *archive.Archive, r *results.Result, asJSON bool) error {
	var decisions *report.Decisions
	if r.Deciding != nil {
		decisions = report.NewDecisions(*r.Deciding, r.Decided)
	}
	switch {
	case r.Selected == 0:
		return nil // the experiment ended before its first run
	case asJSON:
		return a.writeExperiment(ctx, from, r.Experiment, r.Comparison, decisions)
	}
	choice, err := r.Lead(ctx, from, results.Query{})
	if err != nil {
		return err
	}
	terminal, err := a.terminalFor(ctx, from, results.Query{}, r, choice)
	if err != nil {
		return err
	}
	if decisions == nil {
		return terminal.PrintWithTargets(a.screen(), r.Comparison)
	}
	err = terminal.PrintDecided(a.screen(), r.Comparison, decisions)
	if err != nil {
		return err
	}
	return report.PrintTargets(a.screen(), r.Targets)
}

// notesFlag adds the --notes flag.
func (a *app) notesFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.allNotes, "notes", false, "print every workload, metric and warning, instead of the main ones")
}

// terminalFor returns the printer of the answer to a query.
func (a *app) terminalFor(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result, choice results.Choice) (report.Terminal, error) {
	t := report.Terminal{More: phrase.If(!a.allNotes, "--notes"), Bars: a.onTerminal(), Metrics: q.Criteria.Needs().Metrics}
	scope, err := answerscope.Of(ctx, from, q, r, choice)
	if err != nil || q.Baseline != nil {
		return t, err
	}
	if a.allNotes {
		scope.Hidden = nil
	}
	err = answerscope.ReadShown(ctx, from, r, scope)
	if err != nil { // an unreadable plan must not cost the runs their answer
		report.Notes(a.stderr, "!", []string{"cannot name the options of the stores: " + err.Error()})
	}
	t.Scope = scope
	t.Plot = a.plotAdvice(q, r)
	return t, nil
}

// plotAdvice returns the command that draws one experiment, or two that are compared, or else "".
func (a *app) plotAdvice(q results.Query, r *results.Result) string {
	ids := r.Experiments()
	if len(ids) == 2 && len(r.Differences) == 1 && q.Other != nil && r.Differences[0].Sides[1].Blocks == 0 {
		return fmt.Sprintf("benchctl plot answers %d,%d%s", ids[0], ids[1], a.archiveFlag())
	}
	if len(r.SelectedOf()) != 1 || len(r.Workloads) != 1 || len(r.Differences) > 0 {
		return ""
	}
	l := r.Workloads[0]
	kind, options := kinds.Fitting(l)
	picture := kind.Name + phrase.If(options.Over != "", " --over "+escape.Shell(options.Over))
	switch {
	case len(l.Runs) == 1 && len(l.Faults) > 0 && l.Runs[0].PrunedAt.IsZero():
		picture = "timeline"
	case options.Over == "threads":
		picture = "threads"
	}
	return fmt.Sprintf("benchctl plot %s %d%s", picture, l.Runs[0].Experiment, a.archiveFlag())
}

// writeExperiment prints all runs of an experiment as JSON.
func (a *app) writeExperiment(ctx context.Context, from *archive.Archive, id int64, c *conclusion.Comparison, decisions *report.Decisions) error {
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
	document := report.Document{
		Version:    report.DocumentVersion,
		Experiment: id,
		Archive:    a.archivePath,
		Decisions:  decisions,
		Runs:       accounts,
		Targets:    c.Targets,
		Verdict:    c.Verdict,
	}
	document.OverTime = c.OverTime
	for _, l := range c.Workloads {
		if l.Summary != nil {
			document.Summary = append(document.Summary, l.Conclusion())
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
	c, err := conclusion.OfRead(comparison.Experiment(ctx, from, id, needs))
	if err != nil {
		return err
	}
	if len(c.Workloads) == 0 {
		return fmt.Errorf("there is nothing to draw: %s", c.Nothing())
	}
	load, err := judgedWorkload(ctx, from, c)
	if err != nil {
		return err
	}
	kind, options := kinds.Fitting(load)
	figure, err := plotting.FigureOf(ctx, from, kind, load, options)
	if err != nil {
		return err
	}
	recorded := map[string]string{}
	if preset != "" {
		recorded["preset"] = preset
	}
	addProvenance(&figure, "", recorded)
	_, err = a.writePictures(writeNamed, figure, file, picture, theme)
	return err
}

// writeHistories writes the evidence for each violation to a file in the archive's
// directory.
func (a *app) writeHistories(ctx context.Context, from *archive.Archive, id int64) error {
	runs, err := from.RunsOf(ctx, id)
	if err != nil || len(runs) == 0 {
		return err
	}
	ids := make([]int64, len(runs))
	for i, run := range runs {
		ids[i] = run.ID
	}
	verdicts, err := from.Verdicts(ctx, ids...)
	if err != nil {
		return err
	}
	for _, v := range verdicts {
		if v.History == "" {
			continue
		}
		stem := strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath))
		name := fmt.Sprintf("%s-run-%d-%s-%s.txt", stem, v.RunID, format.FileName(v.Phase), format.FileName(v.Property))
		text := fmt.Sprintf("run %d, phase %s: %s %s: %s\n\n%s\n", v.RunID, v.Phase, v.Property, v.Result, v.Detail, strings.TrimSpace(v.History))
		written, err := a.writeOwn(name, writing([]byte(text)))
		if err != nil {
			return err
		}
		fmt.Fprintln(a.stderr, "wrote", written)
	}
	return nil
}
