package runcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// WriteExperiment prints all runs of an experiment as JSON.
func WriteExperiment(ctx context.Context, a *cmdenv.App, from *archive.Archive, id int64, c *concluded.Comparison, decisions *compose.Decisions) error {
	runs, err := from.RunsOf(ctx, id)
	if err != nil || len(runs) == 0 {
		return err
	}
	ids := moreslices.Map(runs, func(run record.Run) int64 { return run.ID })
	accounts, err := from.Accounts(ctx, ids...)
	if err != nil {
		return err
	}
	document := jsondoc.Runs{
		Version:    jsondoc.Version,
		Experiment: id,
		Archive:    a.ArchivePath,
		Decisions:  decisions.Document(),
		Runs:       accounts,
		Targets:    moreslices.Map(c.Targets, jsondoc.NewTarget),
		Verdict:    jsondoc.NewVerdict(c.Verdict),
		OverTime:   moreslices.Map(c.OverTime, jsondoc.NewOverTime),
	}
	for _, w := range c.Workloads {
		if w.Summary != nil {
			document.Summary = append(document.Summary, jsondoc.NewSummary(w.Conclusion()))
		}
	}
	return jsondoc.Write(a.JSON, document)
}

// printExperiment prints an experiment's results.
func printExperiment(ctx context.Context, a *cmdenv.App, from *archive.Archive, r *results.Result, asJSON bool) error {
	var decisions *compose.Decisions
	if r.Deciding != nil {
		decisions = compose.NewDecisions(*r.Deciding, r.Decided)
	}
	switch {
	case r.Selected == 0:
		return nil // the experiment ended before its first run
	case asJSON:
		return WriteExperiment(ctx, a, from, r.Experiment, r.Comparison, decisions)
	}
	choice, err := answerchoice.Lead(ctx, r, from, results.Query{})
	if err != nil {
		return err
	}
	printer, err := present.AnswerStyle(a).Printer(ctx, answering.Answer{From: from, Result: r, Choice: choice})
	if err != nil {
		return err
	}
	if decisions == nil {
		return printer.PrintWithTargets(a.Screen(), r.Comparison)
	}
	err = printer.PrintDecided(a.Screen(), r.Comparison, decisions)
	if err != nil {
		return err
	}
	return tables.PrintTargets(a.Screen(), r.Targets)
}

// plotExperiment draws an experiment's results, choosing the kind of chart by which
// settings vary.
func plotExperiment(ctx context.Context, a *cmdenv.App, from *archive.Archive, id int64, file, preset string) error {
	theme, err := present.WithPreset(chart.Slide, preset)
	if err != nil {
		return err
	}
	picture, err := chart.ParseFormat(file)
	if err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	needs := plot.NeedsOf(plot.All...)
	needs.Lost = true
	c, err := concluded.OfRead(reader.Experiment(ctx, from, id, needs))
	if err != nil {
		return err
	}
	if len(c.Workloads) == 0 {
		return fmt.Errorf("there is nothing to draw: %s", c.WhyEmpty())
	}
	load, err := present.JudgedWorkload(ctx, from, c)
	if err != nil {
		return err
	}
	kind, options := plot.Fitting(load)
	figure, err := plotting.FigureOf(ctx, from, kind, load, options)
	if err != nil {
		return err
	}
	recorded := map[string]string{}
	if preset != "" {
		recorded["preset"] = preset
	}
	present.AddProvenance(&figure, "", recorded)
	_, err = present.WritePictures(a, cmdenv.WriteNamed, figure, file, picture, theme)
	return err
}

// writeHistories writes the evidence for each violation to a file in the archive's
// directory.
func writeHistories(ctx context.Context, a *cmdenv.App, from *archive.Archive, id int64) error {
	runs, err := from.RunsOf(ctx, id)
	if err != nil || len(runs) == 0 {
		return err
	}
	ids := moreslices.Map(runs, func(run record.Run) int64 { return run.ID })
	verdicts, err := from.Verdicts(ctx, ids...)
	if err != nil {
		return err
	}
	for _, v := range verdicts {
		if v.History == "" {
			continue
		}
		name := fmt.Sprintf("%s-run-%d-%s-%s.txt", archiveStem(a), v.RunID, format.FileName(v.Phase), format.FileName(v.Property))
		text := fmt.Sprintf("run %d, phase %s: %s %s: %s\n\n%s\n", v.RunID, v.Phase, v.Property, v.Result, v.Detail, strings.TrimSpace(v.History))
		written, err := a.WriteOwn(name, cmdenv.Writing([]byte(text)))
		if err != nil {
			return err
		}
		fmt.Fprintln(a.Stderr, "wrote", written)
	}
	return nil
}
