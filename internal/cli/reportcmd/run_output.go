package reportcmd

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	plotpkg "github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// TerminalFor returns the printer of the answer to a query.
func TerminalFor(a *cmdenv.App, ctx context.Context, from *archive.Archive, q results.Query, r *results.Result, choice results.Choice) (terminal.Terminal, error) {
	t := terminal.Terminal{More: format.If(!a.AllNotes, "--notes"), Bars: a.OnTerminal(), Metrics: q.Criteria.Needs().Metrics}
	scope, err := terminal.ScopeOf(ctx, from, q, r, choice)
	if err != nil || q.Baseline != nil {
		return t, err
	}
	if a.AllNotes {
		scope.Hidden = nil
	}
	err = terminal.ReadShown(ctx, from, r, scope)
	if err != nil { // an unreadable plan must not cost the runs their answer
		tables.WriteNotes(a.Stderr, "!", []string{"cannot name the options of the stores: " + err.Error()})
	}
	t.Scope = scope
	t.Plot = plotAdvice(a, q, r)
	return t, nil
}

// plotAdvice returns the command that draws one experiment, or two that are compared, or else "".
func plotAdvice(a *cmdenv.App, q results.Query, r *results.Result) string {
	ids := r.Experiments()
	if len(ids) == 2 && len(r.Differences) == 1 && q.Other != nil && r.Differences[0].Sides[1].Blocks == 0 {
		return fmt.Sprintf("benchctl plot answers %d,%d%s", ids[0], ids[1], a.ArchiveFlag())
	}
	if len(r.SelectedOf()) != 1 || len(r.Workloads) != 1 || len(r.Differences) > 0 {
		return ""
	}
	l := r.Workloads[0]
	kind, options := plotpkg.Fitting(l)
	picture := kind.Name + format.If(options.Over != "", " --over "+escape.Shell(options.Over))
	switch {
	case len(l.Runs) == 1 && len(l.Faults) > 0 && l.Runs[0].PrunedAt.IsZero():
		picture = "timeline"
	case options.Over == "threads":
		picture = "threads"
	}
	return fmt.Sprintf("benchctl plot %s %d%s", picture, l.Runs[0].Experiment, a.ArchiveFlag())
}

// WriteExperiment prints all runs of an experiment as JSON.
func WriteExperiment(a *cmdenv.App, ctx context.Context, from *archive.Archive, id int64, c *conclusion.Comparison, decisions *terminal.Decisions) error {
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
	document := terminal.Document{
		Version:    terminal.DocumentVersion,
		Experiment: id,
		Archive:    a.ArchivePath,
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
	return terminal.WriteJSON(a.Json, document)
}
